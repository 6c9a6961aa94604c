// Keeps a node from locking the service account with a wrong password. It is thread-safe, and does
// no I/O of its own.
#pragma once

#include <chrono>
#include <condition_variable>
#include <expected>
#include <filesystem>
#include <functional>
#include <mutex>
#include <string>

#include "ldap/outcome.hpp"

namespace ldap {

// A password that has worked gets one retry, because a lockout can look like a wrong password.
// It gets no more, because OpenLDAP by default never forgets a failure.
// Active Directory usually resets its count 30 minutes after the last failure from any node. Five
// failures that it adds up therefore span less than two hours, and no node can cause two of them.
inline constexpr std::chrono::hours wrong_secret_hours{2};
// Other refusals, such as that of a disabled account, do not count toward a lockout.
inline constexpr std::chrono::seconds refused_secret_seconds{60};

struct ServicePassword {
  std::string text;
  // After a correction in the directory, an operator ends the pause by saving the file again.
  std::filesystem::file_time_type saved_at = {};

  bool operator==(const ServicePassword&) const = default;
};

class LockoutGuard {
 public:
  using Time = std::chrono::steady_clock::time_point;

  // Calls `bind`, unless this password has been refused. Calls wait for each other until their
  // deadline, because simultaneous sign-ins would otherwise each send a wrong password.
  Outcome<void> attempt(const ServicePassword& password, Time now, Time deadline,
                        const std::function<Outcome<void>()>& bind);

 private:
  std::mutex mutex_;  // It guards all members, and is not held during a bind.
  std::condition_variable bind_ended_;
  bool is_binding_ = false;
  ServicePassword accepted_;  // It is cleared when it has used its retry.
  ServicePassword refused_;
  Failure refusal_;
  Time retry_at_;
};

}  // namespace ldap
