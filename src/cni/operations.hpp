// Performs ADD, DEL, CHECK, STATUS and GC. The plugin keeps no state on the node. An attachment's
// addresses are the active allocations that have its owner.
#pragma once

#include <string>
#include <vector>

#include "cni/call.hpp"
#include "cni/plan_client.hpp"

namespace cni {

// Returns the text for standard output, which only ADD has.
Result<std::string> perform(const Call& call, PlanClient& client);

// Returns the allocations of this node in this CNI network.
Result<std::vector<Allocation>> allocations_of_node(const Config& config, PlanClient& client);

// Renews the lease if the configuration has a ttl.
Done keep(const Config& config, const Allocation& allocation, PlanClient& client);

}  // namespace cni
