#include <fmt/format.h>

#include <algorithm>

#include "base/assert.hpp"
#include "base/try.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/model/digest.hpp"
#include "ipam/rules/access/allocator_limits.hpp"
#include "ipam/rules/access/grant_check.hpp"
#include "ipam/rules/addresses/full_networks.hpp"
#include "ipam/rules/addresses/host_moves.hpp"
#include "ipam/rules/addresses/live_hosts.hpp"
#include "ipam/rules/addresses/nat_rules.hpp"
#include "ipam/rules/addresses/placement.hpp"
#include "ipam/rules/addresses/reuse.hpp"
#include "ipam/rules/addresses/selection.hpp"
#include "ipam/rules/addresses/taking.hpp"
#include "ipam/rules/addresses/twin_decisions.hpp"
#include "ipam/rules/addresses/vacated_texts.hpp"
#include "ipam/rules/decision.hpp"
#include "ipam/rules/networks/tenants.hpp"

namespace ipam {

namespace {

Error not_active_for_addresses(const Network& network) {
  return network_not_active(network, "it hands out no addresses by itself; one that is named by "
                                     "ip is handed out with force: true");
}

// Turns an obstacle into the error of a request for `count` addresses from `first` on.
struct Refusal {
  const Decision& decision;
  const NetworkState& state;
  Address first;
  std::uint64_t count;

  static constexpr std::string_view advice = "with force: true it is handed out all the same";

