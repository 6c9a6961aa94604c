// Converts a complete Inventory into import rows.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/model/catalog/vlan.hpp"
#include "transfer/inventory/inventory.hpp"
#include "transfer/rows/row_values.hpp"

namespace transfer {
namespace {

constexpr int usual_ipv4_length = 24;
// The largest subnets that are assumed around a pool or a host without a netmask.
constexpr int assumed_ipv4_length_min = 16;
constexpr int assumed_ipv6_length_min = 64;
constexpr std::string_view server_reason = "server in the DHCP configuration";

ipam::Prefix block_around(const ipam::Address& address, int length) {
  ipam::Prefix prefix{address, length};
  prefix.base.value &= prefix.mask();
  return prefix;
}

// Returns pointers to the elements of the map, in file order or in address order. The keys of the
// map are addresses or prefixes.
template <class Map>
auto entries_in_order(Map& map, InventoryRules::Order order) {
  std::vector<typename Map::value_type*> entries;
  entries.reserve(map.size());
  for (auto& entry : map) entries.push_back(&entry);
  if (order == InventoryRules::Order::of_file)
    std::ranges::sort(entries, {},
                      [](const auto* entry) { return entry->second.location.sequence; });
  return entries;
}

}  // namespace

void Inventory::finish() {
  ASSERT(!is_finished_);
  if (findings_.is_over()) return;
  const std::string outer_source = findings_.source();
  const bool reserves_routers = rules_.other_routers == InventoryRules::OtherRouters::reserve;

  for (const auto& [location, single] : singles_)
    if (network_of(single) == nullptr)
      add_network(go_to(location), {{single, ipam::bits_of(single.family)}});
  choose_gateways();
  if (!reserves_routers)
    for (const auto& [location, router] : routers_) allocate_router(go_to(location), router);
  for (const auto& [location, pool] : pools_)
    if (NetworkEntry* const network = network_of(pool.range.first); network && pool.is_leased)
      network->row.tags = {std::string(ipam::dhcp_pool_tag)};
  if (rules_.overlapping_pools == InventoryRules::Overlaps::join) join_pools();
  is_finished_ = true;

  // The order of the following steps matters, because each step uses the addresses that the earlier
  // steps have recorded.
  for (auto* const network : entries_in_order(networks_, rules_.order))
    write_network(go_to(network->second.location), network->second);
  for (const bool are_fillers : {false, true})
    for (const auto& [location, pool] : pools_)
      if (pool.is_filler == are_fillers) write_pool(go_to(location), pool);
  for (auto* const host : entries_in_order(hosts_, rules_.order)) {
    const std::uint64_t line = go_to(host->second.location);
    write_host(line, host->first, std::move(host->second));
  }
  if (reserves_routers)
    for (const auto& [location, router] : routers_) reserve_router(go_to(location), router);
  for (const auto& [location, delegation] : delegations_)
    write_delegation(go_to(location), delegation);
  for (const auto& [at, server] : servers_) {
    const auto& [location, settings] = server;
    if (reserve_if_free(go_to(location), at, server_reason))
      for (const std::string& setting : settings) findings_.note_reserved_addresses(setting);
  }
  findings_.set_source(outer_source);
}

// Attributes later errors and warnings to the file of `location`, and returns its line number.
std::uint64_t Inventory::go_to(const SourceLocation& location) {
  ASSERT(location.source != nullptr);
  if (*location.source != findings_.source()) findings_.set_source(*location.source);
  return location.line;
}

// Returns the smallest network that contains the address.
Inventory::NetworkEntry* Inventory::network_of(const ipam::Address& member) {
  for (const int length : network_lengths_) {
    if (length > ipam::bits_of(member.family)) continue;
    const auto found = networks_.find(block_around(member, length));
    if (found != networks_.end()) return &found->second;
  }
  return nullptr;
}

Inventory::NetworkEntry* Inventory::network_of(const Router& router) {
  if (!router.address) return nullptr;
  const bool is_at_home = router.subnet && router.subnet->contains(*router.address);
  return is_at_home ? &networks_.at(*router.subnet) : network_of(*router.address);
}

bool Inventory::skips_outside() const {
  return rules_.outside_networks == InventoryRules::Outside::skip_with_warning &&
         !networks_.empty();
}

void Inventory::note_written(const Range& range) {
  if (routers_.empty() && servers_.empty()) return;
  (void)written_.add(range);
  for (const ipam::Address& end : {range.first, range.last})
    if (network_of(end) == nullptr) outside_.insert(end);
}

// Returns whether a member of outside_ shares the first `length` bits with the address.
bool Inventory::has_neighbor(const ipam::Address& address, int length) const {
  const ipam::Prefix block = block_around(address, length);
  const auto next = outside_.lower_bound(block.base);
  return next != outside_.end() && block.contains(*next);
}

void Inventory::leave_out(std::uint64_t line, std::string_view kind, std::string_view addresses) {
  findings_.ignore(fmt::format("{} outside the networks of the file", kind));
  findings_.warn(line, fmt::format("the {} {} is not imported, because it is in none of the "
                                   "networks of the file",
                                   kind, addresses));
}

void Inventory::keep_all(const ipam::Metadata& values, ipam::Metadata& metadata) {
  std::vector<std::string> ignored;
  for (const auto& [key, value] : values) {
    const std::string* const stored = ipam::find_value(metadata, key);
    if (stored == nullptr)
      keep(metadata, key, value, ignored);
    else if (!value.empty() && value != *stored)
      ignored.push_back(fmt::format("second value of {}", key));
  }
  for (std::string& kind : ignored) findings_.ignore(std::move(kind));
}

void Inventory::choose_gateways() {
  for (const auto& [location, router] : routers_) {
    NetworkEntry* const network = network_of(router);
    if (network == nullptr) continue;
    const bool is_foreign = router.subnet && *router.subnet != network->row.prefix;
    const RouterRank rank = is_foreign ? RouterRank::of_client : router.rank;
    if (rank >= network->gateway_rank) continue;
    ASSERT(network->row.prefix.contains(*router.address));
    network->row.gateway = router.address;
    network->gateway_rank = rank;
  }
  for (const auto& [location, router] : routers_) {
    if (!router.subnet) continue;
    NetworkEntry& network = networks_.at(*router.subnet);
    if (!router.address || router.address != network.row.gateway)
      extend_list(network.other_routers, ", ",
                  router.address ? to_string(*router.address) : text_from(router.name));
  }
}

void Inventory::allocate_router(std::uint64_t line, const Router& router) {
  if (!router.address) return;
  const NetworkEntry* const network = network_of(router);
  if (network == nullptr && skips_outside())
    return leave_out(line, "router", to_string(*router.address));
  const bool is_gateway = network != nullptr && network->row.gateway == router.address;
  if (!is_gateway && !hosts_.contains(*router.address))
    add_host(line, *router.address, {.description = "Router", .origin = Origin::made_up});
}

void Inventory::reserve_router(std::uint64_t line, const Router& router) {
  if (!router.address) return;
  const ipam::Address& at = *router.address;
  if (router.rank == RouterRank::listen_address) {
    reserve_if_free(line, at, server_reason);
    return;
  }
  const NetworkEntry* const network = network_of(router);
  if (network != nullptr && network->row.gateway == at) return;
  reserve_if_free(line, at, "router");
  if (network != nullptr) return;
  const bool has_network = at.family == ipam::Family::ipv4 && has_neighbor(at, usual_ipv4_length);
  findings_.warn(line, fmt::format("the router {} is in no subnet that the file declares, so it "
                                   "was {}: set the gateway of its network manually",
                                   to_string(at),
                                   has_network ? "only reserved" : "not imported as a gateway"));
}

// Reserves an address that no other row takes. Only the API knows the networks outside the file,
// and what ipam already has at the address, so it has the last word. Returns whether the address
// lies in a network of the file, or probably in the subnet of one of its pools or hosts.
bool Inventory::reserve_if_free(std::uint64_t line, const ipam::Address& at,
                                std::string_view reason) {
  if (written_.contains(at) || !has_content()) return false;
  const NetworkEntry* const network = network_of(at);
  if (network != nullptr) {
    const ipam::UsableRange usable = ipam::usable_range(network->row.prefix);
    if (network->row.gateway == at || at < usable.first || usable.last < at) return false;
  } else if (at.value == 0 || (at.family == ipam::Family::ipv4 && at.value >> 24 == 255)) {
    return false;  // Settings also hold placeholders and netmasks.
  }
  (void)written_.add({at, at});
  (void)taken_.add({at, at});
  findings_.add(line, ReservationRow{{}, at, at, std::string(reason)}, {}, ipam::server_hints(at));
  const bool is_ipv4 = at.family == ipam::Family::ipv4;
  return network != nullptr ||
         has_neighbor(at, is_ipv4 ? assumed_ipv4_length_min : assumed_ipv6_length_min);
}

// Sorts the pools, and extends the first pool of each overlapping group to cover the entire group.
void Inventory::join_pools() {
  std::ranges::stable_sort(pools_, [](const Located<Pool>& a, const Located<Pool>& b) {
    return a.item.range.first < b.item.range.first;
  });
  std::vector<Located<Pool>> joined;
  for (Located<Pool>& pool : pools_) {
    Range* const previous = joined.empty() ? nullptr : &joined.back().item.range;
    if (previous != nullptr && pool.item.range.first <= previous->last)
      previous->last = std::max(previous->last, pool.item.range.last);
    else
      joined.push_back(std::move(pool));
  }
  pools_ = std::move(joined);
}

void Inventory::write_network(std::uint64_t line, const NetworkEntry& network) {
  NetworkRow row = network.row;
  covered_.add({row.prefix.base, row.prefix.last()});
  row.metadata.clear();
  keep_all(network.row.metadata, row.metadata);
  keep_all({{row.gateway ? "more routers" : "routers", network.other_routers}}, row.metadata);
  const std::string* const device = ipam::find_value(row.metadata, "interface");
  const bool has_only_device = network.is_attached && row.description.empty() && device != nullptr;
  row.description = text_from(has_only_device ? *device : row.description);
  ipam::RowHints hints;
  if (!network.is_described && !row.description.empty()) hints.derived = {"description"};
  if (!row.tags.empty()) hints.derived.emplace_back("tags");
  findings_.add(line, std::move(row), {}, std::move(hints));
}

// Writes the parts of a pool that are not reserved yet. DHCP pools may overlap, for example if they
// serve different classes, but reservations may not.
void Inventory::write_pool(std::uint64_t line, const Pool& pool) {
  if (findings_.is_over()) return;
  const std::vector<Range> parts = taken_.add(pool.range);
  if (parts.empty() && rules_.overlapping_pools == InventoryRules::Overlaps::split)
    findings_.ignore("range within another range");
  for (const Range& part : parts) {
    // If a pool is split, only its first part gets the reason and the metadata, so that they are
    // not copied many times.
    const bool is_first = &part == parts.data();
    ReservationRow row{{}, {}, {}, is_first ? pool.reason : std::string(Pool::usual_reason)};
    if (is_first) keep_all(pool.metadata, row.metadata);
    if (pool.is_leased) row.tags = {std::string(ipam::dhcp_pool_tag)};
    std::vector<Range> pieces = {part};
    if (skips_outside()) {
      for (const Range& outside : covered_.parts_outside(part))
        leave_out(line, "range", range_text(outside));
      pieces = covered_.parts_inside(part);
    }
    for (const Range& piece : pieces) {
      row.first = piece.first;
      row.last = piece.last;
      note_written(piece);
      findings_.add(line, row, {}, {.derived = {"reason", "tags"}});
    }
  }
}

void Inventory::write_host(std::uint64_t line, const ipam::Address& at, HostEntry host) {
  if (findings_.is_over()) return;
  if (host.lease == HostEntry::LeaseState::ended) return findings_.ignore("lease that has ended");
  const bool is_outside = network_of(at) == nullptr;
  if (is_outside && skips_outside()) return leave_out(line, "host", to_string(at));
  if (is_outside && host.kind == Host::Kind::dns_record) {
    findings_.ignore("host-record outside the subnets");
    return findings_.warn(line, fmt::format("the host-record for {} is not imported, because no "
                                            "subnet of the file contains it",
                                            to_string(at)));
  }
  note_written({at, host.last});
  AllocationRow row;
  row.first = at;
  row.last = host.last;
  row.description = text_from(host.description);
  row.expires_at = host.expires_at;

  std::vector<std::string> ignored;
  if (host.label.empty() && host.name.size() > ipam::name_bytes_max && !read_hostname(host.name))
    keep(row.metadata, "name", host.name, ignored);
  else
    set_names(row, host.name, std::move(host.label), ignored);
  keep_macs(row.metadata, host.macs, ignored);
  for (std::string& kind : ignored) findings_.ignore(std::move(kind));
  if (row.metadata.contains(std::string(more_macs_key)))
    findings_.warn(line,
                   "a host with several MAC addresses has the first one in mac and the "
                   "others in more_macs. Filters and DHCP exports use only the first one");
  const std::string identifier_key(host.macs.empty() ? rules_.identifier_key : "client_id");
  keep_all({{identifier_key, host.other_identifiers}, {"aliases", host.aliases}}, row.metadata);
  keep_all(host.metadata, row.metadata);

  ipam::RowHints hints;
  if (host.is_only_leased)
    hints = ipam::lease_hints();
  else if (!host.is_named && !host.name.empty())
    hints.derived = {"hostname", "name"};
  const bool is_fixed = host.kind == Host::Kind::declaration ||
                        (host.is_named && !(host.macs.empty() && host.other_identifiers.empty()));
  hints.is_permanent = is_fixed && !row.expires_at;
  hints.is_dynamic = host.has_only_dynamic_names;
  hints.is_from_zone = is_zone_;
  if (!host.is_described && !row.description.empty()) hints.derived.emplace_back("description");
  if (host.is_site_derived) hints.derived.emplace_back(ipam::site_key);
  findings_.add(line, std::move(row), {}, std::move(hints));
}

void Inventory::write_delegation(std::uint64_t line, const Delegation& delegation) {
  const Range& addresses = delegation.range;
  const NetworkEntry* const network = network_of(addresses.first);
  if (network != nullptr && network->row.prefix.contains(addresses.last))
    return write_pool(line,
                      {.range = addresses, .reason = "DHCP prefix delegation", .is_leased = false});
  findings_.ignore(delegation.setting);
  findings_.warn(line, fmt::format("the delegated prefixes {} are in no subnet of the file and "
                                   "are not imported: unless they are already reserved, add a "
                                   "network for them and reserve this range",
                                   range_text(addresses)));
}

}  // namespace transfer
