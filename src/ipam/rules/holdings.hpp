// Moves the contents of a network to other networks when it is split, merged, created over hosts of
// its parent, or deleted into its parent. Everything is removed before anything is inserted, so the
// address plan is consistent at each step. Moving one allocation directly to a child was rejected,
// because two networks would briefly hold its addresses. This code does no I/O.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "ipam/rules/decision.hpp"

namespace ipam {

// The contents of one network, without those of its subnets.
struct Holdings {
  std::vector<Allocation> allocations;
  std::vector<Quarantine> quarantines;
  std::vector<LastHeld> last_held;
  std::vector<Reservation> reservations;
};

// Returns the network's reservation with the lowest address, or nullptr.
const Reservation* any_reservation(const NetworkState& state);

// Removes and returns everything that the network holds. It reports no changes, because the network
// is deleted next.
void take_out(AddressPlan& plan, const NetworkState& state, Holdings& holdings);
// Removes and returns what the parent holds inside the prefix of a new network. The parent keeps
// its LastHeld records, because those owners will keep allocating from the parent.
// REQUIRES: check_cut() returns no error.
Holdings take_from_parent(Decision& decision, VrfId vrf, const Prefix& prefix);

// Returns the network that contains the address from now on, or nullptr if there is none.
using Home = std::function<const Network*(const Address&)>;
// Puts each of the holdings into the network that `home` returns for it.
// REQUIRES: each destination network has room for what it receives.
void put_in(Decision& decision, Holdings holdings, const Home& home);
// Moves all holdings into one network, which must have room for them, and reports the changes.
// Returns the number of allocations that moved.
std::uint64_t take_in(Decision& decision, Holdings holdings, const Network& network);

// Returns an error if moving the network's contents and creating `made` networks would exceed the
// command's limit, together with what the command has already moved.
std::optional<Error> count_moves(Decision& decision, const NetworkState& state, std::uint64_t made);
// Like count_moves(), but only for the part of the network that is inside the prefix.
std::optional<Error> count_moves_of(Decision& decision, const NetworkState& state,
                                    const Prefix& prefix);

std::size_t reservations_in(const NetworkState& state, const Prefix& prefix);
// Returns an error if the network cannot take this many more reservations.
std::optional<Error> check_reservations_fit(const NetworkState& state, std::size_t more);

// Returns an error if the prefix covers only a part of one of the network's allocations or
// reservations.
std::optional<Error> check_cut(const NetworkState& state, const Prefix& prefix);

}  // namespace ipam
