// Reads the error texts of servers up to release 1.3.0, which send few members. No other decision
// of a client may depend on the wording of an error. This code does no I/O.
#pragma once

#include "client/problem.hpp"

namespace client {

// Derives the missing members from the problem's detail.
void add_members_from_text(Problem& problem);

}  // namespace client
