// How command versions 5 and 6 guess that a transaction moves a host. These rules are released and
// must not change. host_moves.hpp has the current ones. This code does no I/O.
#pragma once

#include <vector>

#include "ipam/rules/addresses/host_moves.hpp"

namespace ipam {

// Returns true if the write's newest allocation has the host's hostname and MAC address.
bool has_just_moved(const Decision& decision, const Allocation& ended);

// Returns the host's traces if `first` releases it and `second` allocates for its hostname.
HostTraces traces_of_adjacent_move(const Decision& decision, const CommandBody& first,
                                   const CommandBody& second);

// Marks each Allocate that copies the host which the operation before or after it releases.
std::vector<bool> adjacent_copies(const AddressPlan& plan, const Transaction& transaction);

}  // namespace ipam
