#include "ipam/rules/addresses/reuse.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string_view>
#include <vector>

#include "ipam/model/addresses/mac.hpp"
#include "ipam/rules/access/grant_check.hpp"
#include "ipam/rules/addresses/selection.hpp"

namespace ipam {
namespace {

std::vector<const NetworkState*> searched_networks(Decision& decision,
                                                   const base::Boxed<NetworkSelector>& where,
                                                   const NetworkState* named) {
  if (where) return selected_networks(decision, *where);
  if (named == nullptr) return {};
  return {named};
}

const NetworkState* network_named_by(const AddressPlan& plan, const Allocate& command) {
  if (const auto* const id = std::get_if<NetworkId>(&command.network)) return plan.network(*id);
  const VrfState* const vrf = plan.vrf(command.vrf);
  return vrf != nullptr ? plan.network(vrf->vrf.id, std::get<Prefix>(command.network)) : nullptr;
}

bool has_requested_address(const AddressPlan& plan, const Allocation& held,
                           const AllocateOptions& options) {
  if (options.reservation) {
    const Reservation* const range = plan.reservation(options.reservation);
    return range != nullptr && range->network_id == held.network_id &&
           range->first <= held.first && held.last <= range->last;
  }
  const auto excludes = [&held](const AddressRange& range) {
    return range.first <= held.last && held.first <= range.last;
  };
  return options.ip.value_or(held.first) == held.first &&
         options.range_start.value_or(held.first) <= held.first &&
         held.last <= options.range_end.value_or(held.last) &&
         (held.first.value & (options.align - 1)) == 0 &&
         std::ranges::none_of(options.exclude, excludes);
}

// Returns the name of a value that the request gives and that the allocation does not have.
std::string_view mismatch_of(const AddressPlan& plan, const Allocation& held,
                             const Allocate& command) {
  const AllocateOptions& options = *command.options;
  if (!options.owner.empty() && options.owner != held.extras.value_or_default().owner)
    return "owner";
  if (const std::string* const mac = find_value(options.metadata, mac_key)) {
    const std::string* const own = find_value(metadata_of(held), mac_key);
    if (own == nullptr || parse_mac(*own).value_or(*own) != parse_mac(*mac).value_or(*mac))
      return "MAC address";
  }
  if (held.last.value - held.first.value != command.count - 1) return "count";
  return has_requested_address(plan, held, options) ? "" : "address";
}

Outcome with_extended_lease(Decision& decision, const Allocation& held, const Allocate& command) {
  if (!held.expires_at) return held;
  if (const auto ttl = command.ttl_seconds;
      ttl && decision.counters.now + static_cast<TimeMs>(*ttl) * 1000 > *held.expires_at)
    return decision.decide(RenewLease{held.id, *ttl});
  if (command.options->expires_at <= held.expires_at) return held;
  UpdateAllocation update{.id = held.id};
  update.expires_at.emplace(command.options->expires_at);
  return decision.decide(update);
}

}  // namespace

std::optional<Outcome> reuse_allocation(Decision& decision, const Allocate& command) {
  AddressPlan& plan = decision.plan;
  std::vector<PackedAllocation> matches;
  for (const NetworkState* const state :
       searched_networks(decision, command.where, network_named_by(plan, command))) {
    if (state->allocations.empty()) continue;
    const PackedAllocation first = plan.hostname_holder(state->network.id, command.hostname);
    if (!first) continue;
    matches.push_back(first);
    if (const auto second = plan.hostname_holder(state->network.id, command.hostname, first.id()))
      matches.push_back(second);
  }
  if (matches.empty()) return std::nullopt;
  const Allocation held = matches.front().unpacked();
  if (auto error = decision.check_access(UpdateAllocation{.id = held.id})) return *std::move(error);
  if (matches.size() > 1)
    return Error{ErrorCode::hostname_in_use,
                 fmt::format("nothing was allocated, because both {} and {} have the hostname {}: "
                             "release or rename one of them",
                             held_range(matches[0]), held_range(matches[1]), command.hostname)};
  if (const std::string_view other = mismatch_of(plan, held, command); !other.empty())
    return Error{ErrorCode::hostname_in_use,
                 fmt::format("nothing was allocated, because {} ({}) has the hostname {} but a "
                             "different {}: correct the request, or release that allocation",
                             held_range(matches[0]), to_string(held.id), command.hostname, other)};
  return ReusedAllocation{std::get<Allocation>(with_extended_lease(decision, held, command))};
}

std::optional<Outcome> reuse_subnets(Decision& decision, const CarveNetworks& command) {
  AddressPlan& plan = decision.plan;
  std::map<NetworkId, const Network*> matches;  // Selected networks can contain each other.
  for (const NetworkState* const parent :
       searched_networks(decision, command.where, plan.network(command.parent))) {
    const Network& whole = parent->network;
    if (whole.prefix.length >= command.prefix_length) continue;
    plan.vrf(whole.vrf)->tree.for_each_within(whole.prefix, [&](const NetworkState& state) {
      const Network& one = state.network;
      plan.note_steps(1);
      if (one.prefix.length == command.prefix_length && one.description == command.description)
        matches.emplace(one.id, &one);
    });
  }
  if (matches.empty()) return std::nullopt;
  if (matches.size() != command.count)
    return Error{ErrorCode::network_exists,
                 fmt::format("no subnet was created, because the request is for {} but this "
                             "description and size match {}, beginning with {}: correct the "
                             "count, or choose another description",
                             command.count, matches.size(), name_of(*matches.begin()->second))};
  std::vector<NetworkView> found;
  for (const auto& [id, network] : matches) {
    if (auto error = check_role_in(decision, Role::editor, *network)) return *std::move(error);
    found.push_back({*network, plan.context(*network), 0, true});
  }
  return Outcome(std::move(found));
}

}  // namespace ipam
