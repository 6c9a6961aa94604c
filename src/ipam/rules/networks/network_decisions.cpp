#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/assert.hpp"
#include "base/try.hpp"
#include "ipam/index/free_blocks.hpp"
#include "ipam/rules/addresses/aging.hpp"
#include "ipam/rules/addresses/freeing.hpp"
#include "ipam/rules/addresses/full_networks.hpp"
#include "ipam/rules/addresses/gateways.hpp"
#include "ipam/rules/addresses/live_hosts.hpp"
#include "ipam/rules/addresses/moved_observations.hpp"
#include "ipam/rules/addresses/pool_warnings.hpp"
#include "ipam/rules/addresses/reuse.hpp"
#include "ipam/rules/addresses/selection.hpp"
#include "ipam/rules/addresses/vacating.hpp"
#include "ipam/rules/catalog/inherited_labels.hpp"
#include "ipam/rules/catalog/vlan_naming.hpp"
#include "ipam/rules/decision.hpp"
#include "ipam/rules/networks/holdings.hpp"
#include "ipam/rules/networks/nesting.hpp"
#include "ipam/rules/networks/tenants.hpp"
#include "ipam/rules/records/change_times.hpp"

namespace ipam {

namespace {

// The command's fields.
Network network_of(const CreateNetwork& command, VrfId vrf) {
  Network network;
  network.prefix = command.prefix;
  network.description = command.description;
  network.tags = command.tags;
  network.quarantine_seconds = command.quarantine_seconds;
  network.vrf = vrf;
  network.extras = command.extras;
  return network;
}

// Returns a string such as "Created network 10.0.0.0/24 in VRF blue".
std::string network_sentence(std::string_view verb, const AddressPlan& plan,
                             const Network& network) {
  constexpr std::size_t usual_bytes_max = 47;
  std::string text;
  text.reserve(usual_bytes_max);
  text += verb;
  text += " network ";
  append(text, network.prefix);
  if (network.vrf != vrf_default) text += in_vrf(plan.vrf(network.vrf)->vrf);
  return text;
}

// Why it cannot be the network's gateway.
Checked check_gateway(const Prefix& prefix, const std::optional<Address>& gateway) {
  if (!gateway || (gateway->family == prefix.base.family && prefix.contains(*gateway))) return {};
  return std::unexpected(
      Error{ErrorCode::invalid_argument,
            fmt::format("the gateway {} is not in {}", to_string(*gateway), to_string(prefix))});
}

// The fields that have another value, for the audit log.
std::string changed_fields(const Network& before, const Network& after) {
  ChangedFields fields;
  const NetworkExtras old = before.extras.value_or_default();
  const NetworkExtras now = after.extras.value_or_default();
  fields.add(before.description != after.description, "description");
  fields.add(before.tags != after.tags, "tags");
  fields.add(old.status != now.status, "status");
  fields.add(old.strategy != now.strategy, "strategy");
  fields.add(old.gateway != now.gateway, "gateway");
  fields.add(before.quarantine_seconds != after.quarantine_seconds, "quarantine_seconds");
  fields.add(old.threshold_percent != now.threshold_percent, "threshold_percent");
  fields.add(old.metadata != now.metadata, "metadata");
  fields.add(old.is_pool != now.is_pool, "pool");
  fields.add(old.comments != now.comments, "comments");
  return fields.names();
}

}  // namespace

std::string name_of(const Network& network) {
  return fmt::format("{} ({})", to_string(network.id), to_string(network.prefix));
}

std::string in_vrf(const Vrf& vrf) {
  return vrf.id == vrf_default ? std::string() : " in VRF " + vrf.name;
}

std::string name_in_alert(const Decision& decision, const Network& network) {
  const Vrf& vrf = decision.plan.vrf(network.vrf)->vrf;
  return to_string(network.prefix) + (decision.rules.alerts_name_their_vrf ? in_vrf(vrf) : "");
}

Error network_exists(const Network& existing) {
  return {ErrorCode::network_exists, fmt::format("network {} already exists as {}",
                                                 to_string(existing.prefix),
                                                 to_string(existing.id))};
}

Error not_longer(const Prefix& whole) {
  const int width = bits_of(whole.base.family);
  return {ErrorCode::invalid_argument,
          whole.length == width ? to_string(whole) + " has no room for other networks"
                                : fmt::format("prefix_length must be from {} to {} in {}",
                                              whole.length + 1, width, to_string(whole))};
}

// The lowest thing that the network has in the prefix.
Checked check_empty(const AddressPlan& plan, const NetworkState& parent, const Prefix& prefix) {
  const U128 last = prefix.last().value;
  if (const PackedAllocation held = parent.first_allocation_in(prefix.base.value, last))
    return std::unexpected(
        Error{ErrorCode::child_holds_allocations,
              fmt::format("{} of network {} holds {}, which {} would cover", to_string(held.id()),
                          to_string(parent.network.prefix), held_range(held), to_string(prefix))});
  const Quarantine* const waits =
      plan.first_quarantine_in(parent.network.id, prefix.base.value, last);
  if (waits != nullptr)
    return std::unexpected(
        in_quarantine(*waits, fmt::format("{} would cover it", to_string(prefix))));
  const Reservation* const reserved = parent.first_reservation_in(prefix.base.value, last);
  if (reserved == nullptr) return {};
  return std::unexpected(
      in_reservation(*reserved, fmt::format("{} would cover it", to_string(prefix))));
}

Checked check_parent(Decision& decision, const NetworkState* parent, const Prefix& prefix) {
  if (parent == nullptr) return {};
  if (!decision.rules.networks_take_over_hosts) return check_empty(decision.plan, *parent, prefix);
  TRY_VOID(check_cut(*parent, prefix));
  return count_moves_of(decision, *parent, prefix);
}

const Network& Decision::create(Network&& network) {
  network.id = NetworkId(counters.next_network++);
  network.created_at = counters.now;
  network.updated_at = counters.now;
  network.revision = revision;
  const Network& added = plan.add_network(std::move(network));
  changes.emplace_back(std::in_place_type<NetworkPut>, added);
  note_place(*this, added);
  audit("network_created", to_string(added.id), network_sentence("Created", plan, added));
  return added;
}

void Decision::remove(const Network& network) {
  const NetworkId id = network.id;
  std::string details = network_sentence("Deleted", plan, network);
  changes.push_back(NetworkDeleted{id, network.vrf});
  note_place(*this, network);
  note_tenancy(*this, network);
  plan.remove_network(id);
  audit("network_deleted", to_string(id), std::move(details));
}

Error network_not_active(const Network& network, std::string_view advice) {
  return {ErrorCode::network_not_active,
          fmt::format("{} is {}: {}", to_string(network.prefix), to_string(network.status()),
                      advice)};
}

Checked patch_metadata(Metadata& metadata, const MetadataPatch& patch) {
  metadata = patched(std::move(metadata), patch);
  if (metadata.size() <= metadata_entries_max) return {};
  return std::unexpected(Error{ErrorCode::invalid_argument,
                               fmt::format("metadata would have {} entries, {} are the most",
                                           metadata.size(), metadata_entries_max)});
}

namespace {

void report_crossing(Decision& decision, const Network& network, bool is_reached, U128 count,
                     U128 total, std::string_view counted) {
  const std::uint32_t percent = network.extras ? network.extras->threshold_percent : 0;
  // A network whose threshold was removed has not fallen below it.
  if (percent == 0) return;
  decision.changes.push_back(ThresholdCrossed{network.id, percent, is_reached});
  decision.audit(is_reached ? "threshold_reached" : "threshold_cleared", to_string(network.id),
                 fmt::format("{} {} its threshold of {}%: {} of {} addresses are {}",
                             name_in_alert(decision, network),
                             is_reached ? "has reached" : "is below", percent, to_string(count),
                             to_string(total), counted));
}

}  // namespace

void Decision::note_threshold(const NetworkState& state, bool was_reached) {
  if (rules.thresholds_count_unavailable || state.is_threshold_reached() == was_reached) return;
  report_crossing(*this, state.network, !was_reached, state.allocated, state.usable.count,
                  "allocated");
}

void Decision::finish_operation() {
  if (!notes.ranges.empty()) keep_gateways(*this);
  if (!notes.pooled.empty() || !notes.given_up.empty()) vacate_noted(*this);
  for (const auto& [id, was_reached] : plan.take_threshold_notes()) {
    const NetworkState* const state = plan.network(id);
    if (state == nullptr || !rules.thresholds_count_unavailable) continue;
    const NetworkStats stats = plan.threshold_stats(*state);
    if (stats.threshold_reached == was_reached) continue;
    report_crossing(*this, state->network, !was_reached, stats.used(), stats.total,
                    stats.used() == stats.allocated ? "allocated" : "allocated or reserved");
  }
  name_vlans(*this);
  implied.update();
}

std::string held_range(const Address& first, const Address& last) {
  return first == last ? to_string(first) : to_string(first) + "-" + to_string(last);
}

std::string held_range(PackedAllocation allocation) {
  return held_range(allocation.first(), allocation.last());
}

Error network_not_found(NetworkId id) {
  return {ErrorCode::network_not_found, "network not found: " + to_string(id)};
}

namespace {

// Deletes the network, whose parent gets what it holds.
Outcome hand_over(Decision& decision, const NetworkState& state, const NetworkState& parent) {
  if (auto checked = count_moves(decision, state, 0); !checked) return checked.error();
  if (auto checked = check_reservations_fit(parent, state.reservation_count()); !checked)
    return checked.error();
  const Network gone = state.network;
  const bool has_subnets = state.children_count > 0;
  const bool was_reached = parent.is_threshold_reached();
  Holdings holdings;
  take_out(decision.plan, state, holdings);
  decision.remove(gone);
  // A reservation would keep the block of an unused subnet from being allocated again.
  const auto gateway = gone.gateway();
  if (has_subnets || !holdings.allocations.empty() || !holdings.reservations.empty())
    note_former_gateway(decision, gone);
  else if (gateway && !is_gateway_around(decision.plan, gone.vrf, gone.prefix, *gateway))
    decision.warn(fmt::format("The gateway {} becomes free, because its network has no hosts.",
                              to_string(*gateway)));
  const std::uint32_t period = quarantine_period_for(decision, holdings, parent.network, false);
  if (period != parent.network.quarantine_seconds)
    decision.decide(UpdateNetwork{.id = parent.network.id, .quarantine_seconds = period});
  take_in(decision, std::move(holdings), parent.network);
  decision.note_threshold(parent, was_reached);
  return std::monostate();
}

// Deletes the reservations of a network that is about to be deleted, and names those that the
// caller may not expect to lose: the ones that it took from another network, or all of them if the
// caller wanted to keep its contents.
void drop_reservations(Decision& decision, const NetworkState& state, bool was_to_keep) {
  constexpr std::size_t ranges_named_max = 10;  // The last range also spans all further ones.
  const Network& network = state.network;
  std::vector<std::string> names;
  Address first;
  while (const Reservation* const one = any_reservation(state)) {
    const bool is_noted = note_foreign_gateway(decision, *one, network);
    // A reservation does not record whether a change was an edit or a move between networks.
    const bool may_be_foreign = one->created_at < network.created_at || one->updated_at != 0;
    if (was_to_keep || (!is_noted && may_be_foreign)) {
      if (names.size() < ranges_named_max) {
        first = one->first;
        names.emplace_back();
      }
      names.back() = held_range(first, one->last);
    }
    decision.delete_reservation(one->id, PoolExit::with_network);
  }
  if (!names.empty())
    decision.warn(fmt::format("The reservations at {} end with {}.", fmt::join(names, ", "),
                              to_string(network.prefix)));
}

// The hosts in the subnets of a deleted network may have been configured with its gateway.
void warn_of_gateway_of_subnets(Decision& decision, const Network& gone) {
  const auto gateway = gone.gateway();
  if (!gateway) return;
  const Prefix single{*gateway, bits_of(gateway->family)};
  if (!is_gateway_around(decision.plan, gone.vrf, single, *gateway))
    decision.warn(fmt::format("{} is no longer a gateway, but the subnets of {} stay. If their "
                              "hosts use that router, make sure that its address is reserved.",
                              to_string(*gateway), to_string(gone.prefix)));
}

}  // namespace

Outcome Decision::decide(const CreateNetwork& command) {
  const Prefix& prefix = command.prefix;
  const VrfState* const vrf = plan.vrf(command.vrf);
  if (vrf == nullptr) return vrf_not_found(command.vrf);
  if (command.extras)
    if (auto checked = check_gateway(prefix, command.extras->gateway); !checked)
      return checked.error();
  if (const NetworkState* existing = plan.network(vrf->vrf.id, prefix))
    return network_exists(existing->network);
  const NetworkState* const parent = plan.parent_of(vrf->vrf.id, prefix);
  Network network = network_of(command, vrf->vrf.id);
  const bool states_period = command.quarantine_seconds > 0 || command.states_quarantine;
  const bool inherits = parent != nullptr && rules.nesting_is_decided;
  if (inherits && !states_period && !is_importing)
    network.quarantine_seconds = parent->network.quarantine_seconds;
  const bool inherits_labels =
      inherits && command.nesting != Nesting::recorded && parent->network.extras;
  if (inherits_labels || command.vlan) {
    NetworkExtras extras = network.extras.value_or_default();
    if (inherits_labels) inherit_labels_of_hosts(*parent, prefix, extras.metadata);
    if (auto checked = link_to_vlan(*this, network.vrf, command.vlan, extras.metadata); !checked)
      return checked.error();
    if (inherits_labels) drop_declined_labels(parent->network, extras.metadata);
    network.extras.set(std::move(extras));
  }
  if (auto checked = check_parent(*this, parent, prefix); !checked) return checked.error();
  if (auto checked = check_nesting(*this, network, nullptr, command.nesting); !checked)
    return checked.error();
  Holdings holdings = take_from_parent(*this, parent, prefix);
  network.quarantine_seconds = quarantine_period_for(*this, holdings, network, states_period);
  const Network& added = create(std::move(network));
  const std::uint64_t moved = take_in(*this, std::move(holdings), added);
  note_threshold(*plan.network(added.id), false);
  if (is_importing) return std::monostate();  // An import only counts the rows that succeed.
  return NetworkView{added, plan.context(added), moved};
}

namespace {

// As the command leaves it, but for its place.
std::expected<Network, Error> updated(const Decision& decision, Network network,
                                      const UpdateNetwork& command) {
  if (command.prefix) network.prefix = *command.prefix;
  if (command.description) network.description = *command.description;
  if (command.tags) network.tags = *command.tags;
  if (command.quarantine_seconds) network.quarantine_seconds = *command.quarantine_seconds;
  NetworkExtras extras = network.extras.value_or_default();
  if (command.status) extras.status = *command.status;
  if (command.strategy) extras.strategy = *command.strategy;
  if (command.gateway) extras.gateway = *command.gateway;
  if (command.gateway_position)
    extras.gateway = gateway_at(*command.gateway_position, network.prefix);
  TRY_VOID(check_gateway(network.prefix, extras.gateway));
  if (command.threshold_percent) extras.threshold_percent = *command.threshold_percent;
  if (command.metadata) TRY_VOID(patch_metadata(extras.metadata, *command.metadata));
  TRY_VOID(link_to_vlan(decision, network.vrf, command.vlan, extras.metadata));
  if (command.is_pool) extras.is_pool = *command.is_pool;
  if (command.comments) extras.comments = *command.comments;
  network.extras.set(std::move(extras));
  return network;
}

}  // namespace

Outcome Decision::decide(const UpdateNetwork& command) {
  const NetworkState* state = plan.network(command.id);
  if (state == nullptr) return network_not_found(command.id);
  auto result = updated(*this, state->network, command);
  if (!result) return result.error();
  Network network = *std::move(result);
  if (command.vrf) {
    const VrfState* const vrf = plan.vrf(*command.vrf);
    if (vrf == nullptr) return vrf_not_found(*command.vrf);
    network.vrf = vrf->vrf.id;
  }
  if (network == state->network) return NetworkView{network, plan.context(network)};
  const Prefix before = state->network.prefix;
  const bool is_resized = network.prefix != before;
  if (is_resized)
    if (auto checked = check_resize(*this, *state, network.prefix); !checked)
      return checked.error();
  if (is_resized && network.prefix.contains(before))
    if (auto checked = check_nesting(*this, network, state, command.nesting); !checked)
      return checked.error();
  const VrfId vrf_before = state->network.vrf;
  const bool is_moved = network.vrf != vrf_before;
  if (is_moved)
    if (auto checked = check_vrf_change(*this, *state, network.vrf); !checked)
      return checked.error();
  const bool renames_vlan = corrects_vlan_name(*this, state->network, network);
  if (renames_vlan) {
    const VlanPlace place = vlan_place_of(metadata_of(network)).value();
    if (auto checked = count_rewrites(networks_of(plan, place).size(), to_string(place)); !checked)
      return checked.error();
  }
  if (network.gateway() != state->network.gateway())
    warn_of_leftover_gateway(*this, state->network);
  give_up_gateway(*this, state->network, network);
  note_tenancy(*this, state->network);
  note_change(network, state->network, counters.now, version);
  network.revision = revision;
  if (is_resized || is_moved || network.gateway() != state->network.gateway() ||
      network.is_pool() != state->network.is_pool()) {
    note_place(*this, state->network);
    note_place(*this, network);
  }
  const bool was_reached = state->is_threshold_reached();
  Holdings holdings;
  if (is_resized) {
    if (network.prefix.contains(before))
      holdings =
          take_from_parent(*this, plan.parent_of(network.vrf, network.prefix), network.prefix);
    network.quarantine_seconds =
        quarantine_period_for(*this, holdings, network, command.quarantine_seconds.has_value());
    plan.resize_network(command.id, network.prefix);
  }
  const std::string fields = changed_fields(state->network, network);
  if (is_moved) {
    note_foreign_gateways(*this, state->network);
    copy_departures(*this, state->network, network.vrf);
    carry_vacated(*this, network.prefix, vrf_before, network.vrf);
    std::vector<Observation> seen = take_observations(*this, state->network);
    plan.vrf(vrf_before)->tree.for_each_within(
        network.prefix, [this](const NetworkState& one) { note_tenancy(*this, one.network); });
    plan.move_network(command.id, network.vrf);
    warn_of_hosts_in_pools(*this, network);
    put_observations(*this, network.vrf, std::move(seen));
  }
  const Network& changed = plan.replace_network(std::move(network));
  changes.push_back(NetworkPut{changed, is_moved ? vrf_before : VrfId()});
  const std::string where = in_vrf(plan.vrf(changed.vrf)->vrf);
  if (is_moved) tell_vrf_change(*this, changed, vrf_before);
  if (is_resized)
    audit("network_resized", to_string(changed.id),
          fmt::format("Resized network {} to {}{}", to_string(before), to_string(changed.prefix),
                      where));
  if (!fields.empty())
    audit("network_updated", to_string(changed.id),
          fmt::format("Updated network {}{}: {}", to_string(changed.prefix), where, fields));
  const std::uint64_t moved = take_in(*this, std::move(holdings), changed);
  note_threshold(*state, was_reached);
  if (renames_vlan) correct_vlan_name(*this, changed);
  return NetworkView{changed, plan.context(changed), moved};
}

namespace {

const AddressSet& room_for_subnets(Decision& decision, const NetworkState& parent) {
  return decision.rules.choices_avoid_live_hosts ? choosable(decision, parent) : parent.free;
}

std::expected<const NetworkState*, Error> parent_for(Decision& decision,
                                                     const CarveNetworks& command) {
  if (!command.where) {
    if (const NetworkState* const parent = decision.plan.network(command.parent)) return parent;
    return std::unexpected(network_not_found(command.parent));
  }
  const auto has_room = [&](const NetworkState& state) {
    const Prefix& whole = state.network.prefix;
    return hands_out_blocks(state.network.status()) && command.prefix_length > whole.length &&
           command.prefix_length <= bits_of(whole.base.family) &&
           free_blocks(decision.plan, state, room_for_subnets(decision, state),
                       command.prefix_length, command.count).size() == command.count;
  };
  return select_parent(decision, command, has_room);
}

}  // namespace

std::expected<Metadata, Error> subnet_metadata(const Decision& decision, const Network& parent,
                                               const CarveNetworks& command) {
  Metadata metadata = command.metadata;
  if (!decision.rules.subnets_inherit_site_and_tenant) return metadata;
  inherit_site_and_tenant(metadata_of(parent), metadata);
  TRY_VOID(link_to_vlan(decision, parent.vrf, command.vlan, metadata));
  TRY_VOID(patch_metadata(metadata, {}));
  return metadata;
}

std::expected<ChosenBlocks, Error> choose_blocks(Decision& decision, const CarveNetworks& command) {
  const auto chosen = parent_for(decision, command);
  if (!chosen) return std::unexpected(chosen.error());
  AddressPlan& plan = decision.plan;
  const NetworkState* const parent = *chosen;
  const Prefix& whole = parent->network.prefix;
  if (!hands_out_blocks(parent->network.status()))
    return std::unexpected(network_not_active(
        parent->network,
        "it hands out no blocks by itself; a network in it can be added by its CIDR"));
  const int width = bits_of(whole.base.family);
  if (command.prefix_length <= whole.length || command.prefix_length > width)
    return std::unexpected(not_longer(whole));
  const bool is_best = command.strategy == CarveStrategy::best;
  const AddressSet& room = room_for_subnets(decision, *parent);
  if (is_best) plan.note_steps(room.run_count());
  auto blocks = is_best
                    ? best_free_blocks(plan, *parent, room, command.prefix_length, command.count)
                    : free_blocks(plan, *parent, room, command.prefix_length, command.count);
  if (blocks.size() >= command.count) return ChosenBlocks{&parent->network, std::move(blocks)};
  const U128 vacated = parent->free.free_count() - plan.unvacated(*parent).free_count();
  Error full{ErrorCode::network_full,
            fmt::format("no free /{} in {}: {} wanted, {} left{}", command.prefix_length,
                        to_string(whole), command.count, blocks.size(),
                        room.free_count() + vacated >= parent->free.free_count()
                            ? ""
                            : "; a block with a recently seen host is not free, but can be added "
                              "by its CIDR")};
  full = with_waiting(decision, std::move(full), parent);
  full.detail += alert_advice(decision, *parent);
  return std::unexpected(std::move(full));
}

Outcome Decision::decide(const CarveNetworks& command) {
  if (command.reuses)
    if (auto found = reuse_subnets(*this, command)) return *std::move(found);
  const auto chosen = choose_blocks(*this, command);
  if (!chosen) return chosen.error();
  const Network& parent = *chosen->parent;
  auto metadata = subnet_metadata(*this, parent, command);
  if (!metadata) return metadata.error();
  NetworkExtras extras;
  extras.metadata = *std::move(metadata);
  std::vector<NetworkView> made;
  for (const Prefix& block : chosen->blocks) {
    if (command.gateway) extras.gateway = gateway_at(*command.gateway, block);
    Network subnet = network_of({block, command.description, command.tags}, parent.vrf);
    subnet.extras.set(extras);
    if (rules.subnets_inherit_quarantine) subnet.quarantine_seconds = parent.quarantine_seconds;
    // The blocks are empty and alike, so the first one stands for all.
    if (made.empty())
      if (auto checked = check_nesting(*this, subnet, nullptr, command.nesting); !checked)
        return checked.error();
    const Network& added = create(std::move(subnet));
    made.push_back({added, plan.context(added)});
  }
  return made;
}

Outcome Decision::decide(const DeleteNetwork& command) {
  const NetworkState* state = plan.network(command.id);
  if (state == nullptr) return network_not_found(command.id);
  const Prefix prefix = state->network.prefix;
  const NetworkState* const parent = plan.parent_of(state->network.vrf, prefix);
  if (command.to_parent && parent != nullptr) return hand_over(*this, *state, *parent);
  if (!state->allocations.empty())
    return Error{ErrorCode::network_has_allocations,
                 fmt::format("cannot delete network with active allocations: {} has {}{}",
                             rules.refused_deletion_names_cidr ? to_string(prefix)
                                                                    : to_string(command.id),
                             state->allocations.size(),
                             command.to_parent ? ", and lies in no network that could take them"
                                               : "")};
  // The addresses return to the parent, where their quarantines go on.
  const bool keeps_quarantines = parent != nullptr && rules.quarantines_outlive_networks;
  while (!keeps_quarantines && state->quarantined > 0) {
    const U128 first =
        plan.first_quarantine_in(command.id, prefix.base.value, prefix.last().value)->first.value;
    warn_of_lost_quarantine(*this, plan.remove_quarantine(command.id, first));
  }
  drop_reservations(*this, *state, command.to_parent);
  if (command.to_parent) note_former_gateway(*this, state->network);
  Holdings left;
  take_out(plan, *state, left);
  const Network gone = state->network;
  const bool has_subnets = state->children_count > 0;
  remove(gone);
  if (has_subnets && !command.to_parent) warn_of_gateway_of_subnets(*this, gone);
  if (keeps_quarantines)
    take_in(*this, {{}, std::move(left.quarantines), {}, {}}, parent->network);
  else
    for (const Quarantine& of_pool : left.quarantines) warn_of_lost_quarantine(*this, of_pool);
  return std::monostate();
}

}  // namespace ipam
