// Checks the caller's grants against everything that a network command or an undo would change (its
// footprint). The command is run as a trial and then rolled back. The trial's changes show which
// prefixes a grant must cover before and after the command. The check is central so that a new
// command that moves hosts or networks cannot bypass it. This code does no I/O.
#pragma once

#include <optional>

#include "ipam/rules/decision.hpp"

namespace ipam {

// Returns an error if the grants do not allow the command, or the command's own error if the trial
// fails. The state is left unchanged. Commands without Permission::footprint are always accepted.
// REQUIRES: decision.permissions is set.
Checked check_footprint(Decision& decision, const CommandBody& body);

}  // namespace ipam
