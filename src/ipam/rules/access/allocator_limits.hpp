// The actions that require the role editor, even in a network in which the caller is an allocator.
// Each function returns the words that complete the message "the role editor in … is required", or
// an empty string if an allocator may perform the action. This code does no I/O.
#pragma once

#include <string>

#include "ipam/rules/decision.hpp"

namespace ipam {

// An allocator may not change the metadata keys for DNS or DHCP, or create a site, tenant or VLAN
// group.
std::string editor_purpose_of_metadata(const Decision& decision, const Metadata& before,
                                       const Metadata& after);

// An allocator may allocate only free addresses in an active network.
std::string editor_purpose_of_taking(const AddressPlan& plan, const NetworkState& network,
                                     const AddressRange& range);

// An allocator may not change an allocation on the gateway, in a reservation or outside the usable
// range. The network's status is ignored, so that a team can empty a deprecated network.
std::string editor_purpose_of_changing(const AddressPlan& plan, PackedAllocation allocation);
// Applies editor_purpose_of_changing() to all allocations of a network.
std::string editor_purpose_of_emptying(AddressPlan& plan, const NetworkState& network);

}  // namespace ipam
