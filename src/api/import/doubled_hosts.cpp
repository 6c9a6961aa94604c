#include "api/import/doubled_hosts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <vector>

#include "api/import/import_rows.hpp"
#include "base/ascii.hpp"
#include "base/unicode.hpp"

namespace api {
namespace {

// The search blocks other requests, so it reads a limited number of existing hosts.
constexpr std::size_t compared_per_network_max = 65'536;
constexpr std::size_t compared_per_import_max = 4 * compared_per_network_max;

// A network that gets named hosts, with the indexes of their rows.
struct HostTarget {
  ipam::NetworkId id;
  ipam::VrfId vrf;
  ipam::Prefix prefix;
  std::vector<std::size_t> rows = {};
};

struct CurrentHosts {
  const ipam::StateMachine& state;

  auto holder(const HostTarget& network, const ipam::Address& address) const {
    return state.allocation_of(address, network.vrf);
  }
  void visit(const HostTarget& network, const auto& visitor) const {
    state.visit_allocations_in(network.id, network.prefix.base, visitor);
  }
};

struct EarlierHosts {
  std::map<ipam::NetworkId, std::map<ipam::Address, ipam::Allocation>> by_network;

  const ipam::Allocation* holder(const HostTarget& network, const ipam::Address& address) const {
    const auto& hosts = by_network.at(network.id);
    const auto after = hosts.upper_bound(address);
    if (after == hosts.begin() || std::prev(after)->second.last < address) return nullptr;
    return &std::prev(after)->second;
  }
  void visit(const HostTarget& network, const auto& visitor) const {
    for (const auto& [address, host] : by_network.at(network.id))
      if (!visitor(host)) return;
  }
};

class DoubledHostSearch {
 public:
  DoubledHostSearch(const ImportedFile& file, const ipam::StateMachine& networks,
                    const Caller& caller)
      : plan_(file.plan), updates_(file.on_conflict == ipam::OnConflict::update) {
    for (std::size_t index = 0; index < plan_.rows.size(); ++index) {
      const transfer::Object& object = plan_.rows[index].object;
      const auto* const host = std::get_if<transfer::AllocationRow>(&object);
      const auto* const network = std::get_if<transfer::NetworkRow>(&object);
      if (network == nullptr && (host == nullptr || host->hostname.empty())) continue;
      const ipam::Vrf* const vrf = networks.vrf(import_vrf_of(host ? host->vrf : network->vrf));
      if (vrf == nullptr || !caller.may_see(vrf->id)) continue;
      if (host == nullptr)
        listed_networks_.emplace(vrf->id, network->prefix);
      else if (const ipam::Network* const home = networks.network_of(host->first, vrf->id))
        targets_.try_emplace(home->id, HostTarget{home->id, vrf->id, home->prefix})
            .first->second.rows.push_back(index);
    }
  }

  const std::map<ipam::NetworkId, HostTarget>& targets() const { return targets_; }

  DoubledHosts warnings(const auto& hosts) && {
    for (const auto& [id, network] : targets_)
      if (compared_ < compared_per_import_max) search(network, hosts);
    return std::move(warnings_);
  }

 private:
  void search(const HostTarget& network, const auto& hosts) {
    // The rows that give a hostname to an address, by hostname in lower case.
    std::map<std::string, std::vector<std::size_t>> new_names;
    // The file confirms or replaces the hostnames of these hosts, so they are no leftovers.
    std::set<ipam::AllocationId> listed;
    for (const std::size_t index : network.rows) {
      const auto& row = std::get<transfer::AllocationRow>(plan_.rows[index].object);
      const auto held = hosts.holder(network, row.first);
      const bool is_same = held && base::equal_ignoring_case(held->hostname, row.hostname);
      if (held && (is_same || updates_)) listed.insert(held->id);
      if (!held || (!is_same && updates_))
        new_names[base::fold_case(row.hostname)].push_back(index);
    }
    if (new_names.empty()) return;
    const std::size_t limit =
        std::min(compared_ + compared_per_network_max, compared_per_import_max);
    hosts.visit(network, [&](const ipam::Allocation& held) {
      const auto rows = new_names.find(base::fold_case(held.hostname));
      if (rows != new_names.end() && !listed.contains(held.id))
        for (const std::size_t index : rows->second) warn(index, held, network);
      return ++compared_ < limit && warnings_.size() < transfer::Findings::errors_max;
    });
  }

  // Returns the network that contains the address once the file's networks exist.
  ipam::Prefix final_network(const ipam::Address& address, const HostTarget& network) const {
    ipam::Prefix prefix{address, address.family == ipam::Family::ipv4 ? 32 : 128};
    for (; prefix.length > network.prefix.length; --prefix.length) {
      prefix.base.value &= prefix.mask();
      if (listed_networks_.contains({network.vrf, prefix})) return prefix;
    }
    return network.prefix;
  }

  void warn(std::size_t index, const ipam::Allocation& held, const HostTarget& network) {
    if (warnings_.contains(index) || warnings_.size() == transfer::Findings::errors_max) return;
    const auto& row = std::get<transfer::AllocationRow>(plan_.rows[index].object);
    const ipam::Prefix shared = final_network(row.first, network);
    if (shared != final_network(held.first, network)) return;
    warnings_[index] = fmt::format(
        "the hostname {0} of {1} is already used by {2} in {3}: if the host has moved, release {2}",
        row.hostname, ipam::to_string(row.first), ipam::to_string(held.first),
        ipam::to_string(shared));
  }

  const ImportPlan& plan_;
  const bool updates_;
  std::map<ipam::NetworkId, HostTarget> targets_;
  std::set<std::pair<ipam::VrfId, ipam::Prefix>> listed_networks_;
  std::size_t compared_ = 0;
  DoubledHosts warnings_;
};

}  // namespace

DoubledHosts find_doubled_hosts(const ImportedFile& file, const ipam::StateMachine& state,
                                const Caller& caller) {
  return DoubledHostSearch(file, state, caller).warnings(CurrentHosts{state});
}

Task<DoubledHosts> find_doubled_hosts_at(Steps& steps, ipam::Revision at, const ImportedFile& file,
                                         const ipam::StateMachine& networks, const Caller& caller) {
  DoubledHostSearch search(file, networks, caller);
  EarlierHosts hosts;
  std::size_t count = 0;
  for (const auto& [id, network] : search.targets()) {
    auto& known = hosts.by_network[id];
    ipam::HostsQuery query{.at = at};
    query.sources.emplace_back().networks.push_back(id);
    while (query.from != query.to && count + known.size() < compared_per_import_max) {
      auto piece = co_await steps.ask<ipam::PieceAt<ipam::Allocation>>(query);
      query.from = piece.next;
      for (ipam::Allocation& host : piece.objects)
        if (host.network_id == id && host.status == ipam::AllocationStatus::allocated)
          known.emplace(host.first, std::move(host));
    }
    count += known.size();
  }
  co_return std::move(search).warnings(hosts);
}

}  // namespace api
