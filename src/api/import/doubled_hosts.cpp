#include "api/import/doubled_hosts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "api/import/import_rows.hpp"
#include "api/import/known_subnets.hpp"
#include "base/unicode.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "ipam/model/addresses/mac.hpp"

namespace api {
namespace {

// The search blocks other requests, so it reads a limited number of existing hosts.
constexpr std::size_t compared_per_network_max = 65'536;
constexpr std::size_t compared_per_import_max = 4 * compared_per_network_max;
constexpr std::size_t macs_per_query_max = 100;

// What identifies a host. A hostname and a name count alike, because a reader chooses between them.
struct HostIdentity {
  std::set<std::string> names;  // with their case folded
  ipam::MacNumber mac = 0;

  HostIdentity(const std::string& hostname, const ipam::AllocationExtras& extras) {
    for (const std::string* const name : {&hostname, &extras.name})
      if (!name->empty()) names.insert(base::fold_case(*name));
    const std::string* const text = ipam::find_value(extras.metadata, ipam::mac_key);
    const auto valid = text != nullptr ? ipam::parse_mac(*text) : std::nullopt;
    if (valid && ipam::is_interface_mac(*valid)) mac = ipam::to_number(*valid);
  }
  explicit HostIdentity(const transfer::AllocationRow& row) : HostIdentity(row.hostname, row) {}
  explicit HostIdentity(const ipam::Allocation& host)
      : HostIdentity(host.hostname, host.extras.value_or_default()) {}

  bool is_empty() const { return names.empty() && mac == 0; }
  bool shares_name(const HostIdentity& other) const {
    return std::ranges::any_of(names, [&](const auto& name) { return other.names.contains(name); });
  }
  bool shares_mac(const HostIdentity& other) const { return mac != 0 && mac == other.mac; }
  void remove(const HostIdentity& other) {
    for (const std::string& name : other.names) names.erase(name);
    if (shares_mac(other)) mac = 0;
  }
};

// A network that gets identified hosts, with the indexes of their rows.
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
  void visit_with_mac(ipam::MacNumber mac, const auto& visitor) const {
    const ipam::Term term = ipam::Term::metadata(ipam::mac_key, ipam::mac_text(mac)).value();
    state.catalog().terms(ipam::Table::allocations).visit(term, 0, [&](std::uint64_t id) {
      const auto host = state.allocation(ipam::AllocationId(id));
      return !host || visitor(*host, state.network(host->network_id)->vrf);
    });
  }
};

struct EarlierHosts {
  std::map<ipam::NetworkId, std::map<ipam::Address, ipam::Allocation>> by_network;
  std::multimap<ipam::MacNumber, std::pair<ipam::Allocation, ipam::VrfId>> by_mac;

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
  void visit_with_mac(ipam::MacNumber mac, const auto& visitor) const {
    for (auto [one, end] = by_mac.equal_range(mac); one != end; ++one)
      if (!visitor(one->second.first, one->second.second)) return;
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
      if (network == nullptr && host == nullptr) continue;
      const ipam::Vrf* const vrf = networks.vrf(import_vrf_of(host ? host->vrf : network->vrf));
      if (vrf == nullptr || !caller.may_see(vrf->id)) continue;
      if (host == nullptr) {
        listed_networks_.emplace(vrf->id, network->prefix);
        continue;
      }
      HostIdentity identity(*host);
      if (identity.is_empty()) continue;
      if (identity.mac != 0 && !identity.names.empty()) rows_by_mac_[identity.mac].push_back(index);
      rows_.emplace(index, IdentifiedRow{vrf->id, identity, identity});
      if (const ipam::Network* const home = networks.network_of(host->first, vrf->id))
        targets_.try_emplace(home->id, HostTarget{home->id, vrf->id, home->prefix})
            .first->second.rows.push_back(index);
    }
  }

  const std::map<ipam::NetworkId, HostTarget>& targets() const { return targets_; }
  std::vector<ipam::MacNumber> macs() const {
    std::vector<ipam::MacNumber> all;
    all.reserve(rows_by_mac_.size());
    for (const auto& entry : rows_by_mac_) all.push_back(entry.first);
    return all;
  }

