// Warns of a new grant that probably reaches nobody or nothing. Like write_warnings.hpp, it is no
// part of a decision. This code does no I/O.
#pragma once

#include <vector>

#include "ipam/state_machine.hpp"

namespace ipam {

void add_grant_warnings(const StateMachine& state, const Grant& grant,
                        std::vector<Warning>& warnings);

}  // namespace ipam