  Error operator()(obstacle::NotActive) const { return not_active_for_addresses(state.network); }
  Error operator()(obstacle::NotUsable) const {
    const Prefix& network = state.network.prefix;
    const bool may_be_forced = decision.rules.force_overrides_usable_range &&
                               network.contains(first) &&
                               network.last().value - first.value >= count - 1;
    return {ErrorCode::address_not_usable,
            fmt::format("{}{} is not within the usable addresses of {}: {} to {}{}",
                        to_string(first), count > 1 ? fmt::format(" and {} in all", count) : "",
                        to_string(network), to_string(state.usable.first),
                        to_string(state.usable.last),
                        may_be_forced ? "; with force: true it is recorded all the same" : "")};
  }
  Error operator()(obstacle::Holder holder) const {
    return {ErrorCode::address_in_use,
            fmt::format("{} of {} is in use: {} holds it", held_range(holder.allocation),
                        to_string(state.network.prefix), to_string(holder.allocation.id()))};
  }
  Error operator()(obstacle::Child) const {
    const Address last{first.family, first.value + (count - 1)};
    for (const Address& end : {first, last}) {
      const NetworkState* child = decision.plan.network_of(state.network.vrf, end);
      if (child != nullptr && child != &state)
        return {ErrorCode::address_not_usable,
                fmt::format("{} belongs to the child network {} ({}): allocate it there",
                            to_string(end), to_string(child->network.id),
                            to_string(child->network.prefix))};
    }
    return {ErrorCode::address_not_usable,
            fmt::format("a child network of {} lies between {} and {}",
                        to_string(state.network.prefix), to_string(first), to_string(last))};
  }
  Error operator()(obstacle::InQuarantine found) const {
    return in_quarantine(*found.quarantine, advice);
  }
  Error operator()(const obstacle::Vacated& found) const {
    const Vrf& vrf = decision.plan.vrf(found.part.vrf)->vrf;
    return {ErrorCode::address_in_quarantine,
            fmt::format("{} and may still be leased through {}, unless you end that with {}; {}",
                        vacated_origin(found.part), date_text(found.part.last_day),
                        forgetting_command(vrf, {&found.part, 1}), advice)};
  }
  Error operator()(obstacle::Reserved found) const {
    return in_reservation(*found.reservation, advice);
  }
  // A named address overrides these two, and automatic allocation never chooses such an address.
  Error operator()(obstacle::Gateway) const { UNREACHABLE(); }
  Error operator()(obstacle::Observed) const { UNREACHABLE(); }
};

// An allocator overrides no check. If the claim fails anyway, its obstacle is the better error.
Checked check_withheld_address(Decision& decision, const NetworkState& state,
                               const Allocation& allocation, const Claim& claim) {
  const AddressRange range{allocation.first, allocation.last};
  if (decision.permissions == nullptr) return {};
  const auto by_allocator =
      check_allocator_taking(decision.plan, state, range, claim.takes_vacated);
  if (by_allocator.has_value() || find_obstacle(decision, state, range, claim)) return {};
  return check_role_in(decision, Role::editor, state.network, by_allocator.error());
}

// `purpose` says why the request needs an editor, or is empty.
Checked check_allocating_role(Decision& decision, const Network& network, const Allocate& command,
                              std::string_view purpose) {
  if (decision.permissions == nullptr) return {};
  if (!purpose.empty()) return check_role_in(decision, Role::editor, network, purpose);
  if (command.options && command.options->ip)
    return check_role_at(decision, Role::allocator, network, *command.options->ip);
  return check_role_in(decision, Role::allocator, network);
}

// Makes the record of the command's fields, unless there is an obstacle.
Outcome hand_out(Decision& decision, const NetworkState& state, const Allocate& command,
                 U128 first, std::uint64_t count, const Claim& claim = {}) {
  const Family family = state.network.prefix.base.family;
  Allocation allocation;
  allocation.id = AllocationId(decision.counters.next_allocation);
  allocation.network_id = state.network.id;
  allocation.first = {family, first};
  allocation.last = {family, first + (count - 1)};
  allocation.hostname = command.hostname;
  allocation.description = command.description;
  allocation.tags = command.tags;
  allocation.allocated_at = decision.counters.now;
  if (command.ttl_seconds)
    allocation.expires_at =
        decision.counters.now + static_cast<TimeMs>(*command.ttl_seconds) * 1000;
  allocation.revision = decision.revision;
  if (command.options) {
    const AllocateOptions& options = *command.options;
    allocation.extras.set(options);
    if (options.expires_at) allocation.expires_at = options.expires_at;
  }
  const PackedAllocation former = moving_host(decision);
  if (former && decision.rules.hosts_keep_identity) allocation.origin.set(former.unpacked().host());
  if (auto checked = check_withheld_address(decision, state, allocation, claim); !checked)
    return checked.error();
  // An obstacle is the better error, and lets an import update the host that is there.
  if (allocation.extras && has_nat(allocation.extras->metadata) &&
      !find_obstacle(decision, state, {allocation.first, allocation.last}, claim)) {
    const Allocation before = former ? former.unpacked() : Allocation();
    if (auto checked = check_nat(decision, former ? &before : nullptr, allocation); !checked)
      return checked.error();
  }
  const bool was_reached = state.is_threshold_reached();
  if (const auto found = take_addresses(decision, state, allocation, claim))
    return std::visit(Refusal{decision, state, allocation.first, count}, *found);
  if (decision.released != nullptr) decision.released->note_taken(allocation);
  if (claim.overrides.observation) {
    warn_of_other_device(decision, state.network.vrf, allocation);
    if (!decision.plan.nat().empty())
      warn_of_taken_outside(decision, state.network.vrf, allocation);
  }
  ++decision.counters.next_allocation;
  decision.changes.emplace_back(std::in_place_type<AllocationPut>, allocation);
  std::string details = sentence("Allocated", allocation, state.network);
  if (decision.is_importing && claim.overrides.quarantine && decision.rules.imports_spare_pools)
    details += returned_mark;
  decision.audit("ip_allocated", to_string(allocation.id), std::move(details));
  decision.note_threshold(state, was_reached);
  return allocation;
}

// Returns the number of free addresses that the command could have had without observations.
U128 skipped_count(const AddressPlan& plan, const NetworkState& state, const Allocate& command) {
  const AddressSet& allocatable = plan.allocatable(state);
  const AddressSet& unvacated = plan.unvacated(state);
  if (allocatable.free_count() == unvacated.free_count()) return 0;
  const AllocateOptions options = command.options.value_or_default();
  return Placement(state, unvacated, options, 0).free_count() -
         Placement(state, allocatable, options, 0).free_count();
}

Error with_skipped(Error error, U128 count) {
  if (count > 0)
    error.detail += fmt::format(
        "; {} skipped because {} seen on the network in the last {} days",
        count == 1 ? "1 address was" : to_string(count) + " addresses were",
        count == 1 ? "it was" : "they were", observation_days_max);
  return error;
}

Error with_named(const Decision& decision, const NetworkState& state, Error error) {
  const AddressPlan& plan = decision.plan;
  if (!decision.rules.nat_is_checked || error.code != ErrorCode::network_full) return error;
  const U128 all = plan.allocatable(state).free_count();
  if (const U128 count = all - plan.unnamed(state).free_count(); count > 0)
    error.detail += fmt::format("; NAT entries name {} of its free addresses", to_string(count));
  return error;
}

Error network_full(const AddressPlan& plan, const NetworkState& state, const Allocate& command) {
  const std::uint64_t count = command.count;
  std::string detail = "no available IP addresses in " + to_string(state.network.prefix);
  if (count > 1)
    detail += fmt::format(": {} in a row wanted, the longest free run is {}", count,
                          to_string(plan.allocatable(state).longest_run()));
  return with_skipped({ErrorCode::network_full, std::move(detail)},
                      skipped_count(plan, state, command));
}

Checked check_families(const NetworkState& state, const AllocateOptions& options) {
  const Family family = state.network.prefix.base.family;
  const auto check = [&](const Address& address) -> Checked {
    if (address.family == family) return {};
    return std::unexpected(Error{ErrorCode::invalid_argument,
                                 fmt::format("{} is not of the address family of {}",
                                             to_string(address), to_string(state.network.prefix))});
  };
  for (const auto& address : {options.ip, options.range_start, options.range_end})
    if (address) TRY_VOID(check(*address));
  for (const AddressRange& range : options.exclude) TRY_VOID(check(range.first));
  return {};
}

// The checks that the request overrides.
Overrides overrides_of(const AllocateOptions& options, const Network& network,
                       CommandVersion version) {
  Overrides overrides = options.force ? overrides_of_force : options.overrides;
  if (!rules_of(version).force_overrides_usable_range) overrides.usable_range = false;
  if (options.ip) overrides.gateway = overrides.observation = true;
  if (options.reservation) {
    overrides.reservation = true;
    overrides.status = hands_out_blocks(network.status());
  }
  return overrides;
}

// An import or an adoption records a host that already uses its address.
bool records_host(const Decision& decision, const Network& network, const Allocate& command) {
  const AllocateOptions& options = *command.options;
  return decision.is_importing || (options.adopts == true && command.count == 1 &&
                                   decision.plan.observations().find(network.vrf, *options.ip));
}

Outcome allocate_in_reservation(Decision& decision, const NetworkState& state,
                                const Allocate& command, const Claim& claim) {
  const ReservationId id = command.options->reservation;
  const Reservation* const reservation = decision.plan.reservation(id);
  if (reservation == nullptr || reservation->network_id != state.network.id)
    return Error{ErrorCode::reservation_not_found, "reservation not found: " + to_string(id)};
  auto found = free_addresses_in(decision.plan, *reservation, 0, 1, decision.version);
  while (!found.empty() && decision.released != nullptr) {
    const auto end = decision.released->end_of_range(state.network.vrf, found.front());
    if (!end) break;
    decision.plan.note_steps(1);
    found.clear();
    if (*end < reservation->last.value)
      found = free_addresses_in(decision.plan, *reservation, *end + 1, 1, decision.version);
  }
  if (found.empty())
    return Error{ErrorCode::network_full,
                 fmt::format("no available IP addresses in the range {}, so none was allocated",
                             held_range(reservation->first, reservation->last))};
  if (is_dhcp_pool(*reservation))
    decision.warn(fmt::format("{} lies in a DHCP pool, so a client may have leased it. Check the "
                              "DHCP server's leases before you use it.", to_string(found.front())));
  return hand_out(decision, state, command, found.front().value, 1, claim);
}

Error no_room(const AddressPlan& plan, const NetworkState& state, const Allocate& command) {
  const bool is_block = command.count > 1 && !(command.options && command.options->scattered);
  return with_skipped(
      {ErrorCode::network_full,
       fmt::format("no available IP addresses in {}: {}{} wanted, within what range, exclude and "
                   "align leave",
                   to_string(state.network.prefix), command.count, is_block ? " in a row" : "")},
      skipped_count(plan, state, command));
}

Outcome hand_out_scattered(Decision& decision, const NetworkState& state, const Allocate& command,
                           Placement& placement) {
  if (placement.free_count() < command.count) return no_room(decision.plan, state, command);
  // Nothing may refuse a record, or take its address, once the first one exists.
  const auto is_exclusive = [&state](const NatEntry& entry) {
    return entry.has_ports() || state.network.prefix.contains(entry.outside);
  };
  if (decision.rules.nat_is_checked && command.count > 1 &&
      std::ranges::any_of(nat_of(command.options->metadata).entries, is_exclusive))
    return Error{ErrorCode::invalid_argument,
                 "several hosts cannot share these NAT entries, so allocate each separately"};
  std::vector<Allocation> made;
  for (std::uint64_t i = 0; i < command.count; ++i) {
    const auto first = placement.find(1);
    ASSERT(first);
    Outcome outcome = hand_out(decision, state, command, *first, 1);
    if (made.empty() && std::holds_alternative<Error>(outcome)) return outcome;
    made.push_back(std::get<Allocation>(std::move(outcome)));
  }
  return made;
}

// The address that the owner gave back last, where it is wanted, and free or in quarantine after
// just that.
std::optional<U128> sticky_address(Decision& decision, const NetworkState& state,
                                   const AllocateOptions& options, Claim& claim) {
  const LastHeld* held = decision.plan.last_held(state.network.id, options.owner);
  if (held == nullptr) return std::nullopt;
  const Address& address = held->address;
  // Several hosts of a move may have the same owner.
  if (decision.released != nullptr && decision.released->has_moved_host() &&
      decision.released->end_of_range(state.network.vrf, address))
    return std::nullopt;
  const auto excludes = [&](const AddressRange& range) {
    return range.first <= address && address <= range.last;
  };
  const bool is_wanted = (!options.range_start || *options.range_start <= address) &&
                         (!options.range_end || address <= *options.range_end) &&
                         std::none_of(options.exclude.begin(), options.exclude.end(), excludes) &&
                         (address.value & (options.align - 1)) == 0;
  // Anybody can name an owner, so an allocator does not end a quarantine in this way either.
  if (has_role_in(decision, Role::editor, state.network))
    claim.is_own = [former = held->allocation_id](const Quarantine& quarantine) {
      return quarantine.allocation_id == former;
    };
  // Earlier versions also returned an address beside the usable range while it was in quarantine.
  if (!decision.rules.sticky_addresses_respect_quarantine &&
      (address < state.usable.first || state.usable.last < address))
    claim.overrides = {.usable_range = decision.plan.is_held(state, address.value),
                       .gateway = true};
  claim.takes_exposed = true;
  if (decision.rules.nat_is_checked &&
      decision.plan.nat().find(state.network.vrf, address, address.value) != nullptr)
    return std::nullopt;
  if (!is_wanted || find_obstacle(decision.plan, state, {address, address}, claim))
    return std::nullopt;
  return address.value;
}

Outcome allocate_with_options(Decision& decision, const NetworkState& state,
                              const Allocate& command) {
  const AllocateOptions none;
  const AllocateOptions& options = command.options ? *command.options : none;
  if (auto checked = check_families(state, options); !checked) return checked.error();
  if (options.unique_hostname) {
    const PackedAllocation holder =
        decision.plan.hostname_holder(state.network.id, command.hostname);
    if (holder) return hostname_in_use(state, command.hostname, holder);
  }
  Claim claim{overrides_of(options, state.network, decision.version)};
  if (options.ip) {
    claim.takes_vacated = records_host(decision, state.network, command);
    return hand_out(decision, state, command, options.ip->value, command.count, claim);
  }
  if (options.reservation) return allocate_in_reservation(decision, state, command, claim);
  const bool is_sticky = strategy_of(state.network, options) == Strategy::sticky &&
                         !options.owner.empty() && command.count == 1 && !options.scattered;
  if (is_sticky)
    if (const auto address = sticky_address(decision, state, options, claim))
      return hand_out(decision, state, command, *address, 1, claim);
  Digest seed(decision.revision.value());
  seed.add(decision.counters.next_allocation);
  Placement placement(state, choosable(decision, state), options, seed.value());
  if (options.scattered) return hand_out_scattered(decision, state, command, placement);
  const auto first = placement.find(command.count);
  if (!first) return no_room(decision.plan, state, command);
  return hand_out(decision, state, command, *first, command.count);
}

bool has_room_for(const Allocate& command, const NetworkState& state, const AddressSet& free) {
  if (free.free_count() < command.count) return false;
  if (!command.options) return free.first_fit(command.count).has_value();
  return command.options->scattered ||
         Placement(state, free, *command.options, 0).find(command.count);
}

WantedRoom room_for(const Allocate& command, std::string_view tenant) {
  if (!command.options) return {.count = command.count};
  const AllocateOptions& options = *command.options;
  return {.count = command.count,
          .range_start = options.range_start,
          .range_end = options.range_end,
          .exclude = options.exclude,
          .align = options.align,
          .is_scattered = options.scattered,
          .tenant = std::string(tenant)};
}

}  // namespace

std::string sentence(std::string_view verb, const Allocation& allocation,
                     const Network& network) {
  constexpr std::size_t rest_bytes = 64;  // two IPv4 addresses, a prefix, the words between
  std::string text;
  text.reserve(verb.size() + allocation.hostname.size() + rest_bytes);
  text += verb;
  text += ' ';
  append(text, allocation.first);
  if (allocation.last != allocation.first) {
    text += '-';
    append(text, allocation.last);
  }
  text += " in ";
  append(text, network.prefix);
  const std::string* name = &allocation.hostname;
  if (name->empty() && allocation.extras) name = &allocation.extras->name;
  if (!name->empty()) {
    text += " for ";
    text += *name;
  }
  return text;
}

Error hostname_in_use(const NetworkState& state, std::string_view hostname,
                      PackedAllocation holder) {
  return {ErrorCode::hostname_in_use,
          fmt::format("the hostname {} is in use in {}: {} has it with {}", hostname,
                      to_string(state.network.prefix), to_string(holder.id()),
                      held_range(holder))};
}

Outcome Decision::decide(const Allocate& command) {
  if (command.options && command.options->twin_of) return allocate_twin(*this, command);
  if (command.options && command.options->reuses)
    if (auto found = reuse_allocation(*this, command)) return *std::move(found);
  const std::string purpose =
      permissions != nullptr && command.options
          ? check_allocator_metadata(*this, {}, command.options->metadata).error_or("")
          : std::string();
  const NetworkState* state = nullptr;
  if (command.where) {
    U128 skipped = 0;
    std::vector<const NetworkState*> full;
    const std::string_view tenant = requested_tenant(*this, command);
    bool has_skipped_tenant = false;
    const auto has_room = [&](const NetworkState& one) {
      if (!hands_out_addresses(one.network.status())) return false;
      if (has_other_tenant(plan, one.network, tenant)) {
        has_skipped_tenant = true;
        return false;
      }
      if (has_room_for(command, one, choosable(*this, one))) return true;
      skipped += skipped_count(plan, one, command);
      if (has_waiting_addresses(plan, one)) full.push_back(&one);
      return false;
    };
    auto chosen = select_network(
        *this, *command.where, purpose.empty() ? Role::allocator : Role::editor,
        room_for(command, tenant),
        command.count == 1 ? "another address" : fmt::format("{} addresses", command.count),
        has_room);
    if (!chosen && chosen.error().code == ErrorCode::forbidden && !purpose.empty())
      return grant_refusal(*this, "the role editor is required " + purpose);
    if (!chosen && has_skipped_tenant)
      chosen.error().detail += fmt::format(
          ", because the networks of other tenants than {:.100} were left out: add a network, or "
          "name one instead of the filter", tenant);
    if (!chosen) return with_waiting(*this, with_skipped(chosen.error(), skipped), full);
    state = *chosen;
  } else if (const auto* id = std::get_if<NetworkId>(&command.network)) {
    state = plan.network(*id);
    if (state == nullptr) return network_not_found(*id);
  } else {
    const Prefix& prefix = std::get<Prefix>(command.network);
    const VrfState* const vrf = plan.vrf(command.vrf);
    if (vrf == nullptr) return vrf_not_found(command.vrf);
    state = plan.network(vrf->vrf.id, prefix);
    if (state == nullptr)
      return Error{ErrorCode::network_not_found, "network not found: " + to_string(prefix)};
  }
  const Network& network = state->network;
  if (auto checked = check_allocating_role(*this, network, command, purpose); !checked)
    return checked.error();
  // This obstacle comes before every other error of the request.
  if (!hands_out_addresses(network.status()) &&
      !(command.options && overrides_of(*command.options, network, version).status))
    return not_active_for_addresses(network);
  if (command.options || (network.extras && network.extras->strategy != Strategy::first)) {
    Outcome outcome = allocate_with_options(*this, *state, command);
    if (auto* const error = std::get_if<Error>(&outcome))
      *error = with_waiting(*this, with_named(*this, *state, std::move(*error)), state,
                            plan.reservation(command.options.value_or_default().reservation));
    return outcome;
  }
  const auto first = choosable(*this, *state).first_fit(command.count);
  if (!first)
    return with_waiting(*this, with_named(*this, *state, network_full(plan, *state, command)),
                        state);
  return hand_out(*this, *state, command, *first, command.count);
}

}  // namespace ipam
