// Records the DHCP clients that have left their address. This code does no I/O.
#pragma once

#include <vector>

#include "ipam/index/address_plan.hpp"
#include "ipam/model/change.hpp"

namespace ipam {

// Makes the latest client of `seen` a former one, which left by `end`. Nothing is recorded if there
// is no client, if the stay is too old to keep, or if the network has dhcp.history=off.
void end_stay(const AddressPlan& plan, const Observation& seen, TimeMs end,
              std::vector<Change>& changes);

// Calls end_stay() if `next` has another stay than `known`.
void end_replaced_stay(const AddressPlan& plan, const Observation& known, const Observation& next,
                       TimeMs now, std::vector<Change>& changes);

}  // namespace ipam
