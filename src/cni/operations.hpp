// Performs ADD, DEL, CHECK, STATUS and GC. The plugin keeps no state on the node. An attachment's
// addresses are the active allocations whose owner string identifies that attachment.
#pragma once

#include <string>

#include "cni/call.hpp"
#include "cni/plan_client.hpp"

namespace cni {

// Performs the call and returns the text for standard output, which is empty except for ADD.
Result<std::string> perform(const Call& call, PlanClient& client);

}  // namespace cni