  DoubledHosts warnings(const auto& hosts) && {
    for (const auto& [id, network] : targets_) compare_with_holders(network, hosts);
    for (const auto& [id, network] : targets_)
      if (may_continue()) search(network, hosts);
    for (const auto& [mac, indexes] : rows_by_mac_)
      if (may_continue()) search_other_networks(mac, indexes, hosts);
    return std::move(warnings_);
  }

 private:
  struct IdentifiedRow {
    ipam::VrfId vrf;
    HostIdentity identity;
    HostIdentity added;  // the part that the row gives to its address
  };

  const transfer::AllocationRow& host_at(std::size_t index) const {
    return std::get<transfer::AllocationRow>(plan_.rows[index].object);
  }
  bool may_continue() const {
    return compared_ < compared_per_import_max && warnings_.size() < transfer::Findings::errors_max;
  }

  void compare_with_holders(const HostTarget& network, const auto& hosts) {
    for (const std::size_t index : network.rows) {
      const auto held = hosts.holder(network, host_at(index).first);
      if (!held) continue;
      IdentifiedRow& row = rows_.at(index);
      const HostIdentity stored(*held);
      if (updates_ || stored.shares_name(row.identity) || stored.shares_mac(row.identity))
        listed_.insert(held->id);
      row.added.remove(updates_ ? stored : row.identity);
    }
  }

  void search(const HostTarget& network, const auto& hosts) {
    std::multimap<std::string, std::size_t> new_names;
    std::multimap<ipam::MacNumber, std::size_t> new_macs;
    for (const std::size_t index : network.rows) {
      const HostIdentity& added = rows_.at(index).added;
      for (const std::string& name : added.names) new_names.emplace(name, index);
      if (added.mac != 0) new_macs.emplace(added.mac, index);
    }
    if (new_names.empty() && new_macs.empty()) return;
    const std::size_t limit = compared_ + compared_per_network_max;
    hosts.visit(network, [&](const ipam::Allocation& held) {
      // Many rows can have one name, so each is compared only with the first such host.
      const auto match = [&](auto& rows, const auto& key) {
        for (auto [one, end] = rows.equal_range(key); one != end; ++one)
          warn_within(one->second, held, network);
        rows.erase(key);
      };
      if (!listed_.contains(held.id)) {
        const HostIdentity stored(held);
        for (const std::string& name : stored.names) match(new_names, name);
        match(new_macs, stored.mac);
      }
      return ++compared_ < limit && may_continue();
    });
  }

