// A command that names an address may take a gateway, or an observed or vacated address. Nobody has
// named the addresses of a move that keeps offsets, so such a move is refused there, unless the
// host is that router or the observed device. take_addresses() reports all other obstacles,
// including a holder. This code does no I/O.
#pragma once

#include "ipam/index/address_plan.hpp"
#include "ipam/model/command.hpp"
#include "ipam/model/errors.hpp"

namespace ipam {

// Checks each stated move with AllocateOptions::is_computed. If such a move overrides reservations,
// each must be like the one at the same offset in the host's old network. Call this before the
// first operation, because a refusal names the vacated addresses of all hosts.
Checked check_computed_moves(const AddressPlan& plan, const Transaction& transaction);

}  // namespace ipam
