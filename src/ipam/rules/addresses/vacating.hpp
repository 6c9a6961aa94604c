// An address is vacated when it stops being a gateway, a part of a DHCP pool, or the address of a
// moved host. Decisions only note what they give up, and vacate_noted() changes the table after
// each operation or imported row. AddressPlan::allocatable() and find_obstacle() apply the result.
// This code does no I/O.
#pragma once

#include <vector>

#include "ipam/rules/decision.hpp"

namespace ipam {

// Notes the gateway of `before`, unless `after`, which takes that network's place, has it too.
void give_up_gateway(Decision& decision, const Network& before, const Network& after);
// Notes the addresses of a host that is about to be released, because it has moved.
void give_up_host(Decision& decision, PackedAllocation host);
// Notes addresses at either end of a NAT mapping whose host has ended.
void give_up_exposed(Decision& decision, VrfId vrf, const AddressRange& range);
// Notes a range that has left a pool of the network.
void give_up_pool(Decision& decision, const Network& network, const AddressRange& range,
                  PoolExit exit);
// Ends the marks in the range that a write at `time` has set for this cause.
void take_back_vacating(Decision& decision, VrfId vrf, const AddressRange& range, VacatedBy cause,
                        TimeMs time);
// Lets the vacated addresses of `prefix` follow their network to another VRF.
void carry_vacated(Decision& decision, const Prefix& prefix, VrfId from, VrfId to);

// Ends the marks of former pools that new pools cover, and then vacates what was given up.
void vacate_noted(Decision& decision);

// Deletes the ranges whose last day has passed.
void forget_past_vacated(AddressPlan& plan, std::vector<Change>& changes);

}  // namespace ipam
