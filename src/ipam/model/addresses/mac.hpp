// Parses and formats MAC addresses. An allocation's `mac` field is derived from its `metadata.mac`
// entry, which may hold any text. This code does no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "ipam/model/model.hpp"

namespace ipam {

// Parses a MAC address and returns it in lower case with colons. The input is 12 hexadecimal digits
// in any letter case, with any colons, hyphens, dots or spaces between them. Six groups without
// leading zeros, as macOS prints them, are also accepted.
std::optional<std::string> parse_mac(std::string_view text);
// Returns whether a network interface can have this MAC address. That is false for multicast
// addresses and for 00:00:00:00:00:00.
// REQUIRES: `mac` is a result of parse_mac().
bool is_interface_mac(std::string_view mac);
// Returns the allocation's normalized MAC address. Returns nullopt if `metadata.mac` is missing or
// is not a MAC address.
std::optional<std::string> mac_of(const Allocation& allocation);

using MacNumber = std::uint64_t;  // a 48-bit MAC address, or 0 for none
inline constexpr MacNumber mac_number_max = 0xffff'ffff'ffff;
// Accepts the same notations as parse_mac().
std::optional<MacNumber> parse_mac_number(std::string_view text);
// REQUIRES: `mac` is a result of parse_mac().
MacNumber to_number(std::string_view mac);
// Returns the MAC address of the allocation, or 0.
MacNumber planned_mac_of(const Allocation& allocation);
// Formats the address in lower case with colons, as parse_mac() does.
std::string mac_text(MacNumber mac);

}  // namespace ipam
