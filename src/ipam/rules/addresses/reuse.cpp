#include "ipam/rules/addresses/reuse.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/ascii.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "ipam/rules/access/grant_check.hpp"
#include "ipam/rules/addresses/selection.hpp"
#include "ipam/rules/networks/tenants.hpp"

namespace ipam {
namespace {

std::vector<const NetworkState*> searched_networks(Decision& decision,
                                                   const base::Boxed<NetworkSelector>& where,
                                                   const NetworkState* named) {
  if (where) return selected_networks(decision, *where);
  if (named == nullptr) return {};
  return {named};
}

// The names of the values that a request gives and that its match does not have.
using Differences = std::vector<std::string>;

std::string_view value_or_empty(const Metadata& metadata, std::string_view key) {
  const std::string* const value = find_value(metadata, key);
  return value != nullptr ? *value : std::string_view();
}

// A default or an inherited value is not part of the request.
bool is_stated(const Decision& decision, const Metadata& given, std::string_view key) {
  return find_value(decision.stated_metadata != nullptr ? *decision.stated_metadata : given, key) !=
         nullptr;
}

template <class Object, class Body>
Differences differences_from(const Decision& decision, const Object& match, const Body& command,
                             const Metadata& given,
                             std::initializer_list<std::string_view> skipped_keys) {
  Differences names;
  if (!command.description.empty() && command.description != match.description)
    names.emplace_back("description");
  const auto lacks = [&](const auto& tag) { return !std::ranges::contains(match.tags, tag); };
  if (std::ranges::any_of(command.tags, lacks)) names.emplace_back("tags");
  for (const auto& [key, value] : given)
    if (!std::ranges::contains(skipped_keys, key) && is_stated(decision, given, key) &&
        value != value_or_empty(metadata_of(match), key))
      names.push_back(key);
  return names;
}

void warn_of_differences(Decision& decision, std::string_view match, const Differences& names) {
  if (names.empty()) return;
  decision.warn(fmt::format("{} was reused, but these values differ from the request and were not "
                            "changed: {}. Edit it, or correct the request.",
                            match, fmt::join(names, ", ")));
}

// ---- allocations ----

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
  const std::optional<TimeMs> wanted = command.options->expires_at;
  const bool is_strict = decision.rules.hosts_expire_only_on_request;
  const bool becomes_permanent = is_strict && !command.ttl_seconds && !wanted;
  const bool is_extended =
      wanted > held.expires_at && !(is_strict && wanted <= decision.counters.now);
  if (!becomes_permanent && !is_extended) return held;
  UpdateAllocation update{.id = held.id};
  update.expires_at.emplace(wanted);
  return decision.decide(update);
}

// Returns the allocations that have the hostname, or only the one of them that fits the request.
std::vector<PackedAllocation> hosts_matching(Decision& decision, const Allocate& command) {
  AddressPlan& plan = decision.plan;
  std::vector<PackedAllocation> all;
  for (const NetworkState* const state :
       searched_networks(decision, command.where, network_named_by(plan, command))) {
    if (state->allocations.empty() ||
        has_other_tenant(plan, state->network, requested_tenant(decision, command)))
      continue;
    const NetworkId id = state->network.id;
    for (auto one = plan.hostname_holder(id, command.hostname); one;
         one = plan.hostname_holder(id, command.hostname, one.id(), one.id()))
      all.push_back(one);
  }
  if (all.size() < 2 || !decision.rules.reuse_compares_values) return all;
  plan.note_steps(all.size());
  std::vector<PackedAllocation> fitting;
  for (const PackedAllocation one : all)
    if (mismatch_of(plan, one.unpacked(), command).empty()) fitting.push_back(one);
  return fitting.size() == 1 ? fitting : all;
}

void warn_of_reused_host(Decision& decision, PackedAllocation match, const Allocate& command) {
  const AllocateOptions& options = *command.options;
  const Allocation held = match.unpacked();
  Differences names = differences_from(decision, held, command, options.metadata, {mac_key});
  const AllocationExtras extras = held.extras.value_or_default();
  for (const Attribute& one : attributes)
    if (!(options.*one.member).empty() && options.*one.member != extras.*one.member)
      names.emplace_back(one.name);
  warn_of_differences(decision, held_range(match), names);
  if (!held.expires_at && (command.ttl_seconds || options.expires_at))
    decision.warn(fmt::format("The request asks for a lease, but {} stays permanent. Release it "
                              "when its host is gone.", held_range(match)));
}

// ---- subnets ----

struct SubnetMatch {
  const Network* network = nullptr;
  Differences differences = {};
  std::size_t missing_labels = 0;  // of the site and the tenant
  bool has_unrequested_values = false;

