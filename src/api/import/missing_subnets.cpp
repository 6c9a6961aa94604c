#include "api/import/missing_subnets.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <deque>
#include <iterator>

#include "api/import/import_rows.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/model/addresses/gateway_marks.hpp"
#include "ipam/model/imports/export_stamp.hpp"
#include "transfer/rows/plan.hpp"
#include "transfer/rows/range_set.hpp"

namespace api {
namespace {

constexpr int proposed_ipv4_length = 24;
constexpr int proposed_ipv6_length = 64;
constexpr int proposed_growth_bits_max = 16;  // up to a /8 or a /48

ipam::Prefix subnet_around(const ipam::Address& address, int length) {
  ipam::Prefix prefix{address, length};
  prefix.base.value &= prefix.mask();
  return prefix;
}

struct NeededSubnet {
  std::string vrf;
  ipam::Address address;
  ipam::Address last;
  int length_min = 0;  // that of the network which the row names
};

std::optional<NeededSubnet> subnet_needed_by(const transfer::Object& object) {
  if (const auto* const host = std::get_if<transfer::AllocationRow>(&object))
    return NeededSubnet{host->vrf, host->first, host->last,
                        host->has_network ? host->network.length : 0};
  if (const auto* const range = std::get_if<transfer::ReservationRow>(&object))
    return NeededSubnet{range->vrf, range->first, range->last};
  return std::nullopt;
}

// Shortens the proposed length until one subnet holds all addresses of the row.
void propose_length_for(const NeededSubnet& needed, SubnetLengths& proposed) {
  const bool is_ipv4 = needed.address.family == ipam::Family::ipv4;
  const int usual = is_ipv4 ? proposed_ipv4_length : proposed_ipv6_length;
  int& length = proposed.try_emplace(needed.address.family, usual).first->second;
  while (length > usual - proposed_growth_bits_max &&
         !subnet_around(needed.address, length).contains(needed.last))
    --length;
}

std::string vrf_name_or_default(const std::string& vrf) {
  return vrf.empty() ? std::string(ipam::vrf_default_name) : vrf;
}

// The networks of the address plan, and those that the import adds.
class KnownSubnets {
 public:
  struct Subnet {
    ipam::Prefix prefix;
    const ipam::Network* stored = nullptr;
    transfer::NetworkRow* row = nullptr;
    bool is_made_for_hosts = false;

    bool is_container() const {
      return stored != nullptr ? stored->status() == ipam::NetworkStatus::container
                               : row->status == "container";
    }
    std::uint32_t quarantine_seconds() const {
      return std::max(stored != nullptr ? stored->quarantine_seconds : 0,
                      row != nullptr ? row->quarantine_seconds : 0);
    }
  };

  KnownSubnets(const ipam::StateMachine& state, const Caller& caller)
      : state_(state), caller_(caller) {}

  // REQUIRES: the row does not move while this object is used.
  void add(transfer::NetworkRow& row, bool is_made_for_hosts) {
    const ipam::Vrf* const vrf = visible(row.vrf);
    const ipam::Network* const stored = vrf ? state_.network(row.prefix, vrf->id) : nullptr;
    added_.try_emplace({vrf_name_or_default(row.vrf), row.prefix},
                       Subnet{row.prefix, stored, &row, is_made_for_hosts});
    lengths_.insert(row.prefix.length);
  }

  // Returns the most specific network that contains the address.
  std::optional<Subnet> around(const std::string& vrf_name, const ipam::Address& address) const {
    const ipam::Vrf* const vrf = visible(vrf_name);
    const ipam::Network* const stored = vrf ? state_.network_of(address, vrf->id) : nullptr;
    for (const int length : lengths_) {
      if (stored != nullptr && length < stored->prefix.length) break;
      if (length > ipam::bits_of(address.family)) continue;
      const auto found =
          added_.find({vrf_name_or_default(vrf_name), subnet_around(address, length)});
      if (found != added_.end()) return found->second;
    }
    if (stored == nullptr) return std::nullopt;
    return Subnet{stored->prefix, stored};
  }

  bool is_taken(const std::string& vrf_name, const ipam::Address& address) const {
    const ipam::Vrf* const vrf = visible(vrf_name);
    return vrf != nullptr && (state_.allocation_of(address, vrf->id) ||
                              state_.reservation_of(address, vrf->id) != nullptr);
  }

  // Unlike is_taken(), this does not count a lease.
  bool is_protected(const std::string& vrf_name, const ipam::Address& address) const {
    const ipam::Vrf* const vrf = visible(vrf_name);
    if (vrf == nullptr) return false;
    const auto host = state_.allocation_of(address, vrf->id);
    return (host && !host->expires_at) || state_.reservation_of(address, vrf->id) != nullptr;
  }

