// Moves the contents of a network to other networks. This happens when a network is split or
// merged, when a new subnet takes over hosts of its parent, and when a deleted subnet returns its
// hosts to its parent. All contents are removed before any are inserted, so two networks never hold
// the same address, even briefly. This code does no I/O.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "ipam/rules/addresses/pool_peaks.hpp"
#include "ipam/rules/decision.hpp"

namespace ipam {

// The contents of one network, without those of its subnets.
struct Holdings {
  std::vector<Allocation> allocations;
  std::vector<Quarantine> quarantines;
  std::vector<LastHeld> last_held;
  std::vector<Reservation> reservations;
  // The longest quarantine period of the networks that the contents come from.
  std::uint32_t quarantine_seconds = 0;
  PoolPeaks peaks = {};
};

// Returns the network's reservation with the lowest address, or nullptr.
const Reservation* any_reservation(const NetworkState& state);

// Removes all contents of the network and adds them to `holdings`. It records no changes, because
// the caller deletes the network next.
void take_out(AddressPlan& plan, const NetworkState& state, Holdings& holdings);
// Removes and returns the parent network's contents that lie inside `prefix`, the prefix of a new
// subnet. The parent keeps its LastHeld records, because those owners will keep allocating from the
// parent. `parent` is nullptr for a top-level network.
// REQUIRES: check_cut() returns no error.
Holdings take_from_parent(Decision& decision, const NetworkState* parent, const Prefix& prefix);

// Returns the quarantine period that `to` needs before it receives the holdings, so that no host or
// DHCP pool gets a shorter one. A period that the request states stays, with a warning.
std::uint32_t quarantine_period_for(Decision& decision, const Holdings& holdings, const Network& to,
                                    bool is_stated);
// Warns that the hosts and pools in the range now have the shorter quarantine period of `to`.
void warn_of_shorter_period(Decision& decision, const AddressRange& range,
                            std::uint32_t former_seconds, const Network& to);

// A function that returns the destination network for an address, or nullptr if there is none.
using Home = std::function<const Network*(const Address&)>;
// Puts each of the holdings into the network that `home` returns for it.
// REQUIRES: each destination network has room for what it receives.
void put_in(Decision& decision, Holdings&& holdings, const Home& home);
// Moves all holdings into one network, which must have room for them, and reports the changes.
// Returns the number of allocations that moved.
std::uint64_t take_in(Decision& decision, Holdings&& holdings, const Network& network);

// Adds the network's contents and `made` new networks to the command's count of moved records.
// Returns an error if the total exceeds moves_max.
Checked count_moves(Decision& decision, const NetworkState& state, std::uint64_t made);
// Keeps the newest of the former owners that still fit into moves_max, and warns of the others.
// The latest owner of each address comes first.
void limit_moved_owners(Decision& decision, std::vector<LastHeld>& owners);
// Like count_moves(), but only for the part of the network that is inside the prefix.
Checked count_moves_of(Decision& decision, const NetworkState& state, const Prefix& prefix);

std::size_t reservations_in(const NetworkState& state, const Prefix& prefix);
// Returns an error if the network cannot take this many more reservations.
Checked check_reservations_fit(const NetworkState& state, std::size_t more);

// Returns an error if the prefix covers only a part of one of the network's allocations or
// reservations.
Checked check_cut(const NetworkState& state, const Prefix& prefix);

}  // namespace ipam