  auto distance() const {
    return std::tuple(missing_labels, differences.size(), has_unrequested_values);
  }
};

bool has_requested_vlan(const Catalog& catalog, const Metadata& own, const CarveNetworks& command) {
  const std::optional<VlanPlace> place = vlan_place_of(own);
  if (command.vlan) {
    const Vlan* const vlan = catalog.vlan(command.vlan);
    return vlan != nullptr && place == vlan->place();
  }
  const std::string* const vid = find_value(command.metadata, vlan_key);
  const std::string* const group = find_value(command.metadata, vlan_group_key);
  if (!place) return vid == nullptr || *vid == value_or_empty(own, vlan_key);
  return (vid == nullptr || parse_vid(*vid) == place->vid) &&
         (group == nullptr || *group == place->group);
}

// Returns nullopt if the subnet belongs to another site or tenant than the request names.
std::optional<SubnetMatch> compare_subnet(const Decision& decision, const Network& subnet,
                                          const Network& parent, const CarveNetworks& command) {
  SubnetMatch match{&subnet};
  if (!decision.rules.reuse_compares_values) return match;
  const auto of_new_subnet = subnet_metadata(decision, parent, command);
  const Metadata& expected = of_new_subnet ? *of_new_subnet : command.metadata;
  const Metadata& own = metadata_of(subnet);
  match.differences =
      differences_from(decision, subnet, command, command.metadata,
                       {site_key, tenant_key, vlan_key, vlan_group_key, vlan_name_key});
  for (const std::string_view key : {site_key, tenant_key}) {
    const std::string_view wanted = value_or_empty(expected, key);
    const std::string_view held = value_or_empty(own, key);
    if (wanted == held) continue;
    const bool is_of_vlan =
        key == site_key && command.vlan && wanted != value_or_empty(metadata_of(parent), key);
    const bool is_of_filter = command.where && find_value(command.where->metadata, key) != nullptr;
    const bool is_requested =
        is_of_vlan || is_of_filter || is_stated(decision, command.metadata, key);
    const bool contradicts = !wanted.empty() && !held.empty();
    if (is_requested && contradicts && !base::equal_ignoring_case(wanted, held))
      return std::nullopt;
    if (is_requested || contradicts) match.differences.emplace_back(key);
    if (is_requested) ++match.missing_labels;
    else match.has_unrequested_values = true;
  }
  if (!has_requested_vlan(decision.plan.catalog(), own, command))
    match.differences.emplace_back("VLAN");
  else if (vlan_place_of(own) && !vlan_place_of(expected))
    match.has_unrequested_values = true;
  if (command.gateway && subnet.gateway() != gateway_at(*command.gateway, subnet.prefix))
    match.differences.emplace_back("gateway");
  return match;
}

// Keeps the `count` closest matches, and those that are as close as one of them.
void keep_closest(std::map<NetworkId, SubnetMatch>& matches, std::size_t count) {
  if (matches.size() <= count) return;
  std::vector<decltype(SubnetMatch().distance())> distances;
  distances.reserve(matches.size());
  for (const auto& entry : matches) distances.push_back(entry.second.distance());
  std::ranges::sort(distances);
  std::erase_if(matches,
                [&](const auto& entry) { return entry.second.distance() > distances[count - 1]; });
}

void warn_of_reused_subnet(Decision& decision, const SubnetMatch& match) {
  const Network& subnet = *match.network;
  warn_of_differences(decision, to_string(subnet.prefix), match.differences);
  if (decision.rules.subnets_have_holders && subnet.status() == NetworkStatus::deprecated)
    decision.warn(fmt::format("{} was reused, but it is deprecated and may be due for deletion. "
                              "Make it active, or choose another description.",
                              name_in_alert(decision, subnet)));
}

}  // namespace

