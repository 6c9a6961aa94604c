#include "transfer/inventory/inventory.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/assert.hpp"
#include "base/text.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "transfer/rows/row_values.hpp"

namespace transfer {
namespace {

// The estimated memory use of one item and of one metadata entry, not counting their strings.
constexpr std::size_t item_overhead_bytes = 288;
constexpr std::size_t metadata_overhead_bytes = 96;

std::size_t estimated_bytes(const ipam::Metadata& metadata) {
  std::size_t bytes = 0;
  for (const auto& [key, value] : metadata)
    bytes += metadata_overhead_bytes + key.size() + value.size();
  return bytes;
}

// Returns true for loopback, IPv6 link-local, multicast, broadcast and unspecified addresses, which
// do not belong in an address plan.
bool is_outside_plans(const ipam::Address& address) {
  static const auto blocks =
      std::to_array({*ipam::parse_prefix("0.0.0.0/8"), *ipam::parse_prefix("127.0.0.0/8"),
                     *ipam::parse_prefix("224.0.0.0/4"), *ipam::parse_prefix("255.255.255.255/32"),
                     *ipam::parse_prefix("::/127"), *ipam::parse_prefix("fe80::/10"),
                     *ipam::parse_prefix("ff00::/8")});
  return std::ranges::any_of(blocks, [&](const auto& block) { return block.contains(address); });
}

void add_words(std::string& list, std::string_view words) {
  for (const std::string_view word : base::split_list(words, " ")) extend_list(list, " ", word);
}

}  // namespace

std::optional<ipam::Address> Inventory::address(std::uint64_t line, std::string_view field,
                                                std::string_view text) {
  if (const auto parsed = read_address(text)) return *parsed;
  findings_.refuse(line, fmt::format("{} is not a valid IP address", field));
  return std::nullopt;
}

std::optional<Interface> Inventory::interface(std::uint64_t line, std::string_view field,
                                              std::string_view text, std::string_view mask) {
  auto parsed = read_interface(text, mask);
  if (!parsed) {
    findings_.refuse(line, fmt::format("{} is not a valid IP address with a mask", field));
    return std::nullopt;
  }
  if (!parsed->has_network)
    parsed->network = {parsed->address, ipam::bits_of(parsed->address.family)};
  return *parsed;
}

std::optional<Range> Inventory::range(std::uint64_t line, std::string_view field,
                                      std::string_view first, std::string_view last) {
  if (const auto block = ipam::parse_prefix(first); block && last.empty())
    return Range{block->base, block->last()};
  if (const auto parsed = read_range(first, last)) return *parsed;
  findings_.refuse(line, fmt::format("{} is not a valid address range", field));
  return std::nullopt;
}

void Inventory::add_network(std::uint64_t line, const Subnet& subnet) {
  if (skips(subnet.prefix.base)) return findings_.ignore("loopback or link-local address");
  const auto location = admit(line, subnet.description.size() + estimated_bytes(subnet.metadata));
  if (!location) return;
  const NetworkEntry first{*location, {.prefix = subnet.prefix, .is_implied = subnet.is_implied}};
  NetworkEntry& network = networks_.try_emplace(subnet.prefix, first).first->second;
  network_lengths_.insert(subnet.prefix.length);
  if (subnet.origin == Origin::configured && !subnet.description.empty())
    network.is_described = true;
  extend_list(network.row.description, "; ", text_from(subnet.description));
  for (const auto& [key, value] : subnet.metadata)
    if (std::string text = text_from(value); !text.empty())
      network.row.metadata.emplace(key, std::move(text));
  if (subnet.is_served) network.row.tags = {std::string(ipam::dhcp_pool_tag)};
}

void Inventory::add_interface(std::uint64_t line, const Interface& own,
                              std::string_view description, const ipam::Metadata& metadata,
                              Origin origin) {
  if (skips(own.address)) return findings_.ignore("loopback or link-local address");
  if (!own.has_network) {
    add_host(line, own.address,
             {.description = description.empty() ? "Router" : description,
              .origin = description.empty() ? Origin::made_up : origin});
    if (const auto location = admit(line)) singles_.push_back({*location, own.address});
    return;
  }
  add_network(line, {own.network, description, metadata, origin});
  if (const auto network = networks_.find(own.network); network != networks_.end())
    network->second.is_attached = true;
  // An address such as 2001:db8::/64 names only the network, so it is not added as a router.
  if (own.address >= ipam::usable_range(own.network).first)
    add_router(line, {own.address, RouterRank::own_address});
}

void Inventory::add_router(std::uint64_t line, Router router) {
  ASSERT(!router.address || router.name.empty());
  if (router.address && skips(*router.address)) return;
  const auto location = admit(line, router.name.size());
  if (!location) return;
  ASSERT(!router.subnet || networks_.contains(*router.subnet));
  routers_.push_back({*location, std::move(router)});
}

void Inventory::add_dhcp_routers(std::uint64_t line, std::string_view routers,
                                 const std::optional<ipam::Prefix>& subnet, RouterRank rank) {
  for (const std::string_view word : base::split_list(routers, ", \t\n")) {
    const auto router = address(line, "the router", word);
    if (!router || skips(*router)) continue;
    const bool is_foreign = subnet && !subnet->contains(*router);
    if (is_foreign)
      findings_.warn(line, fmt::format("the router {} is not in {}, so it is not that network's "
                                       "gateway",
                                       to_string(*router), to_string(*subnet)));
    add_router(line, {router, is_foreign ? RouterRank::never_gateway : rank});
  }
}

void Inventory::add_pool(std::uint64_t line, Pool pool) {
  ASSERT(pool.range.first.family == pool.range.last.family && pool.range.first <= pool.range.last);
  pool.reason = text_from(pool.reason);
  if (const auto location = admit(line, pool.reason.size() + estimated_bytes(pool.metadata)))
    pools_.push_back({*location, std::move(pool)});
}

void Inventory::mark_as_leased(const std::set<std::string>& reasons) {
  for (auto& [location, pool] : pools_)
    if (reasons.contains(pool.reason)) pool.is_leased = true;
}

void Inventory::exclude_from_pools(std::uint64_t line, const Range& excluded) {
  if (admit(line)) taken_.add(excluded);
}

void Inventory::add_host(std::uint64_t line, const ipam::Address& at, const Host& host) {
  std::optional<HostEntry> entry = entry_of(line, at, host);
  if (!entry) return;
  const auto known = hosts_.find(at);
  if (known == hosts_.end() || known->second.lease != HostEntry::LeaseState::none)
    hosts_.insert_or_assign(at, *std::move(entry));
  else
    merge(known->second, *std::move(entry), at);
}

void Inventory::complete_host(const ipam::Address& at, const ipam::Metadata& metadata,
                              bool is_named) {
  const auto known = hosts_.find(at);
  if (known == hosts_.end()) return;
  HostEntry& host = known->second;
  host.is_named = host.is_named || is_named;
  if (!metadata.empty() && admit(host.location.line, estimated_bytes(metadata)))
    for (const auto& [key, value] : metadata) host.metadata.emplace(key, value);
}

void Inventory::add_lease(std::uint64_t line, const ipam::Address& at, const Lease& lease) {
  Host host{.name = lease.hostname, .identifiers = lease.mac, .origin = Origin::leased};
  if (!lease.client_id.empty()) host.metadata = {{"client-id", lease.client_id}};
  // A lease that ends after the year 9999 is treated as permanent.
  if (lease.end_seconds && std::cmp_less_equal(*lease.end_seconds, ipam::time_ms_max / 1000))
    host.expires_at = static_cast<ipam::TimeMs>(*lease.end_seconds) * 1000;
  std::optional<HostEntry> entry = entry_of(line, at, host);
  if (!entry) return;
  entry->lease = lease.has_ended(findings_.options().now) ? HostEntry::LeaseState::ended
                                                          : HostEntry::LeaseState::active;
  if (const auto known = hosts_.find(at); known != hosts_.end()) {
    if (known->second.lease == HostEntry::LeaseState::none) return;
    entry->location.sequence = known->second.location.sequence;
  }
  hosts_.insert_or_assign(at, *std::move(entry));
}

void Inventory::add_servers(std::uint64_t line, std::string_view place, std::string_view text) {
  findings_.note_skipped(line, place, text);
  const std::string setting(place);
  for (const ipam::Address& address : single_addresses_in(text)) {
    const auto known = servers_.find(address);
    if (skips(address) || (known != servers_.end() && known->second.item.contains(setting)))
      continue;
    if (const auto location = admit(line, setting.size()))
      servers_.insert({address, {*location, {}}}).first->second.item.insert(setting);
  }
}

void Inventory::add_delegation(std::uint64_t line, Delegation delegation) {
  if (const auto location = admit(line)) delegations_.push_back({*location, std::move(delegation)});
}

bool Inventory::has_content() const {
  const bool allocates_routers = rules_.other_routers == InventoryRules::OtherRouters::allocate;
  return !networks_.empty() || !pools_.empty() || !hosts_.empty() ||
         (allocates_routers && !routers_.empty());
}

std::optional<Inventory::SourceLocation> Inventory::admit(std::uint64_t line,
                                                          std::size_t text_bytes) {
  ASSERT(!is_finished_);
  bytes_ += item_overhead_bytes + text_bytes;
  if (bytes_ > rules_.memory_bytes_max)
    findings_.stop(line, fmt::format("the networks, ranges and hosts need more than {} MiB of "
                                     "memory: split the file",
                                     rules_.memory_bytes_max >> 20));
  if (findings_.is_over()) return std::nullopt;
  return SourceLocation{line, &*sources_.insert(findings_.source()).first, item_count_++};
}

bool Inventory::skips(const ipam::Address& address) const {
  return rules_.skips_local_addresses && is_outside_plans(address);
}

std::string Inventory::text_from(std::string_view text) const {
  return rules_.texts == InventoryRules::Texts::one_line ? description_from(text) : cleaned(text);
}

std::optional<Inventory::HostEntry> Inventory::entry_of(std::uint64_t line, const ipam::Address& at,
                                                        const Host& host) {
  ASSERT(!host.last || (host.last->family == at.family && at <= *host.last));
  if (skips(at)) {
    findings_.ignore("loopback or link-local address");
    return std::nullopt;
  }
  const auto location =
      admit(line, host.name.size() + host.identifiers.size() + host.description.size() +
                      host.label.size() + host.aliases.size() + estimated_bytes(host.metadata));
  if (!location) return std::nullopt;
  const auto name_from = [this](std::string_view text) {
    const bool is_placeholder =
        rules_.texts == InventoryRules::Texts::like_cells && says_nothing(text);
    return is_placeholder ? std::string() : text_from(base::trim(text));
  };
  HostEntry entry{.location = *location,
                  .last = host.last.value_or(at),
                  .name = name_from(host.name),
                  .label = name_from(host.label),
                  .aliases = text_from(host.aliases),
                  .description = text_from(host.description),
                  .expires_at = host.expires_at,
                  .kind = host.kind,
                  .is_described = host.origin != Origin::made_up && !host.description.empty(),
                  .is_named = host.origin == Origin::configured,
                  .is_only_leased = host.origin == Origin::leased,
                  .name_rank = host.name_rank,
                  .has_only_dynamic_names = host.name_rank == NameRank::dynamic,
                  .is_site_derived = host.is_site_derived};
  for (const auto& [key, value] : host.metadata)
    if (!value.empty()) entry.metadata.emplace(key, text_from(value));
  for (const std::string_view word : base::split_list(host.identifiers, ", \t\n")) {
    if (const auto mac = read_mac(word))
      extend_list(entry.macs, " ", *mac);
    else
      extend_list(entry.other_identifiers, " ", text_from(word));
  }
  return entry;
}

void Inventory::merge(HostEntry& known, HostEntry more, const ipam::Address& at) {
  ASSERT(known.lease == HostEntry::LeaseState::none && more.lease == HostEntry::LeaseState::none);
  const bool are_declarations =
      known.kind == Host::Kind::declaration && more.kind == Host::Kind::declaration;
  const bool both_have_macs = !known.macs.empty() && !more.macs.empty();
  const bool have_one_name = !more.name.empty() && more.name == known.name;
  if ((are_declarations || both_have_macs) && known.macs != more.macs && !have_one_name)
    findings_.warn(more.location.line,
                   fmt::format("several hosts have the address {}, and they are imported as one "
                               "allocation: check that they are one device",
                               to_string(at)));

  if (known.kind == Host::Kind::dns_record) known.kind = more.kind;
  known.last = std::max(known.last, more.last);
  // The merged entry gets the later of the two expiry times, or none if either entry is permanent.
  if (!more.expires_at || (known.expires_at && known.expires_at < more.expires_at))
    known.expires_at = more.expires_at;
  known.is_only_leased = known.is_only_leased && more.is_only_leased;
  known.has_only_dynamic_names = known.has_only_dynamic_names && more.has_only_dynamic_names;
  known.is_described = known.is_described || more.is_described;
  extend_list(known.description, "; ", more.description);
  add_words(known.macs, more.macs);
  add_words(known.other_identifiers, more.other_identifiers);
  if (more.metadata.contains("site"))
    known.is_site_derived =
        more.is_site_derived && (known.is_site_derived || !known.metadata.contains("site"));
  for (const auto& [key, value] : more.metadata) extend_list(known.metadata[key], " ", value);

  // The best name that is not a wildcard is the hostname, and all others are aliases.
  const bool is_specific = !more.name.empty() && !more.name.starts_with('*');
  const bool is_better = known.name.starts_with('*') || more.name_rank < known.name_rank;
  if (known.name.empty() || (is_specific && is_better)) {
    known.name_rank = more.name_rank;
    std::swap(known.name, more.name);
    known.is_named = more.is_named;
  }
  if (base::equal_ignoring_case(more.name, known.name))
    known.is_named = known.is_named || more.is_named;
  else if (more.name != known.label)
    extend_list(known.aliases, " ", more.name);
  for (const std::string* const names : {&more.label, &more.aliases})
    for (const std::string_view name : base::split_list(*names, " "))
      if (name != known.name && name != known.label) extend_list(known.aliases, " ", name);
}

}  // namespace transfer
