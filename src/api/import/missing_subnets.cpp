#include "api/import/missing_subnets.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <deque>
#include <iterator>

#include "api/import/known_subnets.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/model/addresses/gateway_marks.hpp"
#include "ipam/model/imports/export_stamp.hpp"
#include "transfer/rows/plan.hpp"

namespace api {
namespace {

constexpr int proposed_ipv4_length = 24;
constexpr int proposed_ipv6_length = 64;
constexpr int proposed_growth_bits_max = 16;  // up to a /8 or a /48

// Shortens the proposed length until one subnet holds all addresses of the row.
void propose_length_for(const RowAddresses& needed, SubnetLengths& proposed) {
  const bool is_ipv4 = needed.address.family == ipam::Family::ipv4;
  const int usual = is_ipv4 ? proposed_ipv4_length : proposed_ipv6_length;
  int& length = proposed.try_emplace(needed.address.family, usual).first->second;
  while (length > usual - proposed_growth_bits_max &&
         !transfer::prefix_around(needed.address, length).contains(needed.last))
    --length;
}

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
    const ipam::Prefix subnet = transfer::prefix_around(host->first, length);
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

// Gives each network the first gateway that its hosts name, and reserves the other routers. Unless
// the user mapped the column, only the subnets made for these hosts get reservations.
class RouterRows {
 public:
  RouterRows(ImportPlan& plan, const SubnetOptions& options, const KnownSubnets& known,
             ListedAddresses& listed)
      : plan_(plan), options_(options), known_(known), listed_(listed) {}

  // Returns the reservations.
  std::vector<transfer::Row> apply() && {
    for (transfer::Row& row : plan_.rows)
      for (const ipam::RowRouter& router : row.hints.routers) apply(row, router);
    // A later row may have set the gateway.
    for (Unset& router : unset_)
      if (!router.subnet.has_gateway(router.address) &&
          !filled_.contains({vrf_name_or_default(router.vrf), router.address}))
        protect(router);
    return std::move(reservations_);
  }

 private:
  // A free router that has not become a gateway.
  struct Unset {
    const transfer::Row* row;
    std::string vrf;
    ipam::Address address;
    KnownSubnets::Subnet subnet;
    bool may_reserve;
  };
  using Place = std::pair<std::string, ipam::Address>;

  void apply(transfer::Row& row, const ipam::RowRouter& router) {
    const auto* const host = std::get_if<transfer::AllocationRow>(&row.object);
    const auto* const network = std::get_if<transfer::NetworkRow>(&row.object);
    if (host == nullptr && network == nullptr) return;
    const std::string& vrf = host != nullptr ? host->vrf : network->vrf;
    const ipam::Address& ip = router.address;
    const auto own = known_.around(vrf, host != nullptr ? host->first : network->prefix.base);
    if (!own || (host != nullptr && host->has_network && own->prefix.length < host->network.length))
      return;
    const KnownSubnets::Subnet subnet = known_.around(vrf, ip).value_or(*own);
    const bool may_reserve = router.is_mapped || subnet.is_made_for_hosts;
    const bool is_sheet_cell =
        std::ranges::contains(row.hints.column_addresses, ip, &ipam::ColumnAddress::address);
    if (host != nullptr && subnet.prefix == own->prefix && subnet.is_usable(ip) &&
        (may_reserve || (is_sheet_cell && !subnet.is_container())))
      offer(row, *host, subnet, ip);
    const bool is_free = !known_.is_taken(vrf, ip) && !listed_.has(vrf, ip);
    if (is_free && seen_.emplace(vrf_name_or_default(vrf), ip).second)
      unset_.push_back({&row, vrf, ip, subnet, may_reserve});
  }

  void offer(transfer::Row& row, const transfer::AllocationRow& host,
             const KnownSubnets::Subnet& subnet, const ipam::Address& ip) {
    if (subnet.row != nullptr && subnet.row->gateway) return;
    if (subnet.stored == nullptr || subnet.stored->gateway() == ip) {
      // The empty cell in the network's own row must not clear what its hosts have set.
      if (subnet.row != nullptr) subnet.row->gateway = ip;
      return;
    }
    // A row for an existing network would be a conflict, so the host's row carries the change.
    const bool is_applied =
        options_.on_conflict == ipam::OnConflict::update || !known_.is_taken(host.vrf, host.first);
    if (!is_applied || subnet.stored->gateway() || !known_.may_edit(*subnet.stored) ||
        !filled_networks_.insert(subnet.stored->id).second)
      return;
    row.hints.network_gateway = ip;
    filled_.emplace(vrf_name_or_default(host.vrf), ip);
  }

  void protect(const Unset& router) {
    const transfer::Row& row = *router.row;
    const ipam::Address& ip = router.address;
    const std::string cidr = ipam::to_string(router.subnet.prefix);
    std::string text = fmt::format("the gateway {} ", ipam::to_string(ip));
    if (!router.subnet.is_usable(ip)) {
      text += fmt::format("is not a host address in {}: correct it or the prefix length", cidr);
    } else if (!router.may_reserve) {
      text += fmt::format("is stored only as text, so it can still be allocated: map its column "
                          "to gateway, or set the gateway of {}", cidr);
    } else {
      text += fmt::format("is only reserved: to record it, set the gateway of {}", cidr);
      reservations_.push_back({.position = row.position,
                               .object = transfer::ReservationRow{
                                   router.vrf, ip, ip, ipam::gateway_reason(router.subnet.prefix)},
                               .source = row.source,
                               .hints = {.derived = {"reason"}}});
    }
    plan_.warnings.push_back({row.position, std::move(text), row.source});
  }