std::optional<Outcome> reuse_allocation(Decision& decision, const Allocate& command) {
  const AddressPlan& plan = decision.plan;
  const std::vector<PackedAllocation> matches = hosts_matching(decision, command);
  if (matches.empty()) return std::nullopt;
  const Allocation held = matches.front().unpacked();
  if (auto checked = decision.check_access(UpdateAllocation{.id = held.id}); !checked)
    return checked.error();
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
  if (decision.rules.reuse_compares_values) warn_of_reused_host(decision, matches[0], command);
  return ReusedAllocation{std::get<Allocation>(with_extended_lease(decision, held, command))};
}

std::optional<Outcome> reuse_subnets(Decision& decision, const CarveNetworks& command) {
  AddressPlan& plan = decision.plan;
  std::map<NetworkId, SubnetMatch> matches;  // Selected networks can contain each other.
  const Network* of_other_size = nullptr;
  std::set<NetworkId> namesakes;
  for (const NetworkState* const parent :
       searched_networks(decision, command.where, plan.network(command.parent))) {
    const Network& whole = parent->network;
    if (whole.prefix.length >= command.prefix_length) continue;
    plan.vrf(whole.vrf)->tree.for_each_within(whole.prefix, [&](const NetworkState& state) {
      const Network& one = state.network;
      plan.note_steps(1);
      if (one.description != command.description) return;
      if (one.prefix.length == command.prefix_length) {
        namesakes.insert(one.id);
        if (auto match = compare_subnet(decision, one, whole, command))
          matches.emplace(one.id, *std::move(match));
      } else if (decision.rules.subnets_have_holders && of_other_size == nullptr &&
                 &state != parent && command.prefix_length <= bits_of(one.prefix.base.family) &&
                 compare_subnet(decision, one, whole, command)) {
        of_other_size = &one;
      }
    });
  }
  if (matches.empty() && of_other_size != nullptr)
    decision.warn(fmt::format("{} has this description but another size, so it was not reused. To "
                              "use it, delete the new /{} and request a /{}.",
                              name_in_alert(decision, *of_other_size), command.prefix_length,
                              of_other_size->prefix.length));
  // A description that several tenants share, such as "web", is no sign of a renaming.
  else if (matches.empty() && namesakes.size() == command.count)
    decision.warn(fmt::format("{} has this description but another site or tenant, so it was not "
                              "reused. If that was renamed, delete the new /{} and request the new "
                              "name.",
                              name_in_alert(decision, plan.network(*namesakes.begin())->network),
                              command.prefix_length));
  if (matches.empty()) return std::nullopt;
  keep_closest(matches, command.count);
  if (matches.size() != command.count)
    return Error{ErrorCode::network_exists,
                 fmt::format("no subnet was created, because the request is for {} but this "
                             "description and size match {}, beginning with {}: correct the "
                             "count, {}or choose another description",
                             command.count, matches.size(),
                             name_of(*matches.begin()->second.network),
                             decision.rules.reuse_compares_values ? "give the site or tenant, "
                                                                  : "")};
  std::vector<NetworkView> found;
  for (const auto& [id, match] : matches) {
    const Network& subnet = *match.network;
    if (auto checked = check_role_in(decision, Role::editor, subnet); !checked)
      return checked.error();
    found.push_back({subnet, plan.context(subnet), 0, true});
  }
  for (const auto& [id, match] : matches) warn_of_reused_subnet(decision, match);
  return Outcome(std::move(found));
}

}  // namespace ipam
