// Moves the contents of a network to other networks when it is split, merged, created over hosts of
// its parent, or deleted into its parent. Everything is removed before anything is inserted, so the
// address plan is consistent at each step. Moving one allocation directly to a child was rejected,
// because two networks would briefly hold its addresses. Pure.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "ipam/rules/decision.hpp"

namespace ipam {

// What is in the children of the network is not included.
struct Holdings {
  std::vector<Allocation> allocations;
  std::vector<Quarantine> quarantines;
  std::vector<LastHeld> last_held;
  std::vector<Reservation> reservations;
};

// The lowest reservation of the network.
const Reservation* any_reservation(const NetworkState& state);

// Of the network, which has nothing of it any more then, and is deleted next: nothing is told.
void take_out(AddressPlan& plan, const NetworkState& state, Holdings& holdings);
// What the parent of a network that is to have the prefix holds there. What was last held in it
// stays known to the parent, for its owner asks there. REQUIRES: check_cut() has no complaint.
Holdings take_from_parent(Decision& decision, VrfId vrf, const Prefix& prefix);

// The network that has the address from now on; nullptr: none.
using Home = std::function<const Network*(const Address&)>;
// REQUIRES: each home has room for what comes there.
void put_in(Decision& decision, Holdings holdings, const Home& home);
// All of them into one network, which has room for them, and tells. Gives how many allocations
// came.
std::uint64_t take_in(Decision& decision, Holdings holdings, const Network& network);

// The command moves what the network holds, and makes `made` networks: nullopt where that is not
// too much with what it has moved before.
std::optional<Error> count_moves(Decision& decision, const NetworkState& state,
                                 std::uint64_t made);
// The same of what the network holds in the prefix.
std::optional<Error> count_moves_of(Decision& decision, const NetworkState& state,
                                    const Prefix& prefix);

std::size_t reservations_in(const NetworkState& state, const Prefix& prefix);
// Why the network cannot get so many more; nullopt: it can.
std::optional<Error> check_reservations_fit(const NetworkState& state, std::size_t more);

// An allocation or a reservation of the network of which the prefix has a part alone.
std::optional<Error> check_cut(const NetworkState& state, const Prefix& prefix);

}  // namespace ipam