  ImportPlan& plan_;
  const SubnetOptions& options_;
  const KnownSubnets& known_;
  ListedAddresses& listed_;
  std::set<Place> seen_;
  std::vector<Unset> unset_;
  // The existing networks that get a gateway, and those gateways.
  std::set<ipam::NetworkId> filled_networks_;
  std::set<Place> filled_;
  std::vector<transfer::Row> reservations_;
};

// Tags each created IPv4 subnet that contains a DHCP pool, so that the DHCP export includes it.
void tag_subnets_with_pools(const std::vector<transfer::Row>& rows, const KnownSubnets& known) {
  const std::string tag(ipam::dhcp_pool_tag);
  for (const transfer::Row& row : rows) {
    const auto* const pool = std::get_if<transfer::ReservationRow>(&row.object);
    if (pool == nullptr || pool->first.family != ipam::Family::ipv4 ||
        !std::ranges::contains(pool->tags, tag))
      continue;
    const auto subnet = known.around(pool->vrf, pool->first);
    if (subnet && subnet->is_made_for_hosts) subnet->row->tags = {tag};
  }
}

void add_subnets_of_rows(ImportPlan& plan, const SubnetOptions& options,
                         const ipam::StateMachine& state, const Caller& caller) {
  const SubnetLengths& lengths = options.lengths;
  const auto first_host = std::ranges::find_if(plan.rows, [](const transfer::Row& row) {
    return transfer::rank_of(row.object) == transfer::rank_max;
  });
  KnownSubnets known(state, caller);
  ListedAddresses listed(plan.rows);
  std::deque<transfer::Row> added;
  std::set<ipam::Prefix> obstructed;
  SubnetLengths proposed = lengths;
  std::uint64_t lacking_count = 0;
  for (transfer::Row& row : plan.rows) {
    if (auto* network = std::get_if<transfer::NetworkRow>(&row.object)) known.add(*network, false);
    const std::optional<RowAddresses> needed = addresses_of_row(row.object);
    if (!needed) continue;
    const auto parent = known.around(needed->vrf, needed->address);
    const bool has_network = parent && parent->prefix.length >= needed->length_min;
    if (has_network && !parent->is_container()) continue;
    // The network of an exported row was probably deleted on purpose.
    if (ipam::parse_export_stamp(transfer::revision_in(row.object))) continue;
    const ipam::Family family = needed->address.family;
    if (lengths.contains(family)) {
      const int length = needed->length_min > 0 ? needed->length_min : lengths.at(family);
      const ipam::Prefix prefix = transfer::prefix_around(needed->address, length);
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
  std::vector<transfer::Row> routers = RouterRows(plan, options, known, listed).apply();
  plan.rows.insert(first_host, std::make_move_iterator(added.begin()),
                   std::make_move_iterator(added.end()));
  std::ranges::move(routers, std::back_inserter(plan.rows));
  if (lacking_count > 0)
    plan.advice.push_back(
        {std::string(ImportAdvice::for_subnets), subnet_lengths_text(proposed), lacking_count});
}

// Returns whether a reservation with RowHints::optional_address is needed and allowed.
bool should_reserve(const transfer::Row& row, const KnownSubnets& known, ImportPlan& plan) {
  const auto& range = std::get<transfer::ReservationRow>(row.object);
  const auto subnet = known.around(range.vrf, range.first);
  if (!subnet || subnet->is_container() || !subnet->is_usable(range.first) ||
      subnet->has_gateway(range.first) || known.is_protected(range.vrf, range.first))
    return false;
  if (subnet->stored == nullptr || known.may_edit(*subnet->stored)) return true;
  plan.warnings.push_back(
      {row.position,
       fmt::format("the file names {}, which remains free because you may not edit {}: let an "
                   "editor reserve it",
                   ipam::to_string(range.first), ipam::to_string(subnet->prefix)),
       row.source, "ADDRESS_UNPROTECTED"});
  return false;
}

}  // namespace

void add_missing_subnets(ImportPlan& plan, const SubnetOptions& options,
                         const ipam::StateMachine& state, const Caller& caller) {
  std::vector<transfer::Row> optional;
  std::erase_if(plan.rows, [&](const transfer::Row& row) {
    const bool is_optional =
        row.hints.optional_address && std::holds_alternative<transfer::ReservationRow>(row.object);
    if (is_optional) optional.push_back(row);
    return is_optional;
  });
  for (transfer::Row& row : plan.rows) row.hints.network_gateway.reset();  // No file gives it.
  add_subnets_of_rows(plan, options, state, caller);
  if (optional.empty()) return;
  KnownSubnets known(state, caller);
  known.add_networks_of(plan.rows);
  ListedAddresses listed(plan.rows);
  auto settled = gateways_from_hosts(plan.rows);
  std::erase_if(optional, [&](const transfer::Row& row) {
    const auto& range = std::get<transfer::ReservationRow>(row.object);
    return !settled.emplace(vrf_name_or_default(range.vrf), range.first).second ||
           listed.has(range.vrf, range.first) || !should_reserve(row, known, plan);
  });
  std::ranges::move(optional, std::back_inserter(plan.rows));
}

}  // namespace api
