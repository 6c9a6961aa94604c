#include "transfer/dhcp/collector.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "ipam/model/timestamp.hpp"
#include "transfer/dhcp/limits.hpp"
#include "transfer/dhcp/syntax.hpp"
#include "transfer/export/dhcp_writer.hpp"

namespace transfer::dhcp {
namespace {

using ipam::Address;

constexpr int usual_length = 24;  // of an IPv4 subnet
constexpr std::uint64_t end_seconds_max = 253'402'300'799;  // the end of the year 9999
constexpr std::size_t shown_name_bytes_max = 100;

ipam::Prefix block_around(const Address& address, int length) {
  ipam::Prefix prefix{address, length};
  prefix.base.value &= prefix.mask();
  return prefix;
}

// Appends a word that is new. Metadata has no room for a longer list, and reports the excess.
void add_word(std::string& words, std::string_view word, std::string_view separator = " ") {
  if (words.size() > ipam::metadata_value_bytes_max) return;
  const auto known = base::split_list(words, separator);
  if (std::ranges::find(known, word) == known.end()) append(words, separator, word);
}

void merge_fields(std::vector<Field>& fields, std::vector<Field>& more) {
  for (Field& field : more) {
    const auto same = std::ranges::find_if(fields, [&field](const Field& known) {
      return known.name == field.name && known.label == field.label;
    });
    if (same == fields.end() && fields.size() < columns_max)
      fields.push_back(std::move(field));
    else if (same != fields.end() && same->value != field.value)
      add_word(same->value, field.value);
  }
}

template <class AnyItem>
std::size_t item_bytes(const AnyItem& item) {
  std::size_t bytes = 0;
  if constexpr (requires { item.fields; })
    for (const Field& field : item.fields)
      bytes += sizeof(Field) + field.value.size() + field.label.size();
  if constexpr (requires { item.macs; })
    bytes += item.hostname.size() + item.label.size() + item.aliases.size() + item.macs.size();
  if constexpr (requires { item.text; }) bytes += item.text.size();
  if constexpr (requires { item.reason; }) bytes += item.reason.size();
  return bytes;
}

std::string range_text(const Range& range) {
  if (range.first == range.last) return ipam::to_string(range.first);
  return fmt::format("{}-{}", ipam::to_string(range.first), ipam::to_string(range.last));
}

// Adds the range to `taken`, and returns its parts that were not in there.
std::vector<Range> take_range(std::map<Address, Address>& taken, const Range& range) {
  std::vector<Range> parts;
  Range merged = range;
  Address next = range.first;
  bool has_rest = true;
  auto other = taken.upper_bound(range.first);
  if (other != taken.begin() && std::prev(other)->second >= range.first) --other;
  for (; other != taken.end() && other->first <= range.last; other = taken.erase(other)) {
    if (other->first > next) parts.push_back({next, {next.family, other->first.value - 1}});
    has_rest = other->second < range.last;
    next.value = other->second.value + 1;
    merged = {std::min(merged.first, other->first), std::max(merged.last, other->second)};
  }
  if (has_rest) parts.push_back({next, range.last});
  taken.emplace(merged.first, merged.last);
  return parts;
}

}  // namespace

void Collector::add(std::uint64_t line, Item item) {
  if (findings_.is_over()) return;
  bytes_ += sizeof(Entry) + std::visit([](const auto& one) { return item_bytes(one); }, item);
  if (bytes_ > configuration_bytes_max)
    return findings_.stop(line, fmt::format("the subnets, ranges and hosts need more than {} MiB "
                                            "of memory: split the file",
                                            configuration_bytes_max >> 20));
  if (auto* host = std::get_if<Host>(&item); host != nullptr && merge_host(line, *host)) return;
  if (auto* subnet = std::get_if<Subnet>(&item))
    if (const auto known = subnets_.find(subnet->prefix); known != subnets_.end())
      return merge_fields(known->second.subnet->fields, subnet->fields);
  const std::string* const source = &*sources_.insert(findings_.source()).first;
  Entry& entry = entries_.emplace_back(Entry{std::move(item), line, source});
  if (const auto* host = std::get_if<Host>(&entry.item)) hosts_[host->range.first] = &entry;
  if (auto* subnet = std::get_if<Subnet>(&entry.item)) {
    subnets_[subnet->prefix].subnet = subnet;
    subnet_lengths_.insert(subnet->prefix.length);
  }
  has_pools_ = has_pools_ || std::holds_alternative<Pool>(entry.item);
}

void Collector::mention(std::uint64_t line, std::string_view text, std::string_view setting) {
  if (const auto named = ipam::parse_address(text))
    add(line, Mention{{*named, *named}, std::string(setting)});
}

std::optional<Address> Collector::address(std::uint64_t line, std::string_view text) {
  const auto parsed = read_address(text);
  if (parsed) return *parsed;
  findings_.refuse(line, parsed.error());
  return std::nullopt;
}

std::optional<Range> Collector::range(std::uint64_t line, std::string_view first,
                                      std::string_view last) {
  const auto one = address(line, first);
  const auto other = first == last ? one : address(line, last);
  if (!one || !other) return std::nullopt;
  if (one->family == other->family) return Range{std::min(*one, *other), std::max(*one, *other)};
  findings_.refuse(line, "the range has one IPv4 address and one IPv6 address");
  return std::nullopt;
}

// Returns false if the address is new.
bool Collector::merge_host(std::uint64_t line, Host& host) {
  const auto found = hosts_.find(host.range.first);
  if (found == hosts_.end()) return false;
  Host& known = std::get<Host>(found->second->item);
  const auto is_lease = [](const Host& one) {
    return one.kind == Host::Kind::lease || one.kind == Host::Kind::ended;
  };
  if (is_lease(known)) {
    known = std::move(host);
    found->second->line = line;
    return true;
  }
  if (is_lease(host)) return true;
  const bool are_fixed = known.kind == Host::Kind::fixed && host.kind == Host::Kind::fixed;
  if (are_fixed && known.macs != host.macs && known.hostname != host.hostname)
    findings_.warn(line, fmt::format("several hosts have the fixed address {}, and they were "
                                     "imported as one allocation: check that they are one device",
                                     ipam::to_string(host.range.first)));
  if (host.kind == Host::Kind::fixed) known.kind = host.kind;
  known.range.last = std::max(known.range.last, host.range.last);
  if (known.hostname.empty()) known.hostname = host.hostname;
  for (const std::string* names : {&host.hostname, &host.label, &host.aliases})
    for (const std::string_view name : base::split_list(*names, " "))
      if (name != known.hostname && name != known.label) add_word(known.aliases, name);
  for (const std::string_view mac : base::split_list(host.macs, " ")) add_word(known.macs, mac);
  merge_fields(known.fields, host.fields);
  return true;
}

void Collector::finish() {
  if (findings_.is_over()) return;
  choose_gateways();
  const std::string outer = findings_.source();
  // Each pass depends on the addresses that the earlier passes have recorded.
  const auto pass_of = [](const Item& item) {
    if (const auto* pool = std::get_if<Pool>(&item)) return pool->is_filler ? 1 : 0;
    if (std::holds_alternative<Router>(item)) return 2;
    return std::holds_alternative<Mention>(item) ? 3 : 0;
  };
  for (const int pass : {0, 1, 2, 3})
    for (Entry& entry : entries_) {
      if (pass_of(entry.item) != pass || findings_.is_over()) continue;
      if (*entry.source != findings_.source()) findings_.set_source(*entry.source);
      std::visit([this, &entry](auto& item) { this->write(entry.line, item); }, entry.item);
    }
  findings_.set_source(outer);
}

Collector::SubnetState* Collector::subnet_of(const Address& address) {
  for (const int length : subnet_lengths_) {
    if (length > ipam::bits_of(address.family)) continue;
    const auto found = subnets_.find(block_around(address, length));
    if (found != subnets_.end()) return &found->second;
  }
  return nullptr;
}

Collector::SubnetState* Collector::subnet_of(const Router& router, const Address& address) {
  const bool is_at_home = router.subnet && router.subnet->contains(address);
  return is_at_home ? &subnets_.at(*router.subnet) : subnet_of(address);
}

void Collector::choose_gateways() {
  for (const Entry& entry : entries_) {
    const auto* const router = std::get_if<Router>(&entry.item);
    if (router == nullptr) continue;
    const auto parsed = read_address(router->text);
    SubnetState* const state = parsed ? subnet_of(*router, *parsed) : nullptr;
    if (state == nullptr) continue;
    const bool is_foreign = router->subnet && *router->subnet != state->subnet->prefix;
    const Router::Scope scope = is_foreign ? Router::Scope::client : router->scope;
    if (state->gateway && scope >= state->gateway_scope) continue;
    state->gateway = *parsed;
    state->gateway_scope = scope;
  }
  for (const Entry& entry : entries_) {
    const auto* const router = std::get_if<Router>(&entry.item);
    if (router == nullptr || !router->subnet) continue;
    SubnetState& state = subnets_.at(*router->subnet);
    const auto parsed = read_address(router->text);
    if (!parsed || state.gateway != *parsed) add_word(state.other_routers, router->text, ", ");
  }
}

void Collector::note_if_outside(const Address& address) {
  if (address.family == ipam::Family::ipv4 && subnet_of(address) == nullptr)
    outside_blocks_.insert(block_around(address, usual_length));
}

bool Collector::is_recorded(const Address& address) {
  const SubnetState* const state = subnet_of(address);
  const auto after = reserved_.upper_bound(address);
  return hosts_.contains(address) || (state != nullptr && state->gateway == address) ||
         (after != reserved_.begin() && std::prev(after)->second >= address);
}

void Collector::write(std::uint64_t line, Subnet& subnet) {
  const SubnetState& state = subnets_.at(subnet.prefix);
  std::vector<Field> fields = std::move(subnet.fields);
  fields.push_back({"type", "network", {}});
  fields.push_back({"cidr", ipam::to_string(subnet.prefix), {}});
  fields.push_back({"tags", std::string(dhcp_tag), {}});
  if (subnet.is_implied) fields.push_back({"implied", "true", {}});
  if (state.gateway) fields.push_back({"gateway", ipam::to_string(*state.gateway), {}});
  fields.push_back({"", state.other_routers, state.gateway ? "more routers" : "routers"});
  add_object(std::move(fields), line, findings_);
}

// Pools may overlap, for example if they serve different classes, but reservations may not.
void Collector::write(std::uint64_t line, const Pool& pool) {
  note_if_outside(pool.range.first);
  note_if_outside(pool.range.last);
  const std::vector<Range> parts = take_range(reserved_, pool.range);
  if (parts.empty()) findings_.ignore("range within another range");
  for (const Range& part : parts) {
    // Only the first part has the texts, so that a range in many parts does not multiply them.
    const bool is_first = &part == parts.data();
    std::vector<Field> fields = is_first ? pool.fields : std::vector<Field>();
    fields.push_back({"type", "reservation", {}});
    fields.push_back({"start", ipam::to_string(part.first), {}});
    fields.push_back({"end", ipam::to_string(part.last), {}});
    fields.push_back({"reason", is_first ? pool.reason : "DHCP", {}});
    fields.push_back(derived_field({"reason"}));
    if (pool.is_leased) fields.push_back({"tags", std::string(dhcp_tag), {}});
    add_object(std::move(fields), line, findings_);
  }
}

void Collector::write(std::uint64_t line, Host& host) {
  constexpr ipam::TimeMs second_ms = 1000;
  std::optional<ipam::TimeMs> end;
  if (host.end_seconds && *host.end_seconds <= end_seconds_max)
    end = static_cast<ipam::TimeMs>(*host.end_seconds) * second_ms;
  const std::optional<ipam::TimeMs> now = findings_.options().now;
  if (host.kind == Host::Kind::ended || (end && now && *end <= *now))
    return findings_.ignore("lease that has ended");
  if (host.kind == Host::Kind::dns_record && subnet_of(host.range.first) == nullptr) {
    findings_.ignore("host-record outside the subnets");
    return findings_.warn(line, fmt::format("the host-record for {} was not imported, because no "
                                            "subnet of the file contains it",
                                            ipam::to_string(host.range.first)));
  }
  note_if_outside(host.range.first);
  std::vector<Field> fields = std::move(host.fields);
  fields.push_back({"type", "allocation", {}});
  fields.push_back({"ip", range_text(host.range), {}});
  fields.push_back({"hostname", std::move(host.hostname), {}});
  fields.push_back({"name", std::move(host.label), {}});
  fields.push_back({"mac", std::move(host.macs), {}});
  fields.push_back({"", std::move(host.aliases), "aliases"});
  if (end) fields.push_back({"expires_at", ipam::to_rfc3339(*end), {}});
  if (host.kind == Host::Kind::lease)
    fields.push_back(derived_field(lease_fields()));
  else if (host.is_named_by_label)
    fields.push_back(derived_field({"hostname"}));
  add_object(std::move(fields), line, findings_);
}

// A router that is not a gateway is reserved, so that its address is not allocated.
void Collector::write(std::uint64_t line, const Router& router) {
  const auto parsed = read_address(router.text);
  if (!parsed && consists_of(router.text, "0123456789."))
    return findings_.refuse(line, "router: " + parsed.error());
  if (!parsed)
    return findings_.warn(line, fmt::format("the router {:?} is a name, which ipam does not "
                                            "resolve: set the gateway of its network manually",
                                            router.text.substr(0, shown_name_bytes_max)));
  const Range alone{*parsed, *parsed};
  if (router.scope == Router::Scope::default_value)
    return write(line, Mention{alone, "listen-address"});
  const SubnetState* const state = subnet_of(router, *parsed);
  if (state != nullptr && state->gateway == *parsed) return;
  const bool has_network =
      state != nullptr || outside_blocks_.contains(block_around(*parsed, usual_length));
  if (has_network && !is_recorded(*parsed))
    write(line, Pool{.range = alone, .reason = "router", .is_leased = false});
  if (state != nullptr) return;
  findings_.warn(line, fmt::format("the router {} is in no subnet that the file declares, so it "
                                   "was {}: set the gateway of its network manually",
                                   ipam::to_string(*parsed),
                                   has_network ? "only reserved" : "not imported as a gateway"));
}

void Collector::write(std::uint64_t line, const Mention& mention) {
  const Range& named = mention.range;
  const SubnetState* const state = subnet_of(named.first);
  const bool is_inside = state != nullptr && state->subnet->prefix.contains(named.last);
  if (mention.is_delegated) {
    if (is_inside)
      return write(line,
                   Pool{.range = named, .reason = "DHCP prefix delegation", .is_leased = false});
    findings_.ignore(mention.setting);
    return findings_.warn(line, fmt::format("the delegated prefixes {} are in no subnet of the "
                                            "file and were not imported: add a network for them",
                                            range_text(named)));
  }
  if (!is_inside || is_recorded(named.first)) return;
  const ipam::UsableRange usable = ipam::usable_range(state->subnet->prefix);
  if (named.first < usable.first || named.first > usable.last) return;
  findings_.warn(line, fmt::format("{} names {}, which is not a host of the file and remains free: "
                                   "allocate or reserve it if it is in use",
                                   mention.setting, range_text(named)));
}

}  // namespace transfer::dhcp