  // Returns whether a new subnet would enclose a network, or take addresses that are in use.
  bool encloses_objects(const std::string& vrf_name, const ipam::Prefix& prefix) const {
    const std::string name = vrf_name_or_default(vrf_name);
    const auto next = added_.lower_bound({name, prefix});
    if (next != added_.end() && next->first.first == name && prefix.contains(next->first.second))
      return true;
    const ipam::Vrf* const vrf = visible(vrf_name);
    if (vrf == nullptr) return false;
    bool is_found = is_taken(vrf_name, prefix.base);
    const auto note = [&](const ipam::Address& address) {
      is_found = is_found || prefix.contains(address);
      return false;
    };
    state_.visit_networks_from(vrf->id, prefix,
                               [&](const ipam::Network& one) { return note(one.prefix.base); });
    const ipam::Network* const parent = state_.network_of(prefix.base, vrf->id);
    if (parent == nullptr) return is_found;
    if (const auto gateway = parent->gateway()) note(*gateway);
    state_.visit_allocations_in(parent->id, prefix.base,
                                [&](const ipam::Allocation& one) { return note(one.first); });
    state_.visit_reservations_in(parent->id, prefix.base.value,
                                 [&](const ipam::Reservation& one) { return note(one.first); });
    return is_found;
  }

 private:
  const ipam::Vrf* visible(const std::string& name) const {
    const ipam::Vrf* const vrf = state_.vrf(import_vrf_of(name));
    return vrf != nullptr && caller_.may_see(vrf->id) ? vrf : nullptr;
  }

  const ipam::StateMachine& state_;
  const Caller& caller_;
  std::map<std::pair<std::string, ipam::Prefix>, Subnet> added_;
  std::set<int, std::greater<>> lengths_;
};

// The addresses of the file's hosts and ranges in each VRF.
class ListedAddresses {
 public:
  explicit ListedAddresses(const std::vector<transfer::Row>& rows) : rows_(rows) {}

  bool has(const std::string& vrf, const ipam::Address& address) {
    if (by_vrf_.empty())  // Most imports never get here.
      for (const transfer::Row& row : rows_)
        if (const auto one = subnet_needed_by(row.object))
          (void)by_vrf_[vrf_name_or_default(one->vrf)].add({one->address, one->last});
    return by_vrf_[vrf_name_or_default(vrf)].contains(address);
  }

