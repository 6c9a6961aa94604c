// A move allocates the new address with all details of the host, and then releases the old one.
// POST /bulk and imports both build that allocation here. This code does no I/O.
#pragma once

#include "ipam/model/commands/addresses.hpp"

namespace ipam {

// Returns the command that allocates the next free address of `target` for a host of `source`.
Allocate allocation_for_move(const Allocation& host, const Network& source, const Network& target);

}  // namespace ipam
