// Reads from a user's entry whether the account may be used. A sign-in, --check-directory and a
// survey all rely on this, so that they agree.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "ldap/messages.hpp"

namespace ldap {

struct AccountStatus {
  // A lockout after wrong passwords does not count, because anybody can cause one.
  bool is_disabled = false;
  std::optional<std::int64_t> expires_at_seconds = {};  // This is a Unix time.
  bool needs_new_password = false;
  std::string doubt = {};  // If this is set, it explains why a disabled account would look active.

  // Returns why the person cannot sign in, or an empty string.
  std::string_view obstacle_at(std::int64_t now_seconds) const;
};

AccountStatus status_of(const Entry& user, bool is_in_active_directory);

// Hardened domains remove Authenticated Users from this group.
inline constexpr std::string_view domain_read_remedy =
    "Add the service account to the group Pre-Windows 2000 Compatible Access, or let it read "
    "tokenGroups, userAccountControl and accountExpires";

}  // namespace ldap
