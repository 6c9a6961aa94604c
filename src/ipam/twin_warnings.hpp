// Warns if a write changes only one half of a dual-stack host. This is one of the rules of
// write_warnings.hpp, so it is no part of a decision. This code does no I/O.
#pragma once

#include <vector>

#include "ipam/model/command.hpp"
#include "ipam/model/warning.hpp"

namespace ipam {

class StateMachine;

// An allocation that a command names and one of its twins, both as they were before the write.
struct TwinPair {
  Allocation named;
  Allocation twin;
};

std::vector<TwinPair> note_twins(const StateMachine& state, const CommandBody& body);

// Warns of each pair that the write has separated, or given different owners or expiries.
void add_twin_warnings(const std::vector<TwinPair>& pairs, const StateMachine& state,
                       std::vector<Warning>& warnings);

}  // namespace ipam
