#include "ipam/rules/networks/holdings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/rules/records/change_times.hpp"

namespace ipam {

namespace {

void put_allocation(Decision& decision, Allocation allocation, const Home& home) {
  allocation.network_id = home(allocation.first)->id;
  allocation.revision = decision.revision;
  note_change(allocation, allocation, decision.counters.now, decision.version);
  decision.plan.add_allocation(allocation);
  decision.changes.push_back(AllocationPut{std::move(allocation)});
}

// Splits the quarantine among the networks that contain its addresses.
void put_quarantine(Decision& decision, Quarantine quarantine, const Home& home) {
  const Address last = quarantine.last;
  while (true) {
    const Network& network = *home(quarantine.first);
    quarantine.network_id = network.id;
    quarantine.last = std::min(last, network.prefix.last());
    decision.changes.push_back(QuarantinePut{quarantine});
    decision.plan.add_quarantine(quarantine);
    if (quarantine.last == last) return;
    quarantine.first.value = quarantine.last.value + 1;
  }
}

// Stores an owner's last released address in the network that now contains the address. If that
// network already has a more recent record for the owner, it keeps that record.
void put_last_held(Decision& decision, LastHeld held, const Home& home) {
  const Network* const network = home(held.address);
  if (network == nullptr) return;
  const LastHeld* const other = decision.plan.last_held(network->id, held.owner);
  const auto age = [](const LastHeld& one) { return std::pair(one.revision, one.allocation_id); };
  if (other != nullptr && age(held) < age(*other)) return;
  held.network_id = network->id;
  decision.changes.push_back(LastHeldPut{held});
  decision.plan.put_last_held(std::move(held));
}

void put_reservation(Decision& decision, Reservation reservation, const Home& home) {
  reservation.network_id = home(reservation.first)->id;
  reservation.revision = decision.revision;
  note_change(reservation, reservation, decision.counters.now, decision.version);
  decision.changes.push_back(
      ReservationPut{decision.plan.add_reservation(std::move(reservation))});
}

// Removes the network's contents that lie inside `prefix`, and adds them to `holdings`.
void take_out_of(Decision& decision, const NetworkState& state, const Prefix& prefix,
                 Holdings& holdings) {
  AddressPlan& plan = decision.plan;
  const U128 first = prefix.base.value, last = prefix.last().value;
  while (const PackedAllocation held = state.first_allocation_in(first, last))
    holdings.allocations.push_back(plan.remove_allocation(held.id()));
  while (const Reservation* const reservation = state.first_reservation_in(first, last)) {
    holdings.reservations.push_back(*reservation);
    plan.remove_reservation(holdings.reservations.back().id);
  }
  while (const Quarantine* const found = plan.first_quarantine_in(state.network.id, first, last)) {
    Quarantine within = *found;
    within.first = std::max(within.first, prefix.base);
    within.last = std::min(within.last, prefix.last());
    decision.cut_quarantines(state, within.first.value, within.last.value);
    holdings.quarantines.push_back(std::move(within));
  }
}

Error too_many_moves(const NetworkState& state) {
  return {ErrorCode::too_much_to_move,
          fmt::format("more than {} allocations, reservations, quarantines and networks would "
                      "move at once; "
                      "{} has {} allocations",
                      moves_max, to_string(state.network.prefix), state.allocations.size())};
}

}  // namespace

const Reservation* any_reservation(const NetworkState& state) {
  const Prefix& prefix = state.network.prefix;
  return state.first_reservation_in(prefix.base.value, prefix.last().value);
}

void take_out(AddressPlan& plan, const NetworkState& state, Holdings& holdings) {
  const NetworkId id = state.network.id;
  holdings.quarantine_seconds =
      std::max(holdings.quarantine_seconds, state.network.quarantine_seconds);
  holdings.peaks.note(plan, state);
  while (!state.allocations.empty())
    holdings.allocations.push_back(plan.remove_allocation((*state.allocations.begin()).id()));
  const auto& quarantines = plan.quarantines();
  for (auto next = quarantines.lower_bound({id, 0});
       next != quarantines.end() && next->first.first == id;
       next = quarantines.lower_bound({id, 0}))
    holdings.quarantines.push_back(plan.remove_quarantine(id, next->first.second));
  while (const LastHeld* const held = plan.any_last_held(id)) {
    holdings.last_held.push_back(*held);
    plan.remove_last_held(id, holdings.last_held.back().owner);
  }
  while (const Reservation* const reservation = any_reservation(state)) {
    holdings.reservations.push_back(*reservation);
    plan.remove_reservation(holdings.reservations.back().id);
  }
}

void put_in(Decision& decision, Holdings&& holdings, const Home& home) {
  for (Allocation& allocation : holdings.allocations)
    put_allocation(decision, std::move(allocation), home);
  for (Quarantine& quarantine : holdings.quarantines)
    put_quarantine(decision, std::move(quarantine), home);
  limit_moved_owners(decision, holdings.last_held);
  for (LastHeld& held : holdings.last_held) put_last_held(decision, std::move(held), home);
  for (Reservation& reservation : holdings.reservations)
    put_reservation(decision, std::move(reservation), home);
  holdings.peaks.carry(decision);
}

Holdings take_from_parent(Decision& decision, const NetworkState* parent, const Prefix& prefix) {
  Holdings holdings;
  if (parent == nullptr) return holdings;
  const bool was_reached = parent->is_threshold_reached();
  holdings.quarantine_seconds = parent->network.quarantine_seconds;
  if (reservations_in(*parent, prefix) > 0) holdings.peaks.note(decision.plan, *parent);
  take_out_of(decision, *parent, prefix, holdings);
  decision.note_threshold(*parent, was_reached);
  return holdings;
}

std::uint32_t quarantine_period_for(Decision& decision, const Holdings& holdings, const Network& to,
                                    bool is_stated) {
  if (holdings.quarantine_seconds <= to.quarantine_seconds) return to.quarantine_seconds;
  AddressRange span{to.prefix.last(), to.prefix.base};
  bool has_hosts = false;
  const auto include = [&](const auto& one) {
    span = {std::min(span.first, one.first), std::max(span.last, one.last)};
    has_hosts = true;
  };
  for (const Allocation& allocation : holdings.allocations) include(allocation);
  for (const Reservation& reservation : holdings.reservations)
    if (is_dhcp_pool(reservation)) include(reservation);
  if (!has_hosts) return to.quarantine_seconds;
  if (is_stated || !decision.rules.quarantine_periods_follow_hosts) {
    warn_of_shorter_period(decision, span, holdings.quarantine_seconds, to);
    return to.quarantine_seconds;
  }
  decision.warn(fmt::format("{} gets the quarantine of {} seconds that its new hosts had.",
                            to_string(to.prefix), holdings.quarantine_seconds));
  return holdings.quarantine_seconds;
}

void warn_of_shorter_period(Decision& decision, const AddressRange& range,
                            std::uint32_t former_seconds, const Network& to) {
  decision.warn(fmt::format(
      "The quarantine period of the hosts at {} drops from {} to {} seconds. To keep it, edit {}.",
      held_range(range.first, range.last), former_seconds, to.quarantine_seconds,
      to_string(to.prefix)));
}

std::uint64_t take_in(Decision& decision, Holdings&& holdings, const Network& network) {
  const std::uint64_t count = holdings.allocations.size();
  const NetworkId from = count > 0 ? holdings.allocations.front().network_id : NetworkId();
  put_in(decision, std::move(holdings), [&](const Address&) { return &network; });
  if (count > 0)
    decision.audit("allocations_moved", to_string(network.id),
                   fmt::format("Moved {} allocation{} of {} into network {}", count,
                               count == 1 ? "" : "s", to_string(from), to_string(network.prefix)));
  return count;
}

std::size_t reservations_in(const NetworkState& state, const Prefix& prefix) {
  if (!state.withheld) return 0;
  const auto& reservations = state.withheld->reservations;
  return static_cast<std::size_t>(std::distance(reservations.lower_bound(prefix.base.value),
                                                reservations.upper_bound(prefix.last().value)));
}

Checked check_reservations_fit(const NetworkState& state, std::size_t more) {
  const std::size_t count = state.reservation_count() + more;
  if (count <= reservations_max) return {};
  return std::unexpected(
      Error{ErrorCode::too_many_reservations,
            fmt::format("{} would have {} reservations, {} are the most",
                        to_string(state.network.prefix), count, reservations_max)});
}

Checked count_moves(Decision& decision, const NetworkState& state, std::uint64_t made) {
  const AddressPlan& plan = decision.plan;
  const NetworkId id = state.network.id;
  std::size_t& moves = decision.moves;
  moves += state.allocations.size() + state.reservation_count() + made;
  const auto quarantines = plan.quarantines().lower_bound({id, 0});
  for (auto it = quarantines; moves <= moves_max && it != plan.quarantines().end(); ++it, ++moves)
    if (it->first.first != id) break;
  const auto owners = plan.last_held().lower_bound({id, std::string()});
  for (auto it = owners; moves <= moves_max && it != plan.last_held().end(); ++it, ++moves)
    if (it->first.first != id || decision.rules.former_owners_give_way) break;
  if (moves <= moves_max) return {};
  return std::unexpected(too_many_moves(state));
}

void limit_moved_owners(Decision& decision, std::vector<LastHeld>& owners) {
  if (!decision.rules.former_owners_give_way) return;
  const std::size_t room = moves_max - std::min(moves_max, decision.moves + decision.moved_owners);
  if (owners.size() > room) {
    decision.warn(fmt::format("{} of {} former owners are forgotten, because no more can move at "
                              "once. The strategy sticky may give them new addresses.",
                              owners.size() - room, owners.size()));
    std::ranges::sort(owners, [](auto& a, auto& b) { return was_released_before(b, a); });
    std::set<Address> addresses;
    std::vector<LastHeld> superseded;
    for (LastHeld& held : std::exchange(owners, {}))
      (addresses.insert(held.address).second ? owners : superseded).push_back(std::move(held));
    std::ranges::move(superseded, std::back_inserter(owners));
    owners.resize(room);
  }
  decision.moved_owners += owners.size();
}

Checked count_moves_of(Decision& decision, const NetworkState& state, const Prefix& prefix) {
  std::size_t& moves = decision.moves;
  const U128 first = prefix.base.value, last = prefix.last().value;
  const auto count = [&](const auto& ordered, auto it, auto begins_within) {
    for (; moves <= moves_max && it != ordered.end() && begins_within(*it); ++it) ++moves;
  };
  count(state.allocations, state.allocations.lower_bound(first),
        [&](PackedAllocation held) { return held.first_value() <= last; });
  moves += reservations_in(state, prefix);
  const NetworkId id = state.network.id;
  const auto& quarantines = decision.plan.quarantines();
  count(quarantines, quarantines.lower_bound({id, first}), [&](const auto& entry) {
    return entry.first.first == id && entry.first.second <= last;
  });
  return moves <= moves_max ? Checked() : std::unexpected(too_many_moves(state));
}

Checked check_cut(const NetworkState& state, const Prefix& prefix) {
  for (const Address& end : {prefix.base, prefix.last()}) {
    const PackedAllocation held = state.first_allocation_in(end.value, end.value);
    if (held && !(prefix.contains(held.first()) && prefix.contains(held.last())))
      return std::unexpected(
          Error{ErrorCode::child_holds_allocations,
                fmt::format("{} of network {} holds {}, of which {} would have a part alone",
                            to_string(held.id()), to_string(state.network.prefix), held_range(held),
                            to_string(prefix))});
    const Reservation* const reserved = state.first_reservation_in(end.value, end.value);
    if (reserved != nullptr &&
        !(prefix.contains(reserved->first) && prefix.contains(reserved->last)))
      return std::unexpected(
          in_reservation(*reserved, to_string(prefix) + " would have a part of it alone"));
  }
  return {};
}

}  // namespace ipam
