// Reads the cells of a table that say when a DHCP lease ends. This code does no I/O.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "transfer/rows/fields.hpp"

namespace transfer {

// The value of Ignored::kind for a lease that has ended.
inline constexpr std::string_view ended_lease_kind = "lease that has ended";

// Returns whether the row is a lease that has ended, and converts the expiry time to RFC 3339. No
// row of ipam's own exports has ended.
bool has_lease_ended(std::vector<Field>& fields, std::uint64_t line, Findings& findings);

// Without the end of a lease, a status such as "Expired" may concern a contract or a warranty.
void warn_of_expired_host(std::vector<Field>& fields, std::uint64_t line, Findings& findings);

}  // namespace transfer
