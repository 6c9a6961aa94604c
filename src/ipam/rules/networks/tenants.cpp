#include "ipam/rules/networks/tenants.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/rules/addresses/selection.hpp"

namespace ipam {
namespace {

Tenancy tenancy_of(const Network& network) {
  return {network.vrf, network.prefix, std::string(tenant_in(metadata_of(network))),
          network.status() == NetworkStatus::container};
}

// Returns the innermost network that contains the prefix and has a tenant. A container ends the
// search with nullptr, because its space is meant for others.
const Network* tenant_network_at(const VrfState& vrf, const Prefix& prefix) {
  const Network* found = nullptr;
  vrf.tree.for_each_containing(prefix, [&found](const NetworkState& around) {
    if (around.network.status() == NetworkStatus::container)
      found = nullptr;
    else if (!tenant_in(metadata_of(around.network)).empty())
      found = &around.network;
  });
  return found;
}

// Finds the networks that the command has put into another tenant's network, or has enlarged over
// that network's hosts or pools.
class TenantOverlaps {
 public:
  explicit TenantOverlaps(const Decision& decision) : decision_(decision), plan_(decision.plan) {
    for (const auto& [id, former] : decision.former_tenancies)
      former_ids_.emplace(NetworkRank{former.prefix, former.vrf}, id);
    for (const auto& [id, former] : decision.former_tenancies) {
      const NetworkState* const state = plan_.network(id);
      if (state != nullptr && tenancy_of(state->network) == former) continue;
      if (state != nullptr) check_changed(*state);
      if (state == nullptr || rank_of(state->network) != NetworkRank{former.prefix, former.vrf})
        check_subnets(former.vrf, former.prefix);
    }
    const auto& all = plan_.networks();
    for (auto it = all.lower_bound(decision.first_new_network); it != all.end(); ++it)
      check_changed(it->second);
  }

  // The text is empty if there are none.
  Warning summary() const {
    if (pairs_.empty()) return "";
    const auto harmful = std::ranges::find_if(
        pairs_, [this](const auto& entry) { return intrudes_on_lan(entry.second); });
    const bool is_harmful = harmful != pairs_.end();
    const auto [inner, outer] = (is_harmful ? harmful : pairs_.begin())->second;
    return {
        fmt::format(
            "{} of tenant {:.100} lies inside {} of tenant {:.100}{}{}. Correct the CIDR or the "
            "tenant, or give the outer network the status container if this is intended.",
            to_string(inner->prefix), tenant_in(metadata_of(*inner)), to_string(outer->prefix),
            tenant_in(metadata_of(*outer)), in_vrf(plan_.vrf(inner->vrf)->vrf),
            pairs_.size() > 1 ? fmt::format(" (the first of {} such overlaps)", pairs_.size())
                              : ""),
        is_harmful ? nested_tenant_reason : ""};
  }

 private:
  using Pair = std::pair<const Network*, const Network*>;  // the inner and the outer network

  bool is_new(const Network& network) const { return network.id >= decision_.first_new_network; }

  bool is_added(const Network& network) const {
    return is_new(network) && !decision_.reshaped_networks.contains(network.id);
  }

  bool is_resized(const Network& network) const {
    return !is_new(network) && former_tenancy(network.id).prefix != network.prefix;
  }

  static bool is_in_use(const NetworkState& state) {
    return state.network.status() != NetworkStatus::container &&
           (is_lan(state) || !state.allocations.empty());
  }

  // A subnet takes over the hosts and pools at the addresses that it gains from the outer network.
  bool has_taken_over(const NetworkState& state) const {
    const Network& network = state.network;
    if (!is_added(network) && !is_resized(network)) return false;
    const Prefix former = is_new(network) ? Prefix() : former_tenancy(network.id).prefix;
    const auto is_gained = [&](const Address& address) {
      return is_new(network) || !former.contains(address);
    };
    const auto is_taken_pool = [&](const auto& entry) {
      const Reservation& range = *entry.second;
      return is_dhcp_pool(range) && range.id < decision_.first_new_reservation &&
             is_gained(range.first);
    };
    for (const PackedAllocation host : state.allocations)
      if (host.id() < decision_.first_new_allocation && is_gained(host.first())) return true;
    return state.withheld && std::ranges::any_of(state.withheld->reservations, is_taken_pool);
  }

  // Returns true if one network was added or resized, and the other one is in use.
  bool intrudes_on_lan(const Pair& pair) const {
    const NetworkState& inner = *plan_.network(pair.first->id);
    const NetworkState& outer = *plan_.network(pair.second->id);
    const auto intrudes = [this](const Network& one, const Network& other) {
      return is_resized(one) || (is_added(one) && (!is_added(other) || other.id < one.id));
    };
    if (intrudes(outer.network, inner.network) && is_in_use(inner)) return true;
    return intrudes(inner.network, outer.network) && (is_in_use(outer) || has_taken_over(inner));
  }

  void check_changed(const NetworkState& state) {
    check_network(state.network);
    if (state.children_count > 0) check_subnets(state.network.vrf, state.network.prefix);
  }

