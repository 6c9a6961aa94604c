// Warns of the probable mistakes that a write creates, such as a duplicate MAC address. It compares
// the earlier state with the end result, so a transaction is judged as a whole. This is no part of
// a decision: only the node that responds to the client calls it, so it needs no version rule. A
// warning names nothing that the caller cannot read. This code does no I/O.
#pragma once

#include <memory>
#include <vector>

#include "ipam/state_machine.hpp"

namespace ipam {

struct BeforeWrite;

// Notes the objects that the command is about to change. Returns nullptr if the command cannot
// cause a warning. That includes undo and imports, which have their own review.
std::shared_ptr<const BeforeWrite> note_before_write(const StateMachine& state,
                                                     const Command& command,
                                                     CommandVersion version);

// Adds the warnings of a successful command that is no replay. `state` is as the command left it.
void add_write_warnings(const BeforeWrite& before, const StateMachine& state,
                        const Outcome& outcome, const std::vector<Change>& changes,
                        std::vector<Warning>& warnings);

}  // namespace ipam
