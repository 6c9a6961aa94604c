// Command versions 4 to 12 put the addresses that leave a DHCP pool into quarantine. Later ones
// vacate them (vacating.hpp). This code does no I/O.
#pragma once

#include "ipam/rules/decision.hpp"

namespace ipam {

// Skips the gateway, and the addresses that are allocated or already in quarantine.
void quarantine_former_pool(Decision& decision, const NetworkState& state, const AddressRange& part,
                            PoolExit exit);

// Ends such quarantines in a range that is a pool again. That is safe because the DHCP server knows
// which addresses are leased.
void end_quarantines_of_pools(Decision& decision, const NetworkState& state,
                              const AddressRange& pool);

}  // namespace ipam
