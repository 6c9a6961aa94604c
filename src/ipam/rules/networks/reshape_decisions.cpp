// Networks that change their place: one into several, several into one, one that grows or shrinks,
// or goes to another VRF.
// What they hold stays held: where it cannot, the decision is refused and names the first obstacle.
//
// A split and a merger take everything out of the networks and put it into the new ones. A resized
// network keeps its id, and its allocations are not touched.
//
// What would lie on an address that the new network does not hand out (the broadcast address of a
// block) is refused, quarantines too: if the block is merged again, the address would be handed out
// before its time. A network does not grow over its parent, nor shrink into a child: they would
// swap places, with what each of them holds in the wrong one.
#include <fmt/format.h>

#include <algorithm>

#include "base/assert.hpp"
#include "base/try.hpp"
#include "ipam/rules/addresses/gateways.hpp"
#include "ipam/rules/addresses/moved_observations.hpp"
#include "ipam/rules/addresses/nat_rules.hpp"
#include "ipam/rules/addresses/selection.hpp"
#include "ipam/rules/addresses/vacating.hpp"
#include "ipam/rules/decision.hpp"
#include "ipam/rules/networks/former_networks.hpp"
#include "ipam/rules/networks/holdings.hpp"
#include "ipam/rules/networks/tenants.hpp"
#include "ipam/rules/records/change_times.hpp"

