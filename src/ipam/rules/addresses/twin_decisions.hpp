// Decides an Allocate with AllocateOptions::twin_of. This code does no I/O.
#pragma once

#include "ipam/rules/decision.hpp"

namespace ipam {

// Chooses the twin network and the address, unless the command names them. The twin takes its
// expiry and all values that the command omits from its other half, except in a stated move.
Outcome allocate_twin(Decision& decision, const Allocate& command);

}  // namespace ipam
