// MAC addresses. The `mac` field of an allocation is a view of its `metadata.mac`, which may hold
// any text. This code does no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "ipam/model/model.hpp"

namespace ipam {

// Returns the address in lower case with colons. It accepts 12 hexadecimal digits in any letter
// case, with any colons, hyphens, dots or spaces between them, and six groups without leading
// zeros as macOS prints them.
std::optional<std::string> parse_mac(std::string_view text);
// Returns false for a multicast address and for 00:00:00:00:00:00, which no interface can have.
// REQUIRES: parse_mac() returned the text.
bool is_interface_mac(std::string_view mac);
// Returns nullopt if the allocation has no `metadata.mac`, or one that is not a MAC address.
std::optional<std::string> mac_of(const Allocation& allocation);

using MacNumber = std::uint64_t;  // a 48-bit MAC address, or 0 for none
inline constexpr MacNumber mac_number_max = 0xffff'ffff'ffff;
// REQUIRES: parse_mac() returned the text.
MacNumber to_number(std::string_view mac);
// Formats the address in lower case with colons, as parse_mac() does.
std::string mac_text(MacNumber mac);

}  // namespace ipam
