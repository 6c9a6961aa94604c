// Lets a network's forecast outlast a split, a merge and an undone deletion, all of which give the
// network a new id. This code does no I/O.
#pragma once

#include <optional>
#include <span>

#include "ipam/rules/decision.hpp"

namespace ipam {

// Returns the range from the network's first allocated address to its last.
std::optional<AddressRange> span_of_allocations(const NetworkState& state);

// Sets Network::former in a new network that receives all hosts of the `earlier` ones. If they are
// too many, it warns instead.
void continue_forecasts(Decision& decision, Network& network, std::span<const Network> earlier);

void warn_of_new_forecast(Decision& decision, const Prefix& prefix);

}  // namespace ipam
