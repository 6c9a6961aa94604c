// Parses address ranges and router options for the readers of Unix DHCP servers. Unlike the error
// messages of Inventory, the messages here quote the invalid value. That is safe because these
// fields hold addresses and not secrets. This code does no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "transfer/inventory/inventory.hpp"

namespace transfer::dhcp {

// Parses the two ends of a range, which may be in either order. Invalid text is reported as an
// error in `findings`.
std::optional<Range> read_range_ends(std::uint64_t line, std::string_view first,
                                     std::string_view last, Findings& findings);

// Adds one value of the option "routers", which is an address or a name. `subnet` is the subnet
// whose declaration contains the option.
void add_router_option(std::uint64_t line, std::string_view value, RouterRank rank,
                       const std::optional<ipam::Prefix>& subnet, Inventory& inventory);

}  // namespace transfer::dhcp
