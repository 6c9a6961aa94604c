#include "syncer/dns/plan.hpp"

#include <algorithm>

#include "base/ascii.hpp"
#include "transfer/export/zone_record.hpp"

namespace syncer::dns {
namespace {

// Returns the reversed name followed by a dot, which is its key in Plan::by_name_. With this
// encoding, the keys of all names in a zone begin with the key of the zone.
std::string backwards(std::string_view name) {
  return std::string(name.rbegin(), name.rend()) + '.';
}

}  // namespace

void Plan::load(const Network& network) {
  networks_[network.id] = network;
  prefixes_.insert(network.prefix);
  if (network.settings != Settings()) configured_[network.prefix] = network.id;
}

void Plan::erase_network(std::uint64_t id) {
  const auto network = networks_.find(id);
  // Remove the entry only if it still belongs to this network. During a split or a merge, another
  // network may already have the same prefix.
  const auto configured = configured_.find(network->second.prefix);
  if (configured != configured_.end() && configured->second == id) configured_.erase(configured);
  prefixes_.erase(prefixes_.find(network->second.prefix));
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
  track_unnamed(allocation);
  const auto network = networks_.find(allocation.network);
  std::optional<Host> host;
  if (network != networks_.end() && !allocation.hostname.empty())
    host = host_of(allocation, network->second.prefix, settings_of(allocation), domain_);
  if (const auto known = allocations_.find(allocation.id); known != allocations_.end()) {
    const Host& old = known->second.host;
    if (host == old) changes = nullptr;
    if (changes != nullptr) changes->push_back({old, ending_of(allocation)});
    by_address_.erase({old.address, allocation.id});
    index(old, false);
    allocations_.erase(known);
  }
  if (!host) return;
  if (changes != nullptr) changes->push_back({*host});
  by_address_.emplace(allocation.address, allocation.id);
  index(*host, true);
  allocations_.emplace(allocation.id, Entry{allocation, *std::move(host)});
}

void Plan::track_unnamed(const Allocation& allocation) {
  if (const auto known = unnamed_.find(allocation.id); known != unnamed_.end()) {
    unnamed_addresses_.erase(unnamed_addresses_.find(known->second));
    unnamed_.erase(known);
  }
  if (!allocation.is_unnamed || allocation.is_lease || !networks_.contains(allocation.network) ||
      transfer::dns::publication_of(allocation.settings.sync) != Publication::on)
    return;
  unnamed_.emplace(allocation.id, allocation.address);
  unnamed_addresses_.insert(allocation.address);
}

bool Plan::has_unnamed_host_at(const ipam::Address& address) const {
  return unnamed_addresses_.contains(address) && contains(address) &&
         transfer::dns::publication_of(settings_of({.address = address}).sync) == Publication::on;
}

void Plan::index(const Host& host, bool is_added) {
  if (!has_name_index_) return;
  const auto update = [&](std::string_view name) {
    if (is_added)
      by_name_.emplace(backwards(name), host.allocation);
    else
      by_name_.erase({backwards(name), host.allocation});
  };
  update(host.name);
  for (const std::string& alias : host.aliases) update(alias);
}

void Plan::index_names() {
  if (std::exchange(has_name_index_, true)) return;
  for (const auto& [id, entry] : allocations_) index(entry.host, true);
}

void Plan::refresh(const ipam::Prefix& prefix, std::vector<HostChange>& changes) {
  auto next = by_address_.lower_bound({prefix.base, 0});
  while (next != by_address_.end() && prefix.contains(next->first)) {
    const Allocation allocation = allocations_.at(next->second).allocation;
    ++next;
    put(allocation, &changes);
  }
}

Settings Plan::settings_of(const Allocation& allocation) const {
  Settings settings = allocation.settings;
  if (configured_.empty()) return settings;
  // The network of an ended allocation may have been deleted, but the settings of the enclosing
  // networks still apply.
  const auto network = networks_.find(allocation.network);
  const int own_length = network != networks_.end() ? network->second.prefix.length
                                                    : ipam::bits_of(allocation.address.family);
  for (int length = own_length; length >= 0; --length) {
    const auto found = configured_.find(prefix_around(allocation.address, length));
    if (found != configured_.end()) settings.inherit(networks_.at(found->second).settings);
  }
  return settings;
}

Host Plan::by_former_rules(const Host& host) const {
  const Allocation& allocation = allocations_.at(host.allocation).allocation;
  const Settings settings = settings_of(allocation);
  Host former = host;
  former.name = transfer::qualified_name(allocation.hostname,
                                         settings.domain.empty() ? domain_ : settings.domain);
  former.aliases.clear();
  former.publication =
      base::equal_ignoring_case(settings.sync, "off") ? Publication::off : Publication::on;
  return former;
}

const Allocation* Plan::find(std::uint64_t id) const {
  const auto found = allocations_.find(id);
  return found != allocations_.end() ? &found->second.allocation : nullptr;
}

Ending Plan::ending_of(const Allocation& latest) const {
  const Publication publication = transfer::dns::publication_of(settings_of(latest).sync);
  return {latest.is_lease,
          publication == Publication::keep || publication == Publication::unknown_word};
}

void Plan::for_each_host(const HostVisitor& visit) const {
  for (const auto& [id, entry] : allocations_) visit(entry.host);
}

void Plan::for_each_host_in(const ipam::Prefix& prefix, const HostVisitor& visit) const {
  for (auto next = by_address_.lower_bound({prefix.base, 0});
       next != by_address_.end() && prefix.contains(next->first); ++next)
    visit(allocations_.at(next->second).host);
}

void Plan::for_each_host_below(std::string_view zone, const HostVisitor& visit) const {
  if (!has_name_index_) return for_each_host(visit);
  const std::string start = backwards(zone);
  std::set<std::uint64_t> ids;
  for (auto next = by_name_.lower_bound({start, 0});
       next != by_name_.end() && next->first.starts_with(start); ++next)
    ids.insert(next->second);
  for (const std::uint64_t id : ids) visit(allocations_.at(id).host);
}

bool Plan::contains(const ipam::Address& address) const {
  for (int length = 0; length <= ipam::bits_of(address.family); ++length)
    if (prefixes_.contains(prefix_around(address, length))) return true;
  return false;
}

}  // namespace syncer::dns
