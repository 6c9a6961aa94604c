// Parses the identifiers of DHCPv6 clients (RFC 8415 §11). This code does no I/O.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "ipam/model/model.hpp"

namespace ipam {

inline constexpr std::string_view duid_key = "duid";
// A DUID has a type of two bytes and at least one more byte. Kea 2.2 accepts no longer one.
inline constexpr std::size_t duid_bytes_min = 3;
inline constexpr std::size_t duid_bytes_max = 128;

// Returns the DUID in lower case with colons. The input has hexadecimal digits in any letter case,
// in groups that colons, hyphens, dots or spaces separate. A single digit is one byte, as dhclient
// prints it. Decisions depend on this function, so it must not change.
std::optional<std::string> parse_duid(std::string_view text);

// Returns the allocation's normalized DUID, or an empty string if it has no valid one.
std::string duid_of(const Allocation& allocation);
// Returns whether a DHCPv6 server can recognize the host without a MAC address.
inline bool is_identified_by_duid(const Allocation& host) {
  return host.first.family == Family::ipv6 && !duid_of(host).empty();
}

// Returns the MAC address from which a normalized DUID was made, or an empty string.
std::string_view mac_in_duid(std::string_view duid);

}  // namespace ipam
