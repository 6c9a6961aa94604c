#include "syncer/dns/plan.hpp"

#include <algorithm>
#include <iterator>

#include "transfer/export/zone_record.hpp"

namespace syncer::dns {

void Plan::load(const Network& network) {
  networks_[network.id] = network;
  if (network.settings != Settings()) configured_[network.prefix] = network.id;
}

void Plan::erase_network(std::uint64_t id) {
  const auto network = networks_.find(id);
  // During a split or a merge, another network may already have taken the prefix.
  const auto configured = configured_.find(network->second.prefix);
  if (configured != configured_.end() && configured->second == id) configured_.erase(configured);
  networks_.erase(network);
}

std::optional<std::vector<HostChange>> Plan::apply(const Event& event) {
  std::vector<HostChange> changes;
  if (event.revision <= revision_) return changes;
  revision_ = event.revision;
  std::set<ipam::Prefix> affected;
  const std::uint64_t existing_id_max = network_id_max_;
  for (const Network& network : event.networks) {
    network_id_max_ = std::max(network_id_max_, network.id);
    const bool is_ours = network.vrf == vrf_;
    if (const auto known = networks_.find(network.id); known != networks_.end()) {
      const Network& old = known->second;
      if (is_ours && old.prefix == network.prefix && old.settings == network.settings) continue;
      affected.insert(old.prefix);
      erase_network(network.id);
    } else if (is_ours && network.id <= existing_id_max) {
      return std::nullopt;
    }
    if (!is_ours) continue;
    load(network);
    if (network.settings != Settings()) affected.insert(network.prefix);
  }
  for (const Allocation& allocation : event.allocations) put(allocation, &changes);
  for (const ipam::Prefix& prefix : affected) refresh(prefix, changes);
  return changes;
}

void Plan::put(const Allocation& allocation, std::vector<HostChange>* changes) {
  const auto network = networks_.find(allocation.network);
  const bool is_kept = network != networks_.end() && !allocation.hostname.empty();
  Entry entry{allocation};
  if (is_kept) entry.name = name_of(allocation, network->second);
  if (const auto known = allocations_.find(allocation.id); known != allocations_.end()) {
    const Allocation& old = known->second.allocation;
    if (old.address == allocation.address && old.is_lease == allocation.is_lease &&
        known->second.name == entry.name)
      changes = nullptr;
    if (changes != nullptr && known->second.name)
      changes->push_back({{old.address, *known->second.name, old.is_lease}, false});
    by_address_.erase({old.address, old.id});
    allocations_.erase(known);
  }
  if (!is_kept) return;
  if (changes != nullptr && entry.name)
    changes->push_back({{allocation.address, *entry.name, allocation.is_lease}, true});
  by_address_.emplace(allocation.address, allocation.id);
  allocations_.emplace(allocation.id, std::move(entry));
}

void Plan::refresh(const ipam::Prefix& prefix, std::vector<HostChange>& changes) {
  auto next = by_address_.lower_bound({prefix.base, 0});
  while (next != by_address_.end() && prefix.contains(next->first)) {
    const Allocation allocation = allocations_.at(next->second).allocation;
    ++next;
    put(allocation, &changes);
  }
}

std::optional<std::string> Plan::name_of(const Allocation& allocation,
                                         const Network& network) const {
  Settings settings = allocation.settings;
  for (ipam::Prefix prefix = network.prefix; prefix.length >= 0 && !configured_.empty();
       --prefix.length) {
    prefix.base.value &= prefix.mask();
    const auto found = configured_.find(prefix);
    if (found == configured_.end()) continue;
    const Settings& outer = networks_.at(found->second).settings;
    if (settings.domain.empty()) settings.domain = outer.domain;
    if (!settings.is_synced) settings.is_synced = outer.is_synced;
  }
  if (!settings.is_synced.value_or(true)) return std::nullopt;
  return transfer::qualified_name(allocation.hostname,
                                  settings.domain.empty() ? domain_ : settings.domain);
}

void Plan::for_each_host(const std::function<void(const Host&)>& visit) const {
  Host host;
  for (const auto& [id, entry] : allocations_) {
    if (!entry.name) continue;
    host.address = entry.allocation.address;
    host.name = *entry.name;
    host.is_lease = entry.allocation.is_lease;
    visit(host);
  }
}

std::function<bool(const ipam::Address&)> Plan::address_space() const {
  std::set<ipam::Prefix> sorted;
  for (const auto& [id, network] : networks_) sorted.insert(network.prefix);
  std::map<ipam::Address, ipam::Prefix> outermost;
  for (const ipam::Prefix& prefix : sorted)
    if (outermost.empty() || !outermost.rbegin()->second.contains(prefix))
      outermost.emplace(prefix.base, prefix);
  return [outermost = std::move(outermost)](const ipam::Address& address) {
    const auto after = outermost.upper_bound(address);
    return after != outermost.begin() && std::prev(after)->second.contains(address);
  };
}

}  // namespace syncer::dns
