#include "netbox/core/nat_fields.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "ipam/index/access/permissions.hpp"
#include "ipam/index/lookups/nat_index.hpp"
#include "ipam/model/catalog/vlan.hpp"

namespace netbox {
namespace {

// An address has one inside host, so only a mistake gives it many.
constexpr std::size_t inside_hosts_max = 16;

std::vector<ipam::NatEntry> netbox_entries_of(const ipam::Metadata& metadata) {
  const std::string* const value = ipam::find_value(metadata, ipam::nat_netbox_key);
  auto entries = value != nullptr ? ipam::parse_nat(*value) : std::nullopt;
  return entries ? *std::move(entries) : std::vector<ipam::NatEntry>();
}

void store_netbox_entries(ipam::Metadata& metadata, const std::vector<ipam::NatEntry>& entries) {
  std::string value;
  for (const ipam::NatEntry& entry : entries)
    value += (value.empty() ? "" : " ") + ipam::to_string(entry);
  if (!value.empty()) {
    metadata[std::string(ipam::nat_netbox_key)] = value;
    return;
  }
  metadata.erase(std::string(ipam::nat_netbox_key));
  if (!ipam::has_nat(metadata)) metadata.erase(std::string(ipam::nat_vrf_key));
}

bool is_shown_address(const ipam::StateMachine& state, const api::Caller& caller,
                      const ipam::Allocation& host) {
  return host.first == host.last && caller.network(state, host.network_id) != nullptr;
}

// An allocator may not edit a host at an address that only an editor may allocate.
bool may_edit_host(const ipam::StateMachine& state, const api::Caller& caller,
                   const ipam::Allocation& host) {
  const ipam::Network& network = *state.network(host.network_id);
  const ipam::UsableRange usable = ipam::usable_range(network.prefix, network.is_pool());
  const bool is_withheld = host.first < usable.first || usable.last < host.first ||
                           network.gateway() == host.first ||
                           state.reservation_of(host.first, network.vrf) != nullptr;
  const ipam::Role needed = is_withheld ? ipam::Role::editor : ipam::Role::allocator;
  if (!caller.has_grants) return caller.has_role(needed);
  return ipam::includes(caller.permissions(state).role_at(state.position(network)), needed);
}

}  // namespace

std::vector<ipam::Allocation> inside_hosts_of(const ipam::StateMachine& state,
                                              const api::Caller& caller, ipam::VrfId vrf,
                                              const ipam::Address& outside) {
  std::vector<ipam::Allocation> hosts;
  const ipam::NatEntry wanted{outside};
  const auto& mappings = state.nat().mappings();
  for (auto it = mappings.lower_bound({wanted});
       it != mappings.end() && it->entry == wanted && hosts.size() < inside_hosts_max; ++it)
    if (auto host = state.allocation(it->host);
        host && std::ranges::contains(netbox_entries_of(ipam::metadata_of(*host)), wanted) &&
        is_shown_address(state, caller, *host) && state.nat().outside_vrf(*it) == vrf)
      hosts.push_back(*std::move(host));
  return hosts;
}

std::vector<ipam::Allocation> outside_hosts_of(const ipam::StateMachine& state,
                                               const api::Caller& caller, ipam::VrfId vrf,
                                               const ipam::Allocation& inside) {
  std::vector<ipam::Allocation> hosts;
  const ipam::Metadata& metadata = ipam::metadata_of(inside);
  for (const ipam::NatEntry& entry : netbox_entries_of(metadata)) {
    const ipam::VrfId outside_vrf = state.nat().outside_vrf(ipam::nat_of(metadata), vrf);
    if (entry.has_ports() || !outside_vrf) continue;
    if (auto host = state.allocation_of(entry.outside, outside_vrf);
        host && is_shown_address(state, caller, *host))
      hosts.push_back(*std::move(host));
  }
  return hosts;
}

bool serves_nat_fields(std::string_view key, const ipam::Metadata& metadata) {
  return key == ipam::nat_netbox_key ||
         (key == ipam::nat_vrf_key && ipam::find_value(metadata, ipam::nat_netbox_key) != nullptr &&
          ipam::find_value(metadata, ipam::nat_key) == nullptr);
}

ipam::Metadata& NatEdits::metadata_for(const ipam::Allocation& host) {
  return edits_.try_emplace(host.id, Edit{host, ipam::metadata_of(host)}).first->second.metadata;
}

void NatEdits::remove(const ipam::Allocation& host, const ipam::Address& outside) {
  ipam::Metadata& metadata = metadata_for(host);
  std::vector<ipam::NatEntry> entries = netbox_entries_of(metadata);
  std::erase(entries, ipam::NatEntry{outside});
  store_netbox_entries(metadata, entries);
}

std::expected<void, std::string> NatEdits::set_inside(const ipam::StateMachine& state,
                                                      const api::Caller& caller, ipam::VrfId vrf,
                                                      const ipam::Address& outside,
                                                      ipam::AllocationId inside) {
  const std::vector<ipam::Allocation> present = inside_hosts_of(state, caller, vrf, outside);
  if (std::ranges::contains(present, inside, &ipam::Allocation::id)) return {};
  for (const ipam::Allocation& host : present) remove(host, outside);
  if (!inside) return {};
  const auto host = state.allocation(inside);
  if (!host || !is_shown_address(state, caller, *host))
    return std::unexpected(fmt::format("no IP address has the id {}", inside.value()));
  const ipam::VrfId home = state.network(host->network_id)->vrf;
  if (home == vrf && host->first == outside)
    return std::unexpected("an IP address cannot be its own inside address");
  ipam::Metadata& metadata = metadata_for(*host);
  if (state.nat().outside_vrf(ipam::nat_of(metadata), home) != vrf) {
    if (ipam::has_nat(metadata))
      return std::unexpected(fmt::format(
          "{} already has outside addresses in another VRF, and all of them must be in one",
          ipam::to_string(host->first)));
    metadata[std::string(ipam::nat_vrf_key)] = state.vrf(vrf)->name;
  }
  std::vector<ipam::NatEntry> entries = netbox_entries_of(metadata);
  entries.push_back({outside});
  store_netbox_entries(metadata, entries);
  return {};
}

void NatEdits::forget_outside(const ipam::StateMachine& state, const api::Caller& caller,
                              const ipam::Allocation& outside) {
  const ipam::Network* const network = caller.network(state, outside.network_id);
  if (network == nullptr) return;
  for (const ipam::Allocation& host : inside_hosts_of(state, caller, network->vrf, outside.first))
    if (may_edit_host(state, caller, host)) remove(host, outside.first);
}

std::vector<ipam::Operation> NatEdits::operations_beside(
    const std::vector<ipam::Operation>& operations) const {
  std::vector<ipam::Operation> added;
  if (edits_.empty()) return added;
  std::set<ipam::AllocationId> released;
  std::set<ipam::AllocationId> edited;
  for (const ipam::Operation& one : operations) {
    if (const auto* const end = std::get_if<ipam::Release>(&one.body)) released.insert(end->id);
    if (const auto* const edit = std::get_if<ipam::UpdateAllocation>(&one.body))
      edited.insert(edit->id);
  }
  for (const auto& [id, edit] : edits_) {
    if (released.contains(id)) continue;
    ipam::MetadataPatch patch;
    for (const std::string_view key : {ipam::nat_netbox_key, ipam::nat_vrf_key}) {
      const std::string* const value = ipam::find_value(edit.metadata, key);
      patch.entries.emplace(key, value != nullptr ? std::optional(*value) : std::nullopt);
    }
    added.push_back({ipam::UpdateAllocation{.id = id, .metadata = std::move(patch)}, {}});
    if (!edited.contains(id)) added.back().if_revision = edit.before.revision;
  }
  return added;
}

}  // namespace netbox
