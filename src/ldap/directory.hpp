// Signs people in at the servers of one LDAP directory, over TLS. All methods are thread-safe. They
// block, so the server must not call them on its `io` thread.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/file_descriptor.hpp"
#include "ldap/lockout_guard.hpp"
#include "ldap/outcome.hpp"
#include "ldap/settings.hpp"
#include "ldap/survey.hpp"

namespace ldap {

class Directory {
 public:
  using Deadline = std::chrono::steady_clock::time_point;

  // The constructor neither uses the network nor reads a file. REQUIRES: settings.is_on().
  explicit Directory(Settings settings);

  // Both strings are untrusted input. The password is sent at most once.
  Outcome<Person> sign_in(std::string_view name, std::string_view password, Deadline deadline);
  // Performs all steps of a sign-in except the check of the person's password.
  Outcome<Person> look_up(std::string_view name, Deadline deadline);
  // Reads the accounts and groups from one server, which must have responded by `begun_by`.
  Outcome<Survey> survey(const SurveyRequest& request, Deadline begun_by, Deadline finished_by);
  // Makes running and later calls fail at once. It does not block.
  void stop();

 private:
  using Step = std::function<Outcome<void>(AccountLookup&)>;

  Outcome<Person> read_person(std::string_view name, std::optional<std::string_view> password,
                              Deadline deadline);
  // Tries `begin` at one server after another, and then runs `finish` at the one that worked.
  Outcome<void> ask(const Step& begin, Deadline begun_by, const Step& finish, Deadline finished_by);

  const Settings settings_;
  base::FileDescriptor stopped_;
  // A call starts at the server that last worked, so a hung server does not delay every sign-in.
  std::atomic<std::size_t> preferred_index_ = 0;
  LockoutGuard guard_;
};

}  // namespace ldap
