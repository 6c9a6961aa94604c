#include "api/filter/filter_keys.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <utility>

#include "api/capacity/capacity.hpp"
#include "api/core/field_parsers.hpp"
#include "api/core/handlers.hpp"
#include "api/core/problems.hpp"
#include "api/filter/clue.hpp"
#include "api/filter/filter_parameters.hpp"
#include "api/filter/finding.hpp"
#include "api/filter/matching.hpp"
#include "base/try.hpp"
#include "base/unicode.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "ipam/model/timestamp.hpp"
#include "transfer/rows/values.hpp"

namespace api {
namespace {

// ---- the syntax of values ----

ParsedValue must_be(const GivenValue& given, std::string_view expected) {
  return std::unexpected(invalid_parameter(
      given.name, fmt::format("{} must be {}, not {}", given.name, expected, quoted(given.text))));
}

ParsedValue as_choice(const GivenValue& given, std::span<const std::string_view> choices) {
  if (std::ranges::contains(choices, given.text)) return FilterValue(given.text);
  return must_be(given, fmt::format("{} or {}", fmt::join(choices.first(choices.size() - 1), ", "),
                                    choices.back()));
}

ParsedValue as_text(const GivenValue& given) { return FilterValue(given.text); }

ParsedValue as_folded(const GivenValue& given) { return FilterValue(base::fold_case(given.text)); }

ParsedValue as_discovery(const GivenValue& given) {
  if (given.text == "unknown")
    return std::unexpected(
        invalid_parameter(given.name,
                          "an unknown host has no allocation, so it is not in this list: use `ipam "
                          "observation list --all --status unknown`"));
  return as_choice(given, object_fields::discovery_statuses);
}

ParsedValue as_hostname(const GivenValue& given) {
  return FilterValue(base::fold_case(without_root(given.text)));
}

ParsedValue as_mac(const GivenValue& given) {
  if (given.text.empty()) return as_text(given);
  if (auto mac = ipam::parse_mac(given.text)) return FilterValue(*std::move(mac));
  return must_be(given, "a MAC address such as 00:1c:c4:78:ec:46");
}

// Returns a VID in its standard form, and any other string unchanged. The metadata key `vlan` can
// hold any string.
ParsedValue as_vid_or_text(const GivenValue& given) {
  const auto vid = ipam::parse_vid(given.text);
  return FilterValue(vid ? std::to_string(*vid) : given.text);
}

ParsedValue as_vid(const GivenValue& given) {
  if (const auto vid = ipam::parse_vid(given.text)) return FilterValue(std::uint64_t{*vid});
  return must_be(given, "a number from 1 to 4094");
}

std::vector<std::string_view> statuses_in(std::optional<ipam::Table> table) {
  if (table == ipam::Table::vlans) return {"active", "reserved", "deprecated"};
  const auto& allocations = object_fields::allocation_statuses;
  std::vector<std::string_view> all;
  if (table != ipam::Table::networks) all.assign(allocations.begin(), allocations.end());
  if (table != ipam::Table::allocations)
    for (const char* const name : {"active", "container", "reserved", "deprecated"})
      all.emplace_back(name);
  return all;
}

ParsedValue as_status(const GivenValue& given) {
  return as_choice(given, statuses_in(given.table));
}

ParsedValue as_label_kind(const GivenValue& given) {
  std::vector<std::string_view> kinds;
  kinds.reserve(ipam::label_kinds.size());
  for (const ipam::LabelKind kind : ipam::label_kinds) kinds.push_back(to_string(kind));
  return as_choice(given, kinds);
}

ParsedValue as_boolean(const GivenValue& given) {
  TRY(const auto value, Query({{std::string(given.name), given.text}}).boolean(given.name));
  return FilterValue(std::uint64_t{value});
}

ParsedValue as_family(const GivenValue& given) {
  if (given.text != "4" && given.text != "6") return must_be(given, "4 or 6");
  const ipam::Family family = given.text == "4" ? ipam::Family::ipv4 : ipam::Family::ipv6;
  return FilterValue(static_cast<std::uint64_t>(family));
}

ParsedValue as_block(const GivenValue& given) {
  const auto prefix = parse_cidr_or_address(given.text);
  if (!prefix) return std::unexpected(invalid_cidr(prefix.error()));
  return FilterValue(WantedAddresses(*prefix));
}

ParsedValue as_address(const GivenValue& given) {
  if (ipam::parse_address(given.text)) return as_block(given);
  const auto range = transfer::read_range(given.text);
  if (range && given.text.contains('-') && !given.text.ends_with('-') &&
      range->first.family == range->last.family && range->first <= range->last)
    return FilterValue(WantedAddresses(range->first, range->last));
  const auto host = transfer::read_interface(given.text);
  if (host && host->has_network && host->address != host->network.base)
    return must_be(given, fmt::format("an address such as {} (its network is within={})",
                                      ipam::to_string(host->address),
                                      ipam::to_string(host->network)));
  return must_be(given, "an IPv4 or IPv6 address, or a range such as 10.0.0.5-10.0.0.9");
}

ParsedValue as_vrf(const GivenValue& given) {
  const auto id = ipam::parse_vrf_id(given.text);
  return id ? FilterValue(id->value()) : FilterValue(VrfName{given.text});
}

ParsedValue as_network_id(const GivenValue& given) {
  if (const auto id = ipam::parse_network_id(given.text)) return FilterValue(id->value());
  return std::unexpected(network_not_found(given.text));
}

ParsedValue as_vlan_id(const GivenValue& given) {
  if (const auto id = ipam::parse_vlan_id(given.text)) return FilterValue(*id);
  return std::unexpected(invalid_parameter(
      given.name, fmt::format("vlan_id must be the id of a VLAN, such as vlan-3, not {}. To filter "
                              "by VID, use vlan",
                              quoted(given.text))));
}

ParsedValue as_search(const GivenValue& given) {
  const TextMatch match(given.text);
  return FilterValue(
      with_clue([match](const Subject& subject) { return match.in(subject); }, match.clue()));
}

ParsedValue as_decimal(const GivenValue& given) {
  const auto number = parse_filter_decimal(given.text);
  if (!number) return must_be(given, "a number");
  return FilterValue(NumberRange{*number, *number});
}

// A date stands for its whole day in UTC, and a time for its whole second.
ParsedValue as_period(const GivenValue& given) {
  const auto day = ipam::parse_rfc3339(given.text + "T00:00:00Z");
  const auto start = day ? day : ipam::parse_rfc3339(given.text);
  if (!start) return must_be(given, "a date such as 2026-01-31, or an RFC 3339 time");
  const auto first = static_cast<double>(*start);
  return FilterValue(NumberRange{first, first + (day ? object_fields::day_length_ms : 1000) - 1});
}

ParsedValue as_object_id(const GivenValue& given) {
  return ipam::parse_object_id(given.text) ? as_text(given) : must_be(given, "an ID such as net-1");
}

ParsedValue as_object_type(const GivenValue& given) {
  constexpr std::array<std::string_view, 4> names = {"network", "allocation", "reservation",
                                                     "vlan"};
  return as_choice(given, names);
}

constexpr std::array<std::string_view, 3> contents_names = {"hosts", "subnets", "link"};

ParsedValue as_contents(const GivenValue& given) { return as_choice(given, contents_names); }

ParsedValue as_capacity(const GivenValue& given) { return as_choice(given, capacity_state_names); }

ParsedValue as_strategy(const GivenValue& given) {
  if (ipam::parse_strategy(given.text)) return as_text(given);
  return must_be(given, "an allocation strategy such as first or random");
}

ParsedValue as_gateway(const GivenValue& given) {
  const auto address = ipam::parse_address(given.text);
  if (!address) return must_be(given, "an IPv4 or IPv6 address");
  return FilterValue(ipam::to_string(*address));
}

std::vector<std::string_view> finding_choices() {
  std::vector<std::string_view> names(finding_status_names.begin(), finding_status_names.end());
  names.emplace_back("silent");
  return names;
}

ParsedValue as_finding(const GivenValue& given) { return as_choice(given, finding_choices()); }

// ---- the keys ----

namespace key_table {

namespace read = object_fields;
using listed::addressed, listed::all, listed::allocations, listed::labels, listed::networks,
    listed::reservations, listed::several, listed::tagged, listed::vlans;
using enum KeyType;

// Cheap keys come first, because the conditions of parameters are checked in this order. The route
// table defines which list accepts which parameter.
constexpr FilterKey plan[] = {
    {"network_id", read::network_id, addressed, required, as_network_id},
    {"vrf", read::vrf_id, addressed, required, as_vrf},
    {"ip", read::addresses, addressed, required, as_address, Comparison::covers},
    {"cidr", read::addresses, addressed, required, as_block},
    {"within", read::addresses, addressed, required, as_block, Comparison::within},
    {"contains", read::addresses, addressed, required, as_block, Comparison::covers},
    {"family", read::family, addressed, required, as_family},
    {"status", read::status, networks | allocations | vlans, choice, as_status},
    {"name", read::name, allocations | vlans | labels},
    {"description", read::description, all & ~reservations},
    {"reason", read::reason, reservations},
    {"hostname", read::hostname, allocations, optional, as_hostname, Comparison::same_host},
    {"owner", read::owner, allocations},
    {"owner_prefix", read::owner, allocations, required, as_text, Comparison::starts},
    {"tag", read::tags, tagged},
    {ipam::site_key, read::inherited, all},
    {ipam::tenant_key, read::inherited, all},
    {ipam::role_key, read::inherited, all},
    {ipam::vlan_key, read::inherited, tagged, ordered, as_vid_or_text, Comparison::same_vid},
    {ipam::vlan_group_key, read::inherited, tagged},
    {"vlan_id", read::vlan, addressed, required, as_vlan_id},
    {metadata_filter, read::metadata, all},
    {ipam::mac_key, read::metadata, tagged, optional, as_mac, Comparison::same_mac},
    {"discovery", read::discovery, allocations, choice, as_discovery},
    {"q", nullptr, all, required, as_search},
};

constexpr FilterKey catalog[] = {
    {"group", read::vlan_group, vlans, optional},
    {"vid", read::vid, tagged, ordered, as_vid},
    {"kind", read::label_kind, labels, choice, as_label_kind},
    {"slug", read::slug, labels},
    {"like", read::name, labels, required, as_folded, Comparison::equal_folded},
    {"implicit", read::is_implicit, vlans | labels, choice, as_boolean},
};

// These keys are not query parameters, except that `discovery` is one with fewer values.
constexpr FilterKey text_only[] = {
    {"id", read::full_id, all, choice, as_object_id},
    {"type", read::object_type, several, choice, as_object_type},
    {"network", read::network_block, addressed, required, as_block},
    {"comments", read::comments, networks | allocations},
    {"gateway", read::gateway, networks, optional, as_gateway},
    {"strategy", read::strategy, networks, choice, as_strategy},
    {"used", read::used_percent, networks, ordered, as_decimal},
    {"free", read::free_count, networks, ordered, as_decimal},
    {"holds", read::contents, networks, choice, as_contents},
    {"capacity", read::capacity, networks, choice, as_capacity},
    {"allocated_at", read::allocated_at, allocations, ordered, as_period},
    {"expires_at", read::expires_at, allocations, ordered, as_period},
    {"discovery", read::discovery, allocations, choice, as_finding},
    {"last_seen", read::last_seen, allocations, ordered, as_period},
    {"observed_mac", read::observed_mac, allocations, optional, as_mac, Comparison::same_mac},
    {"observed_hostname", read::observed_hostname, allocations, optional, as_hostname,
     Comparison::same_host},
    {"networks", read::network_count, labels | listed::counted, ordered, as_decimal},
    {"use_count", read::use_count, labels, ordered, as_decimal},
};

// The web UI has these column titles.
constexpr std::pair<std::string_view, std::string_view> aliases[] = {
    {"tags", "tag"},         {"address", "ip"},             {"usage", "used"},
    {"lease", "expires_at"}, {"allocated", "allocated_at"}, {"objects", "use_count"}};

}  // namespace key_table
}  // namespace

ParsedValue FilterKey::parse(const GivenValue& given) const {
  return parser != nullptr ? parser(given) : as_text(given);
}

ParsedValue FilterKey::parse_bound(const GivenValue& given) const {
  return parser == as_period ? as_period(given) : as_decimal(given);
}

std::vector<std::string_view> FilterKey::choices(std::optional<ipam::Table> table) const {
  if (parser == as_status) return statuses_in(table);
  if (parser == as_finding) return finding_choices();
  if (parser == as_contents) return {contents_names.begin(), contents_names.end()};
  if (parser == as_capacity) return {capacity_state_names.begin(), capacity_state_names.end()};
  if (parser == as_family) return {std::string_view("4"), "6"};
  if (parser == as_boolean) return {std::string_view("true"), "false"};
  return {};
}

unsigned types_in_table(std::optional<ipam::Table> table) {
  if (table == ipam::Table::networks) return listed::networks;
  if (table == ipam::Table::allocations) return listed::allocations;
  if (table == ipam::Table::reservations) return listed::reservations;
  return table == ipam::Table::vlans ? listed::vlans | listed::counted : listed::mixed;
}

std::vector<const FilterKey*> filter_keys_of(unsigned types) {
  std::vector<const FilterKey*> found;
  const std::span<const FilterKey> text_only = key_table::text_only;
  for (const auto keys : {plan_keys(), catalog_keys(), text_only})
    for (const FilterKey& key : keys)
      if ((key.types & types) != 0 && key.field != nullptr && find_filter_key(key.name) == &key)
        found.push_back(&key);
  return found;
}

std::span<const FilterKey> plan_keys() { return key_table::plan; }
std::span<const FilterKey> catalog_keys() { return key_table::catalog; }

const FilterKey* find_filter_key(std::string_view name) {
  std::string wanted = base::fold_case(name);
  for (const auto& [alias, meaning] : key_table::aliases)
    if (wanted == alias) wanted = meaning;
  const std::span<const FilterKey> text_only = key_table::text_only;
  for (const auto keys : {text_only, plan_keys(), catalog_keys()})
    for (const FilterKey& key : keys)
      if (key.name == wanted) return &key;
  return nullptr;
}

}  // namespace api
