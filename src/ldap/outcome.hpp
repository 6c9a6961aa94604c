// The results of a sign-in at a directory.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <utility>
#include <vector>

namespace ldap {

struct Person {
  std::string dn = {};
  std::string subject = {};              // It stays the same if the entry is renamed.
  std::string name = {};                 // It has the directory's spelling.
  std::vector<std::string> groups = {};  // These are the sorted names that grants must use.
  // Says why the person cannot sign in, if the entry shows a cause.
  std::string obstacle = {};
  // See AccountStatus. It does not prevent a sign-in, because the bind refuses a disabled account.
  std::string doubt = {};
  bool is_in_active_directory = false;
  bool has_skipped_referrals = false;  // Groups on the servers that they name are missing.
};

struct Failure {
  enum class Kind : std::uint8_t {
    directory_failed,  // The server is down, slow or untrusted, or its response is unusable.
    service_password,  // The service account's password is unreadable or was refused.
    refused,           // The person may not sign in. Only operators may see the detail.
  };
  Kind kind = Kind::directory_failed;
  std::string detail;  // It contains neither a password nor the name that was typed.
  // A server was usable. A person's password may have reached it, and `detail` may name them.
  bool has_begun = false;
  bool can_lock_account = false;  // The directory may have counted a wrong service password.
};

template <class T>
using Outcome = std::expected<T, Failure>;

inline std::unexpected<Failure> directory_failed(std::string detail) {
  return std::unexpected(Failure{Failure::Kind::directory_failed, std::move(detail)});
}

inline std::unexpected<Failure> refused(std::string detail) {
  return std::unexpected(Failure{Failure::Kind::refused, std::move(detail)});
}

}  // namespace ldap
