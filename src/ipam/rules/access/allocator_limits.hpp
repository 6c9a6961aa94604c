// Detects actions that need the editor role and are not open to the allocator role. Each function
// succeeds if an allocator may perform the action. Otherwise its error is a purpose,
// such as "to allocate 10.0.0.1, which is the gateway". The purpose completes the error message
// "the role editor in … is required". This code does no I/O.
#pragma once

#include <expected>
#include <string>

#include "ipam/rules/decision.hpp"

namespace ipam {

// Checks a change of metadata. An allocator may not change the metadata keys for DNS or DHCP, or
// create a site, tenant or VLAN group.
std::expected<void, std::string> check_allocator_metadata(const Decision& decision,
                                                          const Metadata& before,
                                                          const Metadata& after);

// Checks the allocation of a range. An allocator may allocate only free addresses in an active
// network. The quarantine that the release of `restored` began does not count.
// `takes_vacated` is that of the Claim.
std::expected<void, std::string> check_allocator_taking(const AddressPlan& plan,
                                                        const NetworkState& network,
                                                        const AddressRange& range,
                                                        bool takes_vacated,
                                                        AllocationId restored = {});

// Checks a change to an existing allocation. An allocator may not change an allocation that is on
// the gateway, in a reservation or outside the usable range. The network's status is ignored, so
// that allocators can empty a deprecated network.
std::expected<void, std::string> check_allocator_changing(const AddressPlan& plan,
                                                          PackedAllocation allocation);
// Applies check_allocator_changing() to all allocations of a network.
std::expected<void, std::string> check_allocator_emptying(AddressPlan& plan,
                                                          const NetworkState& network);

}  // namespace ipam
