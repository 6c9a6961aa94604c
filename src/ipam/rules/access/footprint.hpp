// Checks the caller's grants against everything that a change of networks or an undo would touch.
// The command is executed as a trial and then rolled back. The trial's changes show which prefixes
// a grant must cover before and after the command. With separate checks in each command, any new
// way to move hosts or networks would be allowed by default. This code does no I/O.
#pragma once

#include <optional>

#include "ipam/rules/decision.hpp"

namespace ipam {

// Returns an error if the grants do not allow the command, or the command's own error if the trial
// fails. The state is left unchanged. Commands that cannot change a network are always accepted.
// REQUIRES: decision.permissions is set.
std::optional<Error> check_footprint(Decision& decision, const CommandBody& body);

}  // namespace ipam
