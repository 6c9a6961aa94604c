#include "transfer/devices/inventory.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/stable_sort.hpp"
#include "base/text.hpp"
#include "ipam/model/plan_limits.hpp"
#include "transfer/export/dhcp_writer.hpp"
#include "transfer/rows/fields.hpp"
#include "transfer/rows/row_values.hpp"
#include "transfer/syntax/lines.hpp"

namespace transfer::devices {
namespace {

using Span = Inventory::Span;

// Loopback, link-local, multicast and unspecified addresses belong to no address plan.
bool is_outside_plans(const ipam::Address& address) {
  static const auto blocks = std::to_array(
      {*ipam::parse_prefix("0.0.0.0/8"), *ipam::parse_prefix("127.0.0.0/8"),
       *ipam::parse_prefix("224.0.0.0/4"), *ipam::parse_prefix("255.255.255.255/32"),
       *ipam::parse_prefix("::/127"), *ipam::parse_prefix("fe80::/10"),
       *ipam::parse_prefix("ff00::/8")});
  return std::ranges::any_of(blocks, [&](const auto& block) { return block.contains(address); });
}

// Appends an item that the list does not have yet. A list stops growing once it is too long to be
// stored, which keeps this linear.
void extend_list(std::string& list, std::string_view separator, std::string_view item) {
  if (item.empty() || list.size() > ipam::description_bytes_max) return;
  const std::string enclosed = fmt::format("{0}{1}{0}", separator, item);
  if (has_text(fmt::format("{0}{1}{0}", separator, list), enclosed)) return;
  if (!list.empty()) list += separator;
  list += item;
}

// Other ranges hold virtual addresses, or may serve a VPN.
bool is_dhcp_pool(const Span& pool) { return pool.reason == "DHCP"; }

// Sorts the spans and joins those that overlap.
std::vector<Span> united(std::vector<Span> spans) {
  base::stable_sort(spans,
                    [](const Span& a, const Span& b) { return a.range.first < b.range.first; });
  std::vector<Span> result;
  for (Span& span : spans) {
    if (!result.empty() && span.range.first <= result.back().range.last)
      result.back().range.last = std::max(result.back().range.last, span.range.last);
    else
      result.push_back(std::move(span));
  }
  return result;
}

// REQUIRES: both lists are sorted and free of overlaps.
std::vector<Span> subtracted(const std::vector<Span>& spans, const std::vector<Span>& holes) {
  std::vector<Span> result;
  auto hole = holes.begin();
  for (Span rest : spans) {
    while (hole != holes.end() && hole->range.last < rest.range.first) ++hole;
    bool is_covered = false;
    for (; hole != holes.end() && hole->range.first <= rest.range.last; ++hole) {
      if (rest.range.first < hole->range.first) {
        result.push_back(rest);
        result.back().range.last.value = hole->range.first.value - 1;
      }
      is_covered = rest.range.last <= hole->range.last;
      if (is_covered) break;
      rest.range.first.value = hole->range.last.value + 1;
    }
    if (!is_covered) result.push_back(std::move(rest));
  }
  return result;
}

}  // namespace

std::string description_from(std::string_view text) {
  std::size_t size = std::min(text.size(), ipam::description_bytes_max);
  while (size > 0 && size < text.size() && (text[size] & 0xc0) == 0x80) --size;
  std::string result(text.substr(0, size));
  std::ranges::replace_if(result, [](unsigned char c) { return c < ' ' || c == 0x7f; }, ' ');
  return std::string(base::trim(result));
}

void put_metadata(ipam::Metadata& metadata, std::string_view key, std::string_view value,
                  Findings& findings) {
  if (metadata.contains(std::string(key))) return;
  std::vector<std::string> ignored;
  keep(metadata, description_from(key), description_from(value), ignored);
  for (std::string& kind : ignored) findings.ignore(std::move(kind));
}

std::string vid_in_name(std::string_view device) {
  const std::size_t dot = device.rfind('.');
  if (dot == device.npos || !read_vid(device.substr(dot + 1))) return {};
  return std::string(device.substr(dot + 1));
}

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

bool Inventory::has_room(std::uint64_t line, std::size_t text_bytes) {
  text_bytes_ += text_bytes;
  if ((++entry_count_ > entries_max || text_bytes_ > entry_text_bytes_max) && !findings_.is_over())
    findings_.stop(line, fmt::format("the file has more than {} networks, ranges and hosts, or "
                                     "their text exceeds {} MiB: split the file",
                                     entries_max, entry_text_bytes_max >> 20));
  return !findings_.is_over();
}

void Inventory::add_network(std::uint64_t line, const ipam::Prefix& prefix,
                            std::string_view description, const ipam::Metadata& metadata,
                            Origin origin) {
  if (is_outside_plans(prefix.base)) return findings_.ignore("loopback or link-local address");
  std::size_t bytes = description.size();
  for (const auto& entry : metadata) bytes += entry.second.size();
  if (!has_room(line, bytes)) return;
  Network& network = networks_.try_emplace(prefix, Network{line}).first->second;
  if (origin == Origin::configured && !description.empty()) network.is_described = true;
  NetworkRow& row = network.row;
  row.prefix = prefix;
  extend_list(row.description, "; ", description_from(description));
  for (const auto& [key, value] : metadata) put_metadata(row.metadata, key, value, findings_);
}

void Inventory::add_interface(std::uint64_t line, const Interface& own,
                              std::string_view description, const ipam::Metadata& metadata,
                              Origin origin) {
  if (is_outside_plans(own.address)) return findings_.ignore("loopback or link-local address");
  if (!own.has_network) {
    add_host(line, own.address,
             {.description = description.empty() ? "Router" : description,
              .origin = description.empty() ? Origin::made_up : origin});
    if (has_room(line)) singles_.push_back({line, own.address});
    return;
  }
  add_network(line, own.network, description, metadata, origin);
  // An address such as 2001:db8::/64 names only the network.
  if (own.address >= ipam::usable_range(own.network).first)
    add_router(line, own.address, Router::own_address);
}

void Inventory::add_router(std::uint64_t line, const ipam::Address& router, Router kind) {
  if (!is_outside_plans(router) && has_room(line)) routers_.push_back({line, router, kind});
}

void Inventory::add_dhcp_routers(std::uint64_t line, std::string_view routers,
                                 const std::optional<ipam::Prefix>& subnet, Router kind) {
  for (const std::string_view word : base::split_list(routers, ", \t\n")) {
    const auto router = address(line, "the router", word);
    if (!router || is_outside_plans(*router)) continue;
    const bool is_foreign = subnet && !subnet->contains(*router);
    if (is_foreign)
      findings_.warn(line, fmt::format("the router {} is not in {}, so it is not that network's "
                                       "gateway", to_string(*router), to_string(*subnet)));
    add_router(line, *router, is_foreign ? Router::other : kind);
  }
}

void Inventory::add_pool(std::uint64_t line, const Range& pool, std::string_view reason) {
  constexpr std::size_t reason_bytes_max = 200;  // Each part of a divided pool repeats it.
  if (has_room(line))
    pools_.push_back(
        {pool, line, description_from(reason.size() > reason_bytes_max ? "DHCP" : reason)});
}

void Inventory::exclude_from_pools(std::uint64_t line, const Range& excluded) {
  if (has_room(line)) exclusions_.push_back({excluded, line});
}

void Inventory::add_host(std::uint64_t line, const ipam::Address& at, const Host& host) {
  if (is_outside_plans(at)) return findings_.ignore("loopback or link-local address");
  if (!has_room(line, host.name.size() + host.mac.size() + host.description.size())) return;
  if (sources_.empty() || sources_.back() != findings_.source())
    sources_.push_back(findings_.source());
  const auto [place, is_new] = hosts_.try_emplace(at, Entry{line, sources_.size() - 1});
  Entry& entry = place->second;
  // The address is held for as long as any entry holds it.
  if (is_new || !host.expires_at || (entry.expires_at && entry.expires_at < host.expires_at))
    entry.expires_at = host.expires_at;
  extend_list(entry.description, "; ", description_from(host.description));
  if (host.origin != Origin::made_up && !host.description.empty()) entry.is_described = true;
  if (host.origin == Origin::configured && !host.name.empty()) entry.is_named = true;
  if (host.origin != Origin::leased) entry.is_only_leased = false;

  std::string name = description_from(host.name);
  const bool is_specific = !name.empty() && !name.starts_with('*');
  if (entry.name.empty() || (entry.name.starts_with('*') && is_specific))
    std::swap(entry.name, name);
  if (!base::equal_ignoring_case(name, entry.name)) extend_list(entry.aliases, " ", name);

  const bool had_mac = !entry.mac.empty();
  for (const std::string_view word : base::split_list(host.mac, ", \t\n")) {
    std::string mac = read_mac(word).value_or(description_from(word));
    if (entry.mac.empty())
      entry.mac = std::move(mac);
    else if (mac != entry.mac)
      extend_list(entry.more_macs, " ", mac);
  }
  if (had_mac && !host.mac.empty() && !entry.more_macs.empty())
    findings_.warn(line, fmt::format("{} is assigned to more than one MAC address. The first is "
                                     "stored as mac, and the others as more_macs", to_string(at)));
}

Inventory::Network* Inventory::network_of(const ipam::Address& member) {
  for (int length = ipam::bits_of(member.family); length >= 0 && !networks_.empty(); --length) {
    ipam::Prefix prefix{member, length};
    prefix.base.value &= prefix.mask();
    if (const auto found = networks_.find(prefix); found != networks_.end()) return &found->second;
  }
  return nullptr;
}

void Inventory::leave_out(std::uint64_t line, std::string_view kind, std::string_view addresses) {
  findings_.ignore(fmt::format("{} outside the networks of the file", kind));
  findings_.warn(line, fmt::format("the {} {} was not imported, because it is in none of the "
                                   "networks of the file", kind, addresses));
}

void Inventory::choose_gateways() {
  base::stable_sort(routers_,
                    [](const Candidate& a, const Candidate& b) { return a.kind < b.kind; });
  for (const Candidate& router : std::exchange(routers_, {})) {
    Network* const network = network_of(router.address);
    if (network == nullptr && !networks_.empty()) {
      leave_out(router.line, "router", to_string(router.address));
      continue;
    }
    if (network != nullptr && !network->row.gateway && router.kind != Router::other)
      network->row.gateway = router.address;
    const bool is_gateway = network != nullptr && network->row.gateway == router.address;
    if (!is_gateway && !hosts_.contains(router.address))
      add_host(router.line, router.address, {.description = "Router", .origin = Origin::made_up});
  }
}

void Inventory::finish_pools() {
  std::vector<Span> pools = subtracted(united(std::move(pools_)), united(std::move(exclusions_)));
  if (!networks_.empty()) {
    std::vector<Span> covered;
    covered.reserve(networks_.size());
    for (const auto& entry : networks_) covered.push_back({{entry.first.base, entry.first.last()}});
    const std::vector<Span> outside = subtracted(pools, united(std::move(covered)));
    for (const Span& span : outside)
      leave_out(span.line, "range",
                fmt::format("{}-{}", to_string(span.range.first), to_string(span.range.last)));
    pools = subtracted(pools, outside);
  }
  for (const Span& pool : pools) {
    ReservationRow row{{}, pool.range.first, pool.range.last, pool.reason};
    if (is_dhcp_pool(pool)) row.tags = {std::string(dhcp::dhcp_tag)};
    findings_.add(pool.line, std::move(row), {}, {"reason"});
  }
}

void Inventory::finish_host(const ipam::Address& at, const Entry& entry) {
  if (findings_.source() != sources_[entry.source]) findings_.set_source(sources_[entry.source]);
  if (!networks_.empty() && network_of(at) == nullptr)
    return leave_out(entry.line, "host", to_string(at));
  AllocationRow row;
  row.first = row.last = at;
  if (auto hostname = read_hostname(entry.name))
    row.hostname = *std::move(hostname);
  else if (entry.name.size() <= ipam::name_bytes_max)
    row.name = entry.name;
  else
    put_metadata(row.metadata, "name", entry.name, findings_);
  row.description = description_from(entry.description);
  row.expires_at = entry.expires_at;
  put_metadata(row.metadata, read_mac(entry.mac) ? "mac" : "client_id", entry.mac, findings_);
  put_metadata(row.metadata, "more_macs", entry.more_macs, findings_);
  put_metadata(row.metadata, "aliases", entry.aliases, findings_);
  std::vector<std::string> derived;
  if (entry.is_only_leased)
    derived = lease_fields();
  else if (!entry.is_named && !entry.name.empty())
    derived = {"hostname", "name"};
  if (!entry.is_described && !row.description.empty()) derived.emplace_back("description");
  findings_.add(entry.line, std::move(row), {}, std::move(derived));
}

void Inventory::finish() {
  if (findings_.error_count() > 0) return;
  if (networks_.empty() && routers_.empty() && pools_.empty() && hosts_.empty())
    return findings_.refuse(0, "the file has no networks, address ranges or hosts with a fixed "
                               "address");
  for (const Candidate& single : singles_)
    if (network_of(single.address) == nullptr)
      add_network(single.line, {single.address, ipam::bits_of(single.address.family)}, {});
  choose_gateways();
  for (const Span& pool : pools_)
    if (Network* const network = network_of(pool.range.first); network && is_dhcp_pool(pool))
      network->row.tags = {std::string(dhcp::dhcp_tag)};
  for (auto& entry : networks_) {
    NetworkRow& row = entry.second.row;
    const auto device = row.metadata.find("interface");
    const bool has_only_device = row.description.empty() && device != row.metadata.end();
    row.description = description_from(has_only_device ? device->second : row.description);
    std::vector<std::string> derived;
    if (!entry.second.is_described && !row.description.empty()) derived = {"description"};
    findings_.add(entry.second.line, std::move(row), {}, std::move(derived));
  }
  finish_pools();
  const std::string source = findings_.source();
  for (; !hosts_.empty() && !findings_.is_over(); hosts_.erase(hosts_.begin()))
    finish_host(hosts_.begin()->first, hosts_.begin()->second);
  findings_.set_source(source);
}

}  // namespace transfer::devices