namespace ipam {

namespace {

Prefix block_of(Address address, int length) {
  Prefix block{address, length};
  block.base.value &= block.mask();
  return block;
}

// All of [first, last] that the network hands out is handed out by one of this prefix, too.
bool hands_out(const NetworkState& state, const Prefix& prefix, Address first, Address last) {
  const UsableRange then = usable_range(prefix, state.network.is_pool());
  first = std::max(first, state.usable.first);
  last = std::min(last, state.usable.last);
  return last < first || (then.first <= first && last <= then.last);
}

Error in_the_way(const NetworkState& state, PackedAllocation held, std::string_view why) {
  return {ErrorCode::allocation_in_the_way,
          fmt::format("{} of network {} holds {}, {}", to_string(held.id()),
                      to_string(state.network.prefix), held_range(held), why)};
}

std::string not_handed_out(const Prefix& prefix) {
  return fmt::format("which {} would not hand out", to_string(prefix));
}

// The lowest thing that the network holds in [first, last], which `prefix` would not hand out.
Checked check_range(const AddressPlan& plan, const NetworkState& state, U128 first, U128 last,
                    const Prefix& prefix) {
  if (first > last) return {};
  if (const PackedAllocation held = state.first_allocation_in(first, last))
    return std::unexpected(in_the_way(state, held, not_handed_out(prefix)));
  if (const Quarantine* waits = plan.first_quarantine_in(state.network.id, first, last))
    return std::unexpected(
        in_quarantine(*waits, to_string(prefix) + " would not hand it out then"));
  return {};
}

// The lowest reservation that is not within the prefix.
Checked check_reservations(const NetworkState& state, const Prefix& prefix) {
  const Prefix& now = state.network.prefix;
  const Reservation* outside = nullptr;
  if (now.base < prefix.base)
    outside = state.first_reservation_in(now.base.value, prefix.base.value - 1);
  if (outside == nullptr && prefix.last() < now.last())
    outside = state.first_reservation_in(prefix.last().value + 1, now.last().value);
  if (outside == nullptr) return {};
  return std::unexpected(in_reservation(*outside, to_string(prefix) + " would not have all of it"));
}

// Of what the network holds, what a network of this prefix could not hold.
Checked check_holdings(const AddressPlan& plan, const NetworkState& state, const Prefix& prefix) {
  TRY_VOID(check_reservations(state, prefix));
  const UsableRange then = usable_range(prefix, state.network.is_pool());
  // What is held beside the usable range may stay there, if that is still in the network.
  const Prefix& whole = state.network.prefix;
  const Address first = prefix.contains(whole.base) ? state.usable.first : whole.base;
  const Address last = prefix.contains(whole.last()) ? state.usable.last : whole.last();
  if (first < then.first)
    TRY_VOID(
        check_range(plan, state, first.value, std::min(last.value, then.first.value - 1), prefix));
  if (then.last >= last) return {};
  return check_range(plan, state, std::max(first.value, then.last.value + 1), last.value, prefix);
}

// Names the allocations that no block of this length could hold, and says why for the first one.
Checked check_split_hosts(const Decision& decision, const NetworkState& state, int length) {
  constexpr std::size_t others_named_max = 10;
  std::optional<Error> error;
  std::size_t others = 0;
  for (const PackedAllocation held : state.allocations) {
    const Prefix block = block_of(held.first(), length);
    const bool is_divided = !block.contains(held.last());
    if (!is_divided && hands_out(state, block, held.first(), held.last())) continue;
    if (!error) {
      error = in_the_way(state, held,
                         is_divided
                             ? fmt::format("which {} would have in part alone", to_string(block))
                             : not_handed_out(block));
      if (!decision.rules.refusals_name_what_matters) break;
    } else if (++others <= others_named_max) {
      error->detail += fmt::format("{}{} at {}", others == 1 ? "; also in the way: " : ", ",
                                   to_string(held.id()), held_range(held));
    }
  }
  if (others > others_named_max)
    error->detail += fmt::format(" and {} more", others - others_named_max);
  if (error) return std::unexpected(*std::move(error));
  return {};
}

// The same where the network is split into blocks of this length. O(n) of what it holds.
Checked check_split(const Decision& decision, const NetworkState& state, int length) {
  const AddressPlan& plan = decision.plan;
  TRY_VOID(check_split_hosts(decision, state, length));
  const U128 end = state.network.prefix.last().value;
  for (const Reservation* reserved = any_reservation(state); reserved != nullptr;) {
    const Prefix block = block_of(reserved->first, length);
    const U128 last = reserved->last.value;
    if (!block.contains(reserved->last))
      return std::unexpected(
          in_reservation(*reserved, to_string(block) + " would have a part of it alone"));
    reserved = last == end ? nullptr : state.first_reservation_in(last + 1, end);
  }
  const auto& quarantines = plan.quarantines();
  const NetworkId id = state.network.id;
  for (auto it = quarantines.lower_bound({id, 0});
       it != quarantines.end() && it->first.first == id; ++it) {
    const Quarantine& waits = it->second;
    Address first = waits.first;
    while (true) {
      const Prefix block = block_of(first, length);
      const Address last = std::min(block.last(), waits.last);
      if (!hands_out(state, block, first, last))
        return std::unexpected(
            in_quarantine(waits, to_string(block) + " would not hand all of it out then"));
      if (last == waits.last) break;
      first.value = last.value + 1;
    }
  }
  return {};
}

// A child that none of the blocks would contain.
Checked check_children(const AddressPlan& plan, const NetworkState& state, int length) {
  const NetworkState* found = nullptr;
  plan.vrf(state.network.vrf)->tree.for_each_child_of(
      state.network.prefix, [&](const NetworkState& child) {
        if (found == nullptr && child.network.prefix.length <= length) found = &child;
      });
  if (found == nullptr) return {};
  return std::unexpected(
      Error{ErrorCode::network_in_the_way,
            fmt::format("the child network {} ({}) is as large as a /{}, or larger",
                        to_string(found->network.id), to_string(found->network.prefix), length)});
}

Error not_mergeable(std::string detail) {
  return {ErrorCode::networks_not_mergeable, std::move(detail)};
}

// The block that the networks are together; an Error where they are none.
std::expected<Prefix, Error> block_together(const AddressPlan& plan,
                                            std::vector<const NetworkState*> states) {
  const Network& one = states.front()->network;
  const NetworkState* const parent = plan.parent_of(one.vrf, one.prefix);
  for (const NetworkState* state : states) {
    const Network& other = state->network;
    const auto apart = [&](std::string_view what) {
      return std::unexpected(
          not_mergeable(fmt::format("{} and {} are {}", name_of(one), name_of(other), what)));
    };
    if (other.vrf != one.vrf) return apart("in different VRFs");
    if (other.prefix.base.family != one.prefix.base.family)
      return apart("of different address families");
    // So none of them contains another.
    if (plan.parent_of(other.vrf, other.prefix) != parent)
      return apart("not children of the same network");
  }
  std::sort(states.begin(), states.end(), [](const NetworkState* a, const NetworkState* b) {
    return a->network.prefix.base < b->network.prefix.base;
  });
  for (std::size_t i = 1; i < states.size(); ++i) {
    const Network& before = states[i - 1]->network;
    const Network& after = states[i]->network;
    if (before.prefix.last().value + 1 != after.prefix.base.value)
      return std::unexpected(not_mergeable(
          fmt::format("there is a gap between {} and {}", name_of(before), name_of(after))));
  }
  const Prefix& first = states.front()->network.prefix;
  const Address last = states.back()->network.prefix.last();
  Prefix block = first;
  while (!block.contains(last)) block = block_of(first.base, block.length - 1);
  if (block.base == first.base && block.last() == last) return block;
  return std::unexpected(
      not_mergeable(fmt::format("{} to {} is not one CIDR block: the smallest that "
                                "contains it is {}",
                                to_string(first.base), to_string(last), to_string(block))));
}

// As the first of them is, with what the others add to it.
std::expected<Network, Error> merged(const std::vector<const NetworkState*>& states,
                                     const Prefix& block) {
  Network network = states.front()->network;
  network.prefix = block;
  NetworkExtras extras = network.extras.value_or_default();
  for (const NetworkState* state : states) {
    if (!extras.gateway) extras.gateway = state->network.gateway();
    for (const std::string& tag : state->network.tags)
      if (std::find(network.tags.begin(), network.tags.end(), tag) == network.tags.end())
        network.tags.push_back(tag);
    if (network.tags.size() > tags_max)
      return std::unexpected(Error{ErrorCode::invalid_argument,
                                   fmt::format("together they have more than {} tags", tags_max)});
  }
  network.extras.set(std::move(extras));
  return network;
}

// Most hosts only inherit their tenant, so they would pass to the other one.
std::optional<std::string> lost_tenant(const NetworkState& part, const Network& whole) {
  const std::string_view tenant = tenant_in(metadata_of(part.network));
  if (tenant.empty() || tenant == tenant_in(metadata_of(whole)) || part.allocations.empty())
    return std::nullopt;
  return fmt::format("{} has hosts of tenant {:.100}, which the merged network does not get. Give "
                     "all networks one tenant before you merge them",
                     name_of(part.network), tenant);
}

std::optional<std::string> lost_status(const Network& part, const Network& whole) {
  if (part.status() == whole.status()) return std::nullopt;
  return fmt::format("{} has the status {}, but the merged network gets {}. Give all networks one "
                     "status before you merge them",
                     name_of(part), to_string(part.status()), to_string(whole.status()));
}

Checked check_merged_values(const NetworkState& part, const Network& whole) {
  if (const auto loss = lost_tenant(part, whole))
    return std::unexpected(
        Error{ErrorCode::network_in_the_way, "nothing was changed, because " + *loss});
  if (const auto loss = lost_status(part.network, whole))
    return std::unexpected(not_mergeable("nothing was merged, because " + *loss));
  return {};
}

// Names the values of `part` that the merged network does not have.
void warn_of_dropped_values(Decision& decision, const Network& part, const Network& whole) {
  const NetworkExtras old = part.extras.value_or_default();
  const NetworkExtras now = whole.extras.value_or_default();
  if (const auto loss = lost_status(part, whole))
    decision.warn({*loss + ".", merged_status_reason});
  ChangedFields dropped;
  dropped.add(!part.description.empty() && part.description != whole.description, "description");
  dropped.add(old.strategy != now.strategy, "strategy");
  dropped.add(old.gateway && old.gateway != now.gateway, "gateway");
  dropped.add(old.threshold_percent > 0 && old.threshold_percent != now.threshold_percent,
              "threshold_percent");
  dropped.add(old.is_pool && !now.is_pool, "pool");
  dropped.add(!old.comments.empty() && old.comments != now.comments, "comments");
  for (const auto& [key, value] : old.metadata) {
    const std::string* const kept = find_value(now.metadata, key);
    dropped.add(kept == nullptr || *kept != value, key);
  }
  if (!dropped.names().empty())
    decision.warn(fmt::format("The merge drops these values of {}: {:.1000}.", name_of(part),
                              dropped.names()));
}

}  // namespace

Checked check_resize(Decision& decision, const NetworkState& state, const Prefix& prefix) {
  const AddressPlan& plan = decision.plan;
  const Network& network = state.network;
  const bool grows = prefix.contains(network.prefix);
  if (!grows && !network.prefix.contains(prefix))
    return std::unexpected(Error{ErrorCode::invalid_argument,
                                 fmt::format("{} cannot become {}: one must contain the other",
                                             to_string(network.prefix), to_string(prefix))});
  if (const NetworkState* existing = plan.network(network.vrf, prefix))
    return std::unexpected(network_exists(existing->network));
  const NetworkState* const parent = plan.parent_of(network.vrf, network.prefix);
  const NetworkState* const then = plan.parent_of(network.vrf, prefix);
  if (grows && then != parent)
    return std::unexpected(Error{ErrorCode::network_in_the_way,
                                 fmt::format("{} would contain the parent {}", to_string(prefix),
                                             name_of(parent->network))});
  if (!grows && then != &state)
    return std::unexpected(Error{
        ErrorCode::network_in_the_way,
        fmt::format("{} would lie in the child {}", to_string(prefix), name_of(then->network))});
  if (grows) {
    TRY_VOID(check_parent(decision, parent, prefix));
    const std::size_t more = parent == nullptr ? 0 : reservations_in(*parent, prefix);
    TRY_VOID(check_reservations_fit(state, more));
  }
  return check_holdings(plan, state, prefix);
}

Checked check_vrf_change(Decision& decision, const NetworkState& state, VrfId vrf) {
  const AddressPlan& plan = decision.plan;
  const Network& network = state.network;
  const VrfState& to = *plan.vrf(vrf);
  const NetworkState* there = nullptr;
  to.tree.visit_within(network.prefix, [&](const NetworkState& found) {
    there = &found;
    return false;
  });
  if (there != nullptr && there->network.prefix == network.prefix)
    return std::unexpected(network_exists(there->network));
  if (there != nullptr)
    return std::unexpected(
        Error{ErrorCode::network_in_the_way,
              fmt::format("{} of VRF {} would come to lie in {}", name_of(there->network),
                          to.vrf.name, to_string(network.prefix))});
  if (const NetworkState* const parent = plan.parent_of(vrf, network.prefix)) {
    TRY_VOID(check_empty(plan, *parent, network.prefix));
    if (decision.rules.lans_are_never_divided && is_lan(*parent))
      return std::unexpected(
          Error{ErrorCode::network_in_the_way,
                fmt::format("{} was not moved, because its range is part of the LAN {} in VRF "
                            "{}. Renumber one of them, or give {} the status container if it "
                            "is meant to be divided",
                            to_string(network.prefix), to_string(parent->network.prefix),
                            to.vrf.name, to_string(parent->network.prefix))});
  }
  plan.vrf(network.vrf)->tree.visit_within(network.prefix, [&](const NetworkState&) {
    return ++decision.moves <= moves_max;
  });
  if (decision.moves <= moves_max) return check_observations_movable(decision, network);
  return std::unexpected(Error{ErrorCode::too_much_to_move,
                               fmt::format("more than {} networks would move at once", moves_max)});
}

void tell_vrf_change(Decision& decision, const Network& network, VrfId before) {
  AddressPlan& plan = decision.plan;
  std::vector<Network> within;
  plan.vrf(network.vrf)->tree.for_each_within(network.prefix, [&](const NetworkState& state) {
    if (state.network.id != network.id) within.push_back(state.network);
  });
  warn_of_moved_nat(decision, network);
  const std::string vrfs = fmt::format("from VRF {} to VRF {}", plan.vrf(before)->vrf.name,
                                       plan.vrf(network.vrf)->vrf.name);
  for (Network& one : within) {
    note_change(one, one, decision.counters.now, decision.version);
    one.revision = decision.revision;
    const Network& subnet = plan.replace_network(std::move(one));
    decision.changes.push_back(NetworkPut{subnet, before});
    // The history of a network consists of its audit entries, so each subnet needs its own.
    if (decision.rules.moved_subnets_are_audited)
      decision.audit("network_moved", to_string(subnet.id),
                     fmt::format("Moved network {} {} with {}", to_string(subnet.prefix), vrfs,
                                 to_string(network.prefix)));
  }
  decision.audit("network_moved", to_string(network.id),
                 fmt::format("Moved network {}{} {}", to_string(network.prefix),
                             within.empty() ? "" : fmt::format(" and {} in it", within.size()),
                             vrfs));
}

Outcome Decision::decide(const SplitNetwork& command) {
  const NetworkState* const state = plan.network(command.id);
  if (state == nullptr) return network_not_found(command.id);
  const Network whole = state->network;
  const int length = command.prefix_length;
  if (length <= whole.prefix.length || length > bits_of(whole.prefix.base.family))
    return not_longer(whole.prefix);
  const int bits = length - whole.prefix.length;
  if (bits >= 64 || (std::uint64_t{1} << bits) > subnets_max)
    return Error{ErrorCode::invalid_argument,
                 fmt::format("{} has more than {} blocks of /{}", to_string(whole.prefix),
                             subnets_max, length)};
  const std::uint64_t count = std::uint64_t{1} << bits;
  if (auto checked = count_moves(*this, *state, count); !checked) return checked.error();
  if (auto checked = check_children(plan, *state, length); !checked) return checked.error();
  if (auto checked = check_split(*this, *state, length); !checked) return checked.error();

  const std::optional<AddressRange> hosts = span_of_allocations(*state);
  if (hosts && !block_of(hosts->first, length).contains(hosts->last))
    warn_of_new_forecast(*this, whole.prefix);
  Holdings holdings;
  take_out(plan, *state, holdings);
  remove(whole);
  std::vector<NetworkId> ids;
  Prefix block{whole.prefix.base, length};
  while (true) {
    Network piece = whole;
    piece.prefix = block;
    piece.former = {};
    if (hosts && block.contains(hosts->first) && block.contains(hosts->last))
      continue_forecasts(*this, piece, {&whole, 1});
    NetworkExtras extras = whole.extras.value_or_default();
    if (extras.gateway && !block.contains(*extras.gateway)) extras.gateway.reset();
    piece.extras.set(std::move(extras));
    ids.push_back(create(std::move(piece)).id);
    if (ids.size() == count) break;
    block.base.value = block.last().value + 1;
  }
  put_in(*this, std::move(holdings), [&](const Address& address) -> const Network* {
    // What was last held may lie outside of it: it was larger once.
    if (!whole.prefix.contains(address)) return nullptr;
    return &plan.network(whole.vrf, block_of(address, length))->network;
  });
  audit("network_split", to_string(whole.id),
        fmt::format("Split network {}{} into {} networks of /{}: {} to {}",
                    to_string(whole.prefix), in_vrf(plan.vrf(whole.vrf)->vrf), count, length,
                    to_string(ids.front()), to_string(ids.back())));
  std::vector<NetworkView> pieces;
  for (const NetworkId id : ids) {
    const NetworkState& piece = *plan.network(id);
    note_threshold(piece, false);
    note_reshaping(*this, {&whole, 1}, piece.network);
    pieces.push_back({piece.network, plan.context(piece.network)});
  }
  return pieces;
}

Outcome Decision::decide(const MergeNetworks& command) {
  std::vector<const NetworkState*> states;
  for (const NetworkId id : command.ids) {
    states.push_back(plan.network(id));
    if (states.back() == nullptr) return network_not_found(id);
  }
  const auto block = block_together(plan, states);
  if (!block) return block.error();
  if (const NetworkState* existing = plan.network(states.front()->network.vrf, *block))
    return network_exists(existing->network);
  auto network = merged(states, *block);
  if (!network) return network.error();
  std::size_t reservations = 0;
  for (const NetworkState* state : states) {
    reservations += state->reservation_count();
    if (auto checked = count_moves(*this, *state, 1); !checked) return checked.error();
    if (auto checked = check_holdings(plan, *state, *block); !checked) return checked.error();
  }
  if (reservations > reservations_max)
    return Error{ErrorCode::too_many_reservations,
                 fmt::format("together they have {} reservations, {} are the most", reservations,
                             reservations_max)};
  if (rules.nesting_is_decided)
    for (const NetworkState* state : states)
      if (auto checked = check_merged_values(*state, *network); !checked) return checked.error();

  Holdings holdings;
  std::string names;
  std::vector<Network> parts;
  for (const NetworkState* state : states) {
    if (names.size() < description_bytes_max)
      names += (names.empty() ? "" : ", ") + name_of(state->network);
    note_former_gateway(*this, state->network);
    if (const auto loss = lost_tenant(*state, *network)) warn({*loss + ".", nested_tenant_reason});
    take_out(plan, *state, holdings);
    remove(parts.emplace_back(state->network));
  }
  network->quarantine_seconds = rules.quarantine_periods_follow_hosts
                                    ? holdings.quarantine_seconds
                                    : quarantine_period_for(*this, holdings, *network, false);
  network->former = {};
  continue_forecasts(*this, *network, parts);
  const Network& whole = create(*std::move(network));
  put_in(*this, std::move(holdings), [&](const Address&) { return &whole; });
  audit("network_merged", to_string(whole.id),
        fmt::format("Merged {} networks into {}{}: {}", states.size(), to_string(whole.prefix),
                    in_vrf(plan.vrf(whole.vrf)->vrf), names));
  note_threshold(*plan.network(whole.id), false);
  note_reshaping(*this, parts, whole);
  // The warnings about gateways come first, because a response has room for only a few dozen.
  keep_gateways(*this);
  for (const Network& part : parts) {
    give_up_gateway(*this, part, whole);
    warn_of_dropped_values(*this, part, whole);
  }
  return NetworkView{whole, plan.context(whole)};
}

}  // namespace ipam
