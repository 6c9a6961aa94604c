// The steps of a sign-in at one server. All I/O goes through the Connection.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "ldap/connection.hpp"
#include "ldap/messages.hpp"
#include "ldap/outcome.hpp"
#include "ldap/settings.hpp"

namespace ldap {

// Outside Active Directory, each level of nested groups needs a search.
inline constexpr std::size_t group_levels_max = 32;

// Groups and computers also have a sAMAccountName, but another sAMAccountType.
inline constexpr std::string_view user_account_type = "805306368";

// Returns the objectGUID that a subject stands for, or the subject itself if it is no GUID.
std::string guid_bytes(const std::string& subject);

class AccountLookup {
 public:
  // REQUIRES: the references outlive this object, and the password is not empty.
  AccountLookup(Connection& connection, const Settings& settings, std::string service_password)
      : connection_(connection),
        settings_(settings),
        service_password_(std::move(service_password)) {}

  Outcome<void> bind_as_service();
  // Finds the only entry with this name. REQUIRES: bind_as_service() has succeeded.
  Outcome<void> find(std::string_view typed_name, std::int64_t now_seconds);
  // Binds as that entry, and then as the service account again.
  // REQUIRES: find() has succeeded, and the password is not empty.
  Outcome<void> verify(std::string_view password);
  // Returns the person with all groups. REQUIRES: find() has succeeded.
  Outcome<Person> read_person();

 private:
  friend class Surveyor;  // It repeats the steps for many people.
  using Names = std::vector<std::string>;

  Outcome<void> identify_server();
  Outcome<std::vector<Entry>> users_with(const Names& attributes, const Names& values,
                                         int entries_max = 2);
  Outcome<Entry> only_entry_named(const Names& names);
  Outcome<void> adopt(const Entry& entry);
  Outcome<Names> active_directory_groups();
  Outcome<Names> nested_groups();
  Outcome<std::vector<Entry>> groups_with(const Names& attributes, const Names& values);
  // These functions put `step`, such as "read the groups", into their errors.
  Outcome<Reply> bind(std::string_view step, std::string_view dn, std::string_view password);
  Outcome<std::vector<Entry>> search(std::string_view step, const Search& request);
  std::string base_remedy(const std::string& dn) const;

  Connection& connection_;
  const Settings& settings_;
  const std::string service_password_;
  std::string group_base_;
  Person person_;
  Names account_names_;  // An entry can have several values of uid.
};

}  // namespace ldap
