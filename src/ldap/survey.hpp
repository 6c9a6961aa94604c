// Reads the current state of many accounts and groups as the service account. It reports what it
// sees and decides nothing. All I/O goes through the Connection of an AccountLookup.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "ldap/accounts.hpp"

namespace ldap {

struct SurveyRequest {
  std::set<std::string> subjects = {};
  std::set<std::string> groups = {};  // No other groups are reported.
};

struct Account {
  std::string name = {};
  std::vector<std::string> groups = {};  // These are sorted. A disabled account has none.
  bool is_disabled = false;
  std::optional<std::int64_t> expires_at_seconds = {};  // This is a Unix time.
  bool shares_name = false;  // The name, and the POSIX groups of it, may be another person's.
  std::string failure = {};  // If this is set, the groups are unknown.
  std::string doubt = {};    // If this is set, the account may be disabled after all.
};

struct Survey {
  std::map<std::string, Account> accounts = {};  // By subject. Missing accounts are absent.
  // The requested groups that do not exist, each with the name of a similar group or "".
  std::map<std::string, std::string> unknown_groups = {};
  bool shows_accounts = true;  // The base has a visible account besides the service account.
  bool shows_groups = true;
};

class Surveyor {
 public:
  // REQUIRES: `lookup` outlives this object, and its bind_as_service() has succeeded.
  explicit Surveyor(AccountLookup& lookup) : lookup_(lookup) {}

  // Checks that the server can search the base.
  Outcome<void> begin();
  // REQUIRES: begin() has succeeded.
  Outcome<Survey> finish(const SurveyRequest& request);

 private:
  bool is_domain() const { return lookup_.person_.is_in_active_directory; }
  bool is_service_account(const Entry& user) const;
  Outcome<void> read_account(const Entry& user, const SurveyRequest& request);
  Outcome<void> read_groups(Account& account);
  Filter any_group() const;
  // These three return the name that a grant must use, or "" if there is no such group.
  Outcome<std::string> group_like(const std::string& name);
  Outcome<std::string> group_at(const std::string& dn);
  Outcome<std::string> first_group(const Filter& filter);

  AccountLookup& lookup_;
  Survey survey_;
};

}  // namespace ldap