 private:
  const std::vector<transfer::Row>& rows_;
  std::map<std::string, transfer::RangeSet> by_vrf_;
};

// A container accepts a row at either end of a new subnet, which the subnet could refuse.
bool is_obstructed(const std::string& vrf, const ipam::Prefix& prefix, const KnownSubnets& known,
                   ListedAddresses& listed) {
  return known.encloses_objects(vrf, prefix) ||
         (prefix.length < ipam::bits_of(prefix.base.family) - 1 &&
          (listed.has(vrf, prefix.base) || listed.has(vrf, prefix.last())));
}

// Returns a text such as "10.0.0.0/8, 172.16.0.0/12".
std::string blocks_text(const std::set<ipam::Prefix>& blocks) {
  constexpr std::size_t listed_max = 5;
  std::vector<std::string> names;
  for (const ipam::Prefix& block : blocks)
    if (names.size() < listed_max) names.push_back(ipam::to_string(block));
  const std::size_t more = blocks.size() - names.size();
  return fmt::format("{}{}", fmt::join(names, ", "),
                     more > 0 ? fmt::format(" and {} more", more) : "");
}

// Warns about new hosts in a container, or in a network that is larger than `lengths` asks for.
// The subnets in `obstructed` have their own warnings.
void warn_of_hosts_in_blocks(ImportPlan& plan, const SubnetLengths& lengths,
                             const std::set<ipam::Prefix>& obstructed, const KnownSubnets& known,
                             ListedAddresses& listed) {
  std::set<ipam::Prefix> containers;
  std::set<ipam::Prefix> larger;
  for (const transfer::Row& row : plan.rows) {
    const auto* const host = std::get_if<transfer::AllocationRow>(&row.object);
    if (host == nullptr || ipam::parse_export_stamp(transfer::revision_in(row.object))) continue;
    const auto parent = known.around(host->vrf, host->first);
    const int own_length = host->has_network ? host->network.length : 0;
    if (!parent || parent->prefix.length < own_length) continue;
    const ipam::Family family = host->first.family;
    const bool is_asked = lengths.contains(family);
    const int usual = family == ipam::Family::ipv4 ? proposed_ipv4_length : proposed_ipv6_length;
    const int length = host->has_network ? own_length : is_asked ? lengths.at(family) : usual;
    const ipam::Prefix subnet = subnet_around(host->first, length);
    const bool is_larger = parent->prefix.length < length;
    if (!(parent->is_container() || (is_asked && is_larger)) || obstructed.contains(subnet) ||
        known.is_taken(host->vrf, host->first))
      continue;
    (parent->is_container() ? containers : larger).insert(parent->prefix);
    if (!is_asked && is_larger && !plan.container_remedy.contains(family) &&
        subnet.contains(host->last) && !is_obstructed(host->vrf, subnet, known, listed))
      plan.container_remedy.emplace(family, length);
  }
  if (!plan.container_remedy.empty()) plan.container_remedy.insert(lengths.begin(), lengths.end());
  if (!containers.empty())
    plan.warnings.push_back({0, fmt::format("{}{} {}", hosts_in_container_mark,
                                            containers.size() > 1 ? "s" : "",
                                            blocks_text(containers))});
  if (!larger.empty())
    plan.warnings.push_back(
        {0, fmt::format("new hosts go directly into {}, because an import creates subnets only in "
                        "a container or outside all networks",
                        blocks_text(larger))});
}

struct HostGateway {
  const transfer::Row* row;
  ipam::Address address;
  bool is_mapped;
};

std::vector<HostGateway> host_gateways_of(const std::vector<transfer::Row>& rows) {
  std::vector<HostGateway> gateways;
  for (const transfer::Row& row : rows)
    if (std::holds_alternative<transfer::AllocationRow>(row.object))
      for (const ipam::RowRouter& router : row.hints.routers)
        gateways.push_back({&row, router.address, router.is_mapped});
  return gateways;
}

// Gives a new subnet the first gateway that its hosts name, and returns reservations for the other
// routers. Unless the user mapped the column, only the subnets made for these hosts are changed.
std::vector<transfer::Row> apply_host_gateways(ImportPlan& plan, const KnownSubnets& known,
                                               ListedAddresses& listed) {
  std::vector<transfer::Row> reservations;
  std::set<std::pair<std::string, ipam::Address>> seen;
  for (const HostGateway& gateway : host_gateways_of(plan.rows)) {
    const transfer::Row& row = *gateway.row;
    const auto& host = std::get<transfer::AllocationRow>(row.object);
    const ipam::Address& ip = gateway.address;
    const auto own = known.around(host.vrf, host.first);
    if (!own || (host.has_network && own->prefix.length < host.network.length)) continue;
    const KnownSubnets::Subnet subnet = known.around(host.vrf, ip).value_or(*own);
    const ipam::UsableRange usable = ipam::usable_range(subnet.prefix, false);
    const bool is_usable = subnet.prefix.contains(ip) && usable.first <= ip && ip <= usable.last;
    const bool may_change = gateway.is_mapped || subnet.is_made_for_hosts;
    if (is_usable && may_change && subnet.prefix == own->prefix && subnet.stored == nullptr &&
        !subnet.row->gateway)
      subnet.row->gateway = ip;
    if ((subnet.row != nullptr && subnet.row->gateway == ip) ||
        (subnet.stored != nullptr && subnet.stored->gateway() == ip) ||
        !seen.emplace(vrf_name_or_default(host.vrf), ip).second || known.is_taken(host.vrf, ip) ||
        listed.has(host.vrf, ip))
      continue;
    const std::string cidr = ipam::to_string(subnet.prefix);
    std::string text = fmt::format("the gateway {} ", ipam::to_string(ip));
    if (!is_usable) {
      text += fmt::format("is not a host address in {}: correct it or the prefix length", cidr);
    } else if (!may_change) {
      text += fmt::format("is stored only as text, so it can still be allocated: map its column "
                          "to gateway, or set the gateway of {}", cidr);
    } else {
      text += fmt::format("is only reserved: to record it, set the gateway of {}", cidr);
      reservations.push_back({.position = row.position,
                              .object = transfer::ReservationRow{
                                  host.vrf, ip, ip, ipam::gateway_reason(subnet.prefix)},
                              .source = row.source,
                              .hints = {.derived = {"reason"}}});
    }
    plan.warnings.push_back({row.position, std::move(text), row.source});
  }
  return reservations;
}

// Tags each created IPv4 subnet that contains a DHCP pool, so that the DHCP export includes it.
void tag_subnets_with_pools(const std::vector<transfer::Row>& rows, const KnownSubnets& known) {
  const std::string tag(ipam::dhcp_pool_tag);
  for (const transfer::Row& row : rows) {
    const auto* const pool = std::get_if<transfer::ReservationRow>(&row.object);
    if (pool == nullptr || pool->first.family != ipam::Family::ipv4 ||
        std::ranges::count(pool->tags, tag) == 0)
      continue;
    const auto subnet = known.around(pool->vrf, pool->first);
    if (subnet && subnet->is_made_for_hosts) subnet->row->tags = {tag};
  }
}

void add_subnets_of_rows(ImportPlan& plan, const SubnetLengths& lengths,
                         const ipam::StateMachine& state, const Caller& caller) {
  const auto first_host = std::ranges::find_if(plan.rows, [](const transfer::Row& row) {
    return transfer::rank_of(row.object) == transfer::rank_max;
  });
  if (first_host == plan.rows.end()) return;
  KnownSubnets known(state, caller);
  ListedAddresses listed(plan.rows);
  std::deque<transfer::Row> added;
  std::set<ipam::Prefix> obstructed;
  SubnetLengths proposed = lengths;
  std::uint64_t lacking_count = 0;
  for (transfer::Row& row : plan.rows) {
    if (auto* network = std::get_if<transfer::NetworkRow>(&row.object)) known.add(*network, false);
    const std::optional<NeededSubnet> needed = subnet_needed_by(row.object);
    if (!needed) continue;
    const auto parent = known.around(needed->vrf, needed->address);
    const bool has_network = parent && parent->prefix.length >= needed->length_min;
    if (has_network && !parent->is_container()) continue;
    // The network of an exported row was probably deleted on purpose.
    if (ipam::parse_export_stamp(transfer::revision_in(row.object))) continue;
    const ipam::Family family = needed->address.family;
    if (lengths.contains(family)) {
      const int length = needed->length_min > 0 ? needed->length_min : lengths.at(family);
      const ipam::Prefix prefix = subnet_around(needed->address, length);
      if (has_network && (length <= parent->prefix.length ||
                          !std::holds_alternative<transfer::AllocationRow>(row.object) ||
                          known.is_taken(needed->vrf, needed->address)))
        continue;
      if (has_network && is_obstructed(needed->vrf, prefix, known, listed)) {
        if (obstructed.insert(prefix).second)
          plan.warnings.push_back(
              {row.position,
               fmt::format("{} overlaps other objects and is not created, so its hosts go into "
                           "the container {}",
                           ipam::to_string(prefix), ipam::to_string(parent->prefix)),
               row.source});
        continue;
      }
      if (prefix.contains(needed->last)) {
        transfer::NetworkRow subnet{.vrf = needed->vrf, .prefix = prefix, .is_implied = true};
        // The hosts keep the quarantine that they would have had in the container.
        if (has_network) subnet.quarantine_seconds = parent->quarantine_seconds();
        added.push_back({.position = row.position, .object = subnet, .source = row.source});
        known.add(std::get<transfer::NetworkRow>(added.back().object), true);
        continue;
      }
    }
    if (has_network) continue;
    propose_length_for(*needed, proposed);
    ++lacking_count;
  }
  warn_of_hosts_in_blocks(plan, lengths, obstructed, known, listed);
  if (!added.empty()) tag_subnets_with_pools(plan.rows, known);
  std::vector<transfer::Row> routers = apply_host_gateways(plan, known, listed);
  plan.rows.insert(first_host, std::make_move_iterator(added.begin()),
                   std::make_move_iterator(added.end()));
  std::ranges::move(routers, std::back_inserter(plan.rows));
  if (lacking_count > 0)
    plan.advice.push_back(
        {std::string(ImportAdvice::for_subnets), subnet_lengths_text(proposed), lacking_count});
}

// Returns whether a reservation with RowHints::only_beside protects anything.
bool is_needed(const transfer::Row& row, const KnownSubnets& known) {
  const auto& range = std::get<transfer::ReservationRow>(row.object);
  const auto subnet = known.around(range.vrf, range.first);
  const auto beside = known.around(range.vrf, *row.hints.only_beside);
  if (!subnet || !beside || subnet->prefix != beside->prefix) return false;
  const ipam::Network* const stored = subnet->stored;
  const ipam::UsableRange usable =
      ipam::usable_range(subnet->prefix, stored != nullptr && stored->is_pool());
  return usable.first <= range.first && range.first <= usable.last &&
         (stored == nullptr || stored->gateway() != range.first) &&
         !known.is_protected(range.vrf, range.first);
}

}  // namespace

void add_missing_subnets(ImportPlan& plan, const SubnetLengths& lengths,
                         const ipam::StateMachine& state, const Caller& caller) {
  std::vector<transfer::Row> optional;
  std::erase_if(plan.rows, [&](const transfer::Row& row) {
    const bool is_optional =
        row.hints.only_beside && std::holds_alternative<transfer::ReservationRow>(row.object);
    if (is_optional) optional.push_back(row);
    return is_optional;
  });
  add_subnets_of_rows(plan, lengths, state, caller);
  if (optional.empty()) return;
  KnownSubnets known(state, caller);
  for (transfer::Row& row : plan.rows)
    if (auto* network = std::get_if<transfer::NetworkRow>(&row.object)) known.add(*network, false);
  std::erase_if(optional, [&](const transfer::Row& row) { return !is_needed(row, known); });
  std::ranges::move(optional, std::back_inserter(plan.rows));
}

}  // namespace api