  void search_other_networks(ipam::MacNumber mac, std::vector<std::size_t> indexes,
                             const auto& hosts) {
    std::erase_if(indexes, [this](std::size_t index) { return rows_.at(index).added.is_empty(); });
    if (indexes.empty()) return;
    hosts.visit_with_mac(mac, [&](const ipam::Allocation& held, ipam::VrfId vrf) {
      const HostIdentity stored(held);
      for (const std::size_t index : indexes) {
        const IdentifiedRow& row = rows_.at(index);
        if (row.vrf == vrf && held.first.family == host_at(index).first.family &&
            !listed_.contains(held.id) && stored.shares_mac(row.identity) &&
            stored.shares_name(row.identity))
          warn(index, held, name_text(index, stored) + " and the MAC address", "are", "");
      }
      compared_ += indexes.size();
      return may_continue();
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

  // REQUIRES: the row shares a name with `stored`.
  std::string name_text(std::size_t index, const HostIdentity& stored) const {
    const transfer::AllocationRow& row = host_at(index);
    return stored.names.contains(base::fold_case(row.hostname))
               ? "the hostname " + row.hostname
               : fmt::format("the name {:?}", row.name);
  }

  void warn_within(std::size_t index, const ipam::Allocation& held, const HostTarget& network) {
    const ipam::Prefix shared = final_network(host_at(index).first, network);
    if (shared != final_network(held.first, network)) return;
    const HostIdentity stored(held);
    warn(
        index, held,
        stored.shares_name(rows_.at(index).identity) ? name_text(index, stored) : "the MAC address",
        "is", " in " + ipam::to_string(shared));
  }

  void warn(std::size_t index, const ipam::Allocation& held, std::string_view subject,
            std::string_view verb, std::string_view place) {
    if (warnings_.contains(index) || warnings_.size() == transfer::Findings::errors_max) return;
    const transfer::AllocationRow& row = host_at(index);
    const std::string old = ipam::to_string(held.first);
    warnings_[index] = {
        .position = plan_.rows[index].position,
        .text = fmt::format("{} of {} {} already used by {}{}: if both are the same host, release "
                            "the address that it has left",
                            subject, ipam::to_string(row.first), verb, old, place),
        .source = plan_.rows[index].source,
        .earlier_host = transfer::EarlierHost{old, vrf_name_or_default(row.vrf)}};
  }

  const ImportPlan& plan_;
  const bool updates_;
  std::map<std::size_t, IdentifiedRow> rows_;                        // by their index in the plan
  std::map<ipam::MacNumber, std::vector<std::size_t>> rows_by_mac_;  // those with a name
  std::map<ipam::NetworkId, HostTarget> targets_;
  std::set<std::pair<ipam::VrfId, ipam::Prefix>> listed_networks_;
  // The file confirms or replaces these hosts, so they are no leftovers.
  std::set<ipam::AllocationId> listed_;
  std::size_t compared_ = 0;
  DoubledHosts warnings_;
};

// The history finds a host by its former MAC addresses, and the state by its current one.
ipam::HostSource source_with_macs(const ipam::StateMachine& state,
                                  std::span<const ipam::MacNumber> macs, std::size_t& count) {
  ipam::HostSource source;
  for (const ipam::MacNumber mac : macs) {
    source.terms.push_back({std::string(ipam::mac_key), ipam::mac_text(mac)});
    CurrentHosts{state}.visit_with_mac(mac, [&](const ipam::Allocation& host, ipam::VrfId) {
      source.ids.push_back(host.id);
      return ++count < compared_per_import_max;
    });
  }
  return source;
}

// `macs` is sorted. The references must outlive the coroutine.
Task<> read_hosts_with_macs(Steps& steps, ipam::Revision at, std::vector<ipam::MacNumber> macs,
                            EarlierHosts& hosts) {
  std::map<ipam::NetworkId, ipam::VrfId> vrfs;
  std::size_t count = 0;
  for (std::size_t begin = 0; begin < macs.size(); begin += macs_per_query_max) {
    const auto some = std::span<const ipam::MacNumber>(macs).subspan(
        begin, std::min(macs_per_query_max, macs.size() - begin));
    ipam::HostsQuery query{.at = at};
    query.sources.push_back(source_with_macs(steps.state(), some, count));
    while (query.from != query.to && count < compared_per_import_max) {
      auto piece = co_await steps.ask<ipam::PieceAt<ipam::Allocation>>(query);
      query.from = piece.next;
      count += piece.objects.size();
      for (ipam::Allocation& host : piece.objects) {
        const ipam::MacNumber mac = ipam::planned_mac_of(host);
        if (host.status != ipam::AllocationStatus::allocated ||
            !std::ranges::binary_search(some, mac))
          continue;
        const ipam::NetworkId id = host.network_id;
        if (!vrfs.contains(id)) {
          const ipam::AtQuery<ipam::Network> own{.at = at, .from = id, .to = id + 1};
          const auto found = co_await steps.ask<ipam::PieceAt<ipam::Network>>(own);
          vrfs[id] = found.objects.empty() ? ipam::VrfId() : found.objects.front().vrf;
        }
        hosts.by_mac.emplace(mac, std::pair(std::move(host), vrfs[id]));
      }
    }
  }
}

}  // namespace

Task<std::map<ipam::Address, ipam::Allocation>> read_hosts_at(Steps& steps, ipam::Revision at,
                                                              ipam::NetworkId id,
                                                              std::size_t enough) {
  std::map<ipam::Address, ipam::Allocation> hosts;
  ipam::HostsQuery query{.at = at};
  query.sources.emplace_back().networks.push_back(id);
  while (query.from != query.to && hosts.size() < enough) {
    auto piece = co_await steps.ask<ipam::PieceAt<ipam::Allocation>>(query);
    query.from = piece.next;
    for (ipam::Allocation& host : piece.objects)
      if (host.network_id == id && host.status == ipam::AllocationStatus::allocated)
        hosts.emplace(host.first, std::move(host));
  }
  co_return hosts;
}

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
    hosts.by_network[id] = co_await read_hosts_at(
        steps, at, id, compared_per_import_max - std::min(count, compared_per_import_max));
    count += hosts.by_network[id].size();
  }
  co_await read_hosts_with_macs(steps, at, search.macs(), hosts);
  co_return std::move(search).warnings(hosts);
}

}  // namespace api