  void check_subnets(VrfId id, const Prefix& prefix) {
    const VrfState* const vrf = plan_.vrf(id);
    if (vrf == nullptr || tenant_network_at(*vrf, prefix) == nullptr) return;
    vrf->tree.for_each_child_of(prefix, [&](const NetworkState& child) {
      if (!tenant_in(metadata_of(child.network)).empty())
        check_network(child.network);
      else if (child.children_count > 0)
        check_subnets(id, child.network.prefix);
    });
  }

  void check_network(const Network& inner) {
    const std::string_view tenant = tenant_in(metadata_of(inner));
    const std::vector<VrfId>& visible = decision_.vrfs;
    if (tenant.empty() || (!visible.empty() && !std::ranges::binary_search(visible, inner.vrf)))
      return;
    const NetworkState* const parent = plan_.parent_of(inner.vrf, inner.prefix);
    if (parent == nullptr) return;
    const Network* const outer = tenant_network_at(*plan_.vrf(inner.vrf), parent->network.prefix);
    if (outer != nullptr && tenant_in(metadata_of(*outer)) != tenant &&
        (!overlapped_before(inner.id, outer->id) || has_taken_over(*plan_.network(inner.id))))
      pairs_.try_emplace(rank_of(inner), &inner, outer);
  }

  bool overlapped_before(NetworkId inner_id, NetworkId outer_id) const {
    if (std::max(inner_id, outer_id) >= decision_.first_new_network) return false;
    const Tenancy inner = former_tenancy(inner_id);
    const Tenancy outer = former_tenancy(outer_id);
    if (inner.tenant.empty() || outer.tenant.empty() || outer.is_container) return false;
    for (Prefix block = inner.prefix; block.length > 0;) {
      --block.length;
      block.base.value &= block.mask();
      const NetworkId id = former_id(inner.vrf, block);
      if (!id) continue;
      const Tenancy around = former_tenancy(id);
      if (around.is_container) return false;
      if (!around.tenant.empty()) return id == outer_id && around.tenant != inner.tenant;
    }
    return false;
  }

  Tenancy former_tenancy(NetworkId id) const {
    const auto noted = decision_.former_tenancies.find(id);
    return noted != decision_.former_tenancies.end() ? noted->second
                                                     : tenancy_of(plan_.network(id)->network);
  }

  // Returns 0 if no network had the prefix before the command.
  NetworkId former_id(VrfId vrf, const Prefix& prefix) const {
    if (const auto noted = former_ids_.find({prefix, vrf}); noted != former_ids_.end())
      return noted->second;
    const NetworkState* const state = plan_.network(vrf, prefix);
    const bool is_unchanged = state != nullptr && state->network.id < decision_.first_new_network &&
                              !decision_.former_tenancies.contains(state->network.id);
    return is_unchanged ? state->network.id : NetworkId();
  }

  const Decision& decision_;
  const AddressPlan& plan_;
  std::map<NetworkRank, NetworkId> former_ids_;
  std::map<NetworkRank, Pair> pairs_;
};

}  // namespace

std::string_view tenant_in(const Metadata& metadata) {
  const std::string* const tenant = find_value(metadata, tenant_key);
  return tenant != nullptr ? std::string_view(*tenant) : std::string_view();
}

void note_tenancy(Decision& decision, const Network& before) {
  if (before.id < decision.first_new_network)
    decision.former_tenancies.try_emplace(before.id, tenancy_of(before));
}

void note_reshaping(Decision& decision, std::span<const Network> sources, const Network& made) {
  const std::string_view tenant = tenant_in(metadata_of(made));
  const auto was_held = [&](const Network& source) {
    const auto former = decision.former_tenancies.find(source.id);
    return tenant_in(metadata_of(source)) == tenant &&
           (former != decision.former_tenancies.end()
                ? former->second == tenancy_of(source)
                : decision.reshaped_networks.contains(source.id));
  };
  if (!tenant.empty() && std::ranges::all_of(sources, was_held))
    decision.reshaped_networks.insert(made.id);
}

void warn_of_overlapping_tenants(Decision& decision, Outcome& outcome) {
  const bool changes_networks = !decision.former_tenancies.empty() ||
                                decision.counters.next_network > decision.first_new_network.value();
  if (!changes_networks || !decision.rules.subnets_have_holders) return;
  Warning warning = TenantOverlaps(decision).summary();
  if (warning.text.empty()) return;
  constexpr std::uint32_t no_single_row = UINT32_MAX;
  if (auto* const report = std::get_if<ImportReport>(&outcome))
    report->warnings.push_back({no_single_row, std::move(warning.text)});
  else
    decision.warn(std::move(warning));
}

std::string_view requested_tenant(const Decision& decision, const Allocate& command) {
  const bool has_choice = command.where && command.options;
  return has_choice && decision.rules.choices_respect_tenants ? tenant_in(command.options->metadata)
                                                              : std::string_view();
}

std::string_view effective_tenant(const AddressPlan& plan, const Network& network) {
  const Network* const held = tenant_network_at(*plan.vrf(network.vrf), network.prefix);
  return held != nullptr ? tenant_in(metadata_of(*held)) : std::string_view();
}

bool has_other_tenant(const AddressPlan& plan, const Network& network, std::string_view tenant) {
  if (tenant.empty()) return false;
  const std::string_view held = effective_tenant(plan, network);
  return !held.empty() && held != tenant;
}

}  // namespace ipam
