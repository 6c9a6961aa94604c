// Checks everything that a change of networks or an undo would touch. The command is decided once
// as a trial and rolled back, and its changes show which prefixes a grant must cover before and
// after it. A list of checks in each decision was rejected, because a new way to move hosts or
// networks would then be allowed by default. Pure.
#pragma once

#include <optional>

#include "ipam/rules/decision.hpp"

namespace ipam {

// Returns the refusal, or the command's own error if the trial fails. It changes nothing, and it
// accepts every command that cannot change a network. REQUIRES: decision.permissions is set.
std::optional<Error> check_footprint(Decision& decision, const CommandBody& body);

}  // namespace ipam
