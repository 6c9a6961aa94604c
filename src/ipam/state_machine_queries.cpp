// The queries of StateMachine, which change nothing.
#include <algorithm>

#include "base/assert.hpp"
#include "ipam/index/free_blocks.hpp"
#include "ipam/index/occupancy.hpp"
#include "ipam/model/addresses/sighting_rules.hpp"
#include "ipam/rules/addresses/computed_moves.hpp"
#include "ipam/rules/addresses/taking.hpp"
#include "ipam/rules/addresses/twins.hpp"
#include "ipam/rules/decision.hpp"
#include "ipam/model/addresses/sighting_rules.hpp"
#include "ipam/state_machine_implementation.hpp"

namespace ipam {
namespace {

template <class Tree, class Key>
void visit_from(const Tree& tree, const Key& from,
                const std::function<bool(const Allocation&)>& visit) {
  Allocation allocation;
  for (auto it = tree.lower_bound(from); it != tree.end(); ++it) {
    (*it).unpack(allocation);
    if (!visit(allocation)) return;
  }
}

}  // namespace

std::optional<PlanObject> StateMachine::find(const ObjectId& id) const {
  return implementation_->plan.find(id);
}

const Network* StateMachine::network(NetworkId id) const {
  const NetworkState* state = implementation_->plan.network(id);
  return state != nullptr ? &state->network : nullptr;
}

const Vrf* StateMachine::vrf(const VrfReference& vrf) const {
  const VrfState* state = implementation_->plan.vrf(vrf);
  return state != nullptr ? &state->vrf : nullptr;
}

std::size_t StateMachine::allocation_count_in(VrfId vrf) const {
  const VrfState* state = implementation_->plan.vrf(vrf);
  return state != nullptr ? state->allocation_count : 0;
}

std::size_t StateMachine::allocation_count_in(NetworkId id) const {
  const NetworkState* state = implementation_->plan.network(id);
  return state != nullptr ? state->allocations.size() : 0;
}

std::size_t StateMachine::network_count_in(VrfId vrf) const {
  const VrfState* state = implementation_->plan.vrf(vrf);
  return state != nullptr ? state->tree.size() : 0;
}

void StateMachine::for_each_vrf(const std::function<void(const Vrf&)>& visit) const {
  for (const auto& [id, state] : implementation_->plan.vrfs()) visit(state.vrf);
}

NetworkContext StateMachine::context(const Network& network) const {
  return implementation_->plan.context(network);
}

const Network* StateMachine::network(const Prefix& prefix, VrfId vrf) const {
  const NetworkState* state = implementation_->plan.network(vrf, prefix);
  return state != nullptr ? &state->network : nullptr;
}

bool StateMachine::has_kept_context(const Network& network) const {
  const AddressPlan& plan = implementation_->plan;
  return plan.network(network.id)->placed_at <= network.revision &&
         plan.vrf(network.vrf)->vrf.revision <= network.revision;
}

std::optional<Allocation> StateMachine::allocation(AllocationId id) const {
  const PackedAllocation found = implementation_->plan.allocation(id);
  return found ? std::optional(found.unpacked()) : std::nullopt;
}

bool StateMachine::allocation_existed(AllocationId id) const {
  return id.value() != 0 && id.value() < counters().next_allocation;
}

NetworkStats StateMachine::stats(NetworkId id) const {
  const NetworkState* state = implementation_->plan.network(id);
  ASSERT(state != nullptr);
  return implementation_->plan.stats(*state);
}

NetworkStats StateMachine::stats_within(NetworkId id) const {
  const NetworkState* state = implementation_->plan.network(id);
  ASSERT(state != nullptr);
  return implementation_->plan.stats_within(*state);
}

std::size_t StateMachine::network_count() const { return implementation_->plan.networks().size(); }

std::size_t StateMachine::allocation_count() const {
  return implementation_->plan.allocations().size();
}

void StateMachine::for_each_network(const std::function<void(const Network&)>& visit) const {
  for (const auto& [id, state] : implementation_->plan.networks()) visit(state.network);
}

std::size_t StateMachine::network_count_within(VrfId vrf, const Prefix& prefix) const {
  const VrfState* in = implementation_->plan.vrf(vrf);
  return in != nullptr ? in->tree.count_within(prefix) : 0;
}

void StateMachine::visit_networks_from(VrfId vrf, const Prefix& from,
                                       const std::function<bool(const Network&)>& visit) const {
  const VrfState* in = implementation_->plan.vrf(vrf);
  if (in == nullptr) return;
  in->tree.visit_from(from, [&](const NetworkState& state) { return visit(state.network); });
}

void StateMachine::visit_children_of(NetworkId id, const Address& from,
                                     const std::function<bool(const Network&)>& visit) const {
  const NetworkState* parent = implementation_->plan.network(id);
  if (parent == nullptr) return;
  implementation_->plan.vrf(parent->network.vrf)
      ->tree.visit_children_of(parent->network.prefix, from,
                               [&](const NetworkState& state) { return visit(state.network); });
}

void StateMachine::visit_networks_without_parent(
    VrfId vrf, const Address& from, const std::function<bool(const Network&)>& visit) const {
  const VrfState* in = implementation_->plan.vrf(vrf);
  if (in == nullptr) return;
  bool goes_on = true;
  const auto visit_one = [&](const NetworkState& state) { return goes_on = visit(state.network); };
  in->tree.visit_outermost(from, visit_one);
  if (goes_on && from.family == Family::ipv4)
    in->tree.visit_outermost({Family::ipv6, 0}, visit_one);
}

std::vector<PartUse> StateMachine::uses_of_parts(NetworkId id, U128 first, U128 last,
                                                 U128 size) const {
  const AddressPlan& plan = implementation_->plan;
  return ipam::uses_of_parts(plan, *plan.network(id), first, last, size);
}

std::string StateMachine::states_of_addresses(NetworkId id, U128 first, U128 last) const {
  const AddressPlan& plan = implementation_->plan;
  return ipam::states_of_addresses(plan, *plan.network(id), first, last);
}

std::optional<Allocation> StateMachine::allocation_of_host(AllocationId first) const {
  const PackedAllocation found = implementation_->plan.allocation_of_host(first);
  return found ? std::optional(found.unpacked()) : std::nullopt;
}

const NatIndex& StateMachine::nat() const { return implementation_->plan.nat(); }

TwinSearch StateMachine::twins() const { return TwinSearch(implementation_->plan); }

Checked StateMachine::check_computed_moves(const Transaction& transaction) const {
  return ipam::check_computed_moves(implementation_->plan, transaction);
}

std::vector<Address> StateMachine::free_addresses(NetworkId id, std::size_t limit) const {
  const NetworkState* state = implementation_->plan.network(id);
  ASSERT(state != nullptr);
  const Address& base = state->network.prefix.base;
  std::vector<Address> found;
  const AddressSet& free = implementation_->plan.unnamed(*state);
  while (found.size() < limit && found.size() < free.free_count())
    found.push_back({base.family, free.kth_free(base.value, found.size())});
  return found;
}

std::vector<Address> StateMachine::free_addresses(ReservationId id, U128 from,
                                                  std::size_t limit) const {
  return free_addresses_in(implementation_->plan, *reservation(id), from, limit);
}

std::vector<Prefix> StateMachine::free_blocks(NetworkId id, std::optional<int> length,
                                              std::size_t limit) const {
  const AddressPlan& plan = implementation_->plan;
  const NetworkState* network = plan.network(id);
  ASSERT(network != nullptr);
  return length ? ipam::free_blocks(plan, *network, plan.allocatable(*network), *length, limit)
                : largest_free_blocks(plan, *network, plan.allocatable(*network), limit);
}

std::optional<Prefix> StateMachine::largest_free_block(NetworkId id, U128 first, U128 last) const {
  const AddressPlan& plan = implementation_->plan;
  const NetworkState& network = *plan.network(id);
  return ipam::largest_free_block(plan, network, plan.allocatable(network), first, last);
}

bool StateMachine::is_all_free(NetworkId id, U128 first, U128 last) const {
  const AddressPlan& plan = implementation_->plan;
  const NetworkState& network = *plan.network(id);
  const auto run = plan.allocatable(network).longest_run(first, last);
  return run && run->first <= std::max(first, network.usable.first.value) &&
         run->last >= std::min(last, network.usable.last.value) &&
         !network.first_allocation_in(first, last);
}

void StateMachine::for_each_network_containing(
    VrfId vrf, const Prefix& prefix, const std::function<void(const Network&)>& visit) const {
  const VrfState* in = implementation_->plan.vrf(vrf);
  if (in == nullptr) return;
  in->tree.for_each_containing(prefix, [&](const NetworkState& state) { visit(state.network); });
}

void StateMachine::for_each_allocation(const std::function<void(const Allocation&)>& visit) const {
  Allocation allocation;
  for (const PackedAllocation one : implementation_->plan.allocations()) {
    one.unpack(allocation);
    visit(allocation);
  }
}

// Only the most specific network of each VRF is checked, because only that network can allocate the
// address (address_plan.hpp).
std::vector<Allocation> StateMachine::allocations_holding(const Address& address) const {
  std::vector<Allocation> holding;
  for (const auto& [id, vrf] : implementation_->plan.vrfs()) {
    const NetworkState* state = vrf.tree.longest_match(address);
    if (state == nullptr) continue;
    const PackedAllocation held = state->first_allocation_in(address.value, address.value);
    if (held) holding.push_back(held.unpacked());
  }
  return holding;
}

std::optional<Allocation> StateMachine::allocation_of(const Address& address, VrfId vrf) const {
  const NetworkState* state = implementation_->plan.network_of(vrf, address);
  if (state == nullptr) return std::nullopt;
  const PackedAllocation held = state->first_allocation_in(address.value, address.value);
  return held ? std::optional(held.unpacked()) : std::nullopt;
}

const Network* StateMachine::network_of(const Address& address, VrfId vrf) const {
  const NetworkState* state = implementation_->plan.network_of(vrf, address);
  return state != nullptr ? &state->network : nullptr;
}

const Quarantine* StateMachine::quarantine_of(const Address& address, VrfId vrf) const {
  const NetworkState* state = implementation_->plan.network_of(vrf, address);
  if (state == nullptr) return nullptr;
  return implementation_->plan.first_quarantine_in(state->network.id, address.value, address.value);
}

const Reservation* StateMachine::reservation(ReservationId id) const {
  return implementation_->plan.reservation(id);
}

const Reservation* StateMachine::reservation_of(const Address& address, VrfId vrf) const {
  const NetworkState* state = implementation_->plan.network_of(vrf, address);
  return state != nullptr ? state->first_reservation_in(address.value, address.value) : nullptr;
}

void StateMachine::visit_reservations_in(
    NetworkId id, U128 from, const std::function<bool(const Reservation&)>& visit) const {
  const NetworkState* state = implementation_->plan.network(id);
  if (state == nullptr || !state->withheld) return;
  const auto& reservations = state->withheld->reservations;
  for (auto it = reservations.lower_bound(from); it != reservations.end(); ++it)
    if (!visit(*it->second)) return;
}

void StateMachine::visit_reservations(ReservationId from,
                                      const std::function<bool(const Reservation&)>& visit) const {
  const auto& reservations = implementation_->plan.reservations();
  for (auto it = reservations.lower_bound(from); it != reservations.end(); ++it)
    if (!visit(it->second)) return;
}

const Quarantine* StateMachine::first_quarantine_over(VrfId vrf, const AddressRange& range) const {
  const AddressPlan& plan = implementation_->plan;
  return plan.vrf(vrf) != nullptr ? plan.first_quarantine_over(vrf, range) : nullptr;
}

std::size_t StateMachine::quarantine_count() const {
  return implementation_->plan.quarantines().size();
}

std::size_t StateMachine::reservation_count() const {
  return implementation_->plan.reservations().size();
}

bool StateMachine::is_free(const Address& address, VrfId vrf) const {
  const NetworkState* state = implementation_->plan.network_of(vrf, address);
  ASSERT(state != nullptr);
  return state->free.is_free(address.value, address.value);
}

void StateMachine::visit_networks(NetworkId from,
                                  const std::function<bool(const Network&)>& visit) const {
  const auto& networks = implementation_->plan.networks();
  for (auto it = networks.lower_bound(from); it != networks.end(); ++it)
    if (!visit(it->second.network)) return;
}

void StateMachine::visit_vrfs(VrfId from, const std::function<bool(const Vrf&)>& visit) const {
  const auto& vrfs = implementation_->plan.vrfs();
  for (auto it = vrfs.lower_bound(from); it != vrfs.end(); ++it)
    if (!visit(it->second.vrf)) return;
}

void StateMachine::visit_allocations_in(NetworkId id, U128 from,
                                        const std::function<bool(const Allocation&)>& visit) const {
  const NetworkState* state = implementation_->plan.network(id);
  if (state != nullptr) visit_from(state->allocations, from, visit);
}

void StateMachine::visit_networks_within(VrfId vrf, const Prefix& prefix,
                                         const std::function<bool(const Network&)>& visit) const {
  const VrfState* in = implementation_->plan.vrf(vrf);
  if (in == nullptr) return;
  in->tree.visit_within(prefix, [&](const NetworkState& state) { return visit(state.network); });
}

UsageIndex& StateMachine::usage() const { return implementation_->plan.usage(); }

TextIndex& StateMachine::text_index() const { return implementation_->plan.text_index(); }
FindingIndex& StateMachine::finding_index() const { return implementation_->plan.finding_index(); }

void StateMachine::visit_allocations(AllocationId from,
                                     const std::function<bool(const Allocation&)>& visit) const {
  visit_from(implementation_->plan.allocations(), from, visit);
}

void StateMachine::visit_allocations_in(NetworkId id, const Address& from,
                                        const std::function<bool(const Allocation&)>& visit) const {
  const NetworkState* state = implementation_->plan.network(id);
  if (state == nullptr || from.family != state->network.prefix.base.family) return;
  visit_from(state->allocations, from.value, visit);
}

std::optional<Observation> StateMachine::observation(const Address& address, VrfId vrf) const {
  const PackedObservation found = implementation_->plan.observations().find(vrf, address);
  return found ? std::optional(found.unpacked(vrf)) : std::nullopt;
}

void StateMachine::visit_observations(VrfId vrf, const Address& from,
                                      const std::function<bool(const Observation&)>& visit) const {
  implementation_->plan.observations().visit(
      vrf, from, ~U128{0}, [&](PackedObservation one) { return visit(one.unpacked(vrf)); });
}

std::uint64_t StateMachine::observed_count(NetworkId id) const {
  const AddressPlan& plan = implementation_->plan;
  const NetworkState& state = *plan.network(id);
  const U128 unvacated = plan.unvacated(state).free_count();
  return static_cast<std::uint64_t>(unvacated - plan.allocatable(state).free_count());
}

void StateMachine::visit_vacated(VrfId vrf, const AddressRange& within,
                                 const std::function<bool(const VacatedRange&)>& visit) const {
  const AddressPlan& plan = implementation_->plan;
  plan.vacated().visit(vrf, within.first, within.last.value, plan.today(), visit);
}

std::size_t StateMachine::vacated_count() const { return implementation_->plan.vacated().size(); }

const VacatedRange* StateMachine::vacated_range_of(const Address& address, VrfId vrf) const {
  const AddressPlan& plan = implementation_->plan;
  const VacatedRange* const range = plan.vacated().first_in(vrf, address, address.value);
  return range != nullptr && range->holds_on(plan.today()) ? range : nullptr;
}

SightingContext StateMachine::sighting_context(NetworkId id, const Address& address,
                                               Revision began_at) const {
  const AddressPlan& plan = implementation_->plan;
  return plan.sighting_context(*plan.network(id), address, began_at);
}

PoolUse StateMachine::pool_use(NetworkId id) const { return implementation_->plan.pool_use(id); }

std::size_t StateMachine::observation_count() const {
  return implementation_->plan.observations().size();
}

const Catalog& StateMachine::catalog() const { return implementation_->plan.catalog(); }

const Token* StateMachine::token(const TokenReference& reference) const {
  const TokenTable& tokens = implementation_->plan.tokens();
  if (const auto* id = std::get_if<TokenId>(&reference)) return tokens.find(*id);
  return tokens.find(std::string_view(std::get<std::string>(reference)));
}

const Token* StateMachine::token_of(const base::Sha256& hash) const {
  return implementation_->plan.tokens().find(hash);
}

std::vector<const Token*> StateMachine::tokens_of_person(const std::string& identity) const {
  return implementation_->plan.tokens().of_person(identity);
}

void StateMachine::for_each_token(const std::function<void(const Token&)>& visit) const {
  for (const auto& [id, token] : implementation_->plan.tokens().all()) visit(token);
}

const Token* StateMachine::token_after(TokenId id) const {
  const auto& tokens = implementation_->plan.tokens().all();
  const auto found = tokens.upper_bound(id);
  return found == tokens.end() ? nullptr : &found->second;
}

const GrantTable& StateMachine::grants() const { return implementation_->plan.grants(); }

Permissions StateMachine::permissions(const Token* token,
                                      std::span<const std::string> groups) const {
  return {implementation_->plan, token, groups};
}

Position StateMachine::position(const Network& network) const {
  std::uint64_t steps = 0;
  return position_of(implementation_->plan, network.vrf, network.prefix, steps);
}

bool StateMachine::is_anything_due(const ExpiryClock& clock) const {
  const AddressPlan& plan = implementation_->plan;
  const Due due = find_due(plan, clock, 1);
  if (!due.leases.empty() || !due.quarantines.empty()) return true;
  // Only an entry begins a day, so an idle server would keep showing the range.
  const Day day = day_of(clock.now);
  return !clock.guard && day > plan.today() && plan.vacated().size() > 0 &&
         !plan.vacated().ending_first().holds_on(day);
}

AllocationId StateMachine::first_lease_since(TimeMs time) const {
  const AddressPlan& plan = implementation_->plan;
  AllocationId last_old;
  for (const Lease& lease : plan.leases()) {
    const TimeMs created = plan.allocation(lease.id).unpacked().allocated_at;
    if (created < time || created > counters().now) last_old = std::max(last_old, lease.id);
  }
  return AllocationId(last_old.value() + 1);
}

std::optional<TimeMs> StateMachine::next_expiry() const {
  const auto& leases = implementation_->plan.leases();
  const auto& quarantines = implementation_->plan.quarantine_ends();
  std::optional<TimeMs> next;
  if (!leases.empty()) next = leases.begin()->expires_at;
  if (!quarantines.empty() && (!next || quarantines.begin()->ends_at < *next))
    next = quarantines.begin()->ends_at;
  return next;
}

std::uint64_t StateMachine::steps() const { return implementation_->plan.steps(); }

}  // namespace ipam
