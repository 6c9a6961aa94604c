// What an allocator must leave to an editor, even in a network that its grant covers. Each function
// returns the words that complete "the role editor in … is required", or an empty string if an
// allocator may do it. Pure.
#pragma once

#include <string>

#include "ipam/rules/decision.hpp"

namespace ipam {

// An allocator changes no DNS or DHCP key, and creates no site, tenant or VLAN group.
std::string editor_purpose_of_metadata(const Decision& decision, const Metadata& before,
                                       const Metadata& after);

// An allocator takes only free addresses in an active network.
std::string editor_purpose_of_taking(const AddressPlan& plan, const NetworkState& network,
                                     const AddressRange& range);

// An allocator changes no allocation on the gateway, in a reservation or outside the usable range.
// The network's status does not count, so that a team can empty a deprecated network.
std::string editor_purpose_of_changing(const AddressPlan& plan, PackedAllocation allocation);
// The same for all allocations of a network.
std::string editor_purpose_of_emptying(AddressPlan& plan, const NetworkState& network);

}  // namespace ipam
