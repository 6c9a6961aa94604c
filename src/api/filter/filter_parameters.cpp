#include "api/filter/filter_parameters.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "api/core/field_parsers.hpp"
#include "api/core/handlers.hpp"
#include "api/core/problems.hpp"
#include "api/filter/matching.hpp"
#include "base/unicode.hpp"
#include "ipam/model/mac.hpp"

namespace api {
namespace {

// ---- the syntax of values ----

struct GivenValue {
  std::string_view name;
  const std::string& text;
  std::optional<ipam::Table> table;
};
using ParsedValue = base::Result<FilterValue, http::Response>;

ParsedValue must_be(const GivenValue& given, std::string_view expected) {
  return base::fail(invalid_parameter(
      given.name, fmt::format("{} must be {}, not {}", given.name, expected, quoted(given.text))));
}

ParsedValue as_choice(const GivenValue& given, std::span<const std::string_view> choices) {
  if (std::ranges::find(choices, given.text) != choices.end()) return FilterValue(given.text);
  return must_be(given, fmt::format("{} or {}", fmt::join(choices.first(choices.size() - 1), ", "),
                                    choices.back()));
}

ParsedValue as_text(const GivenValue& given) { return FilterValue(given.text); }

ParsedValue as_folded(const GivenValue& given) { return FilterValue(base::fold_case(given.text)); }

ParsedValue as_discovery(const GivenValue& given) {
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

ParsedValue as_status(const GivenValue& given) {
  constexpr std::array<std::string_view, 4> networks = {"active", "container", "reserved",
                                                        "deprecated"};
  constexpr std::array<std::string_view, 3> vlans = {"active", "reserved", "deprecated"};
  const auto& allocations = object_fields::allocation_statuses;
  if (given.table == ipam::Table::networks) return as_choice(given, networks);
  if (given.table == ipam::Table::allocations) return as_choice(given, allocations);
  if (given.table == ipam::Table::vlans) return as_choice(given, vlans);
  std::vector<std::string_view> all(allocations.begin(), allocations.end());
  all.insert(all.end(), networks.begin(), networks.end());
  return as_choice(given, all);
}

ParsedValue as_label_kind(const GivenValue& given) {
  std::vector<std::string_view> kinds;
  kinds.reserve(ipam::label_kinds.size());
  for (const ipam::LabelKind kind : ipam::label_kinds) kinds.push_back(to_string(kind));
  return as_choice(given, kinds);
}

ParsedValue as_boolean(const GivenValue& given) {
  const auto value = Query({{std::string(given.name), given.text}}).boolean(given.name);
  if (!value) return base::fail(value.error());
  return FilterValue(std::uint64_t{*value});
}

ParsedValue as_family(const GivenValue& given) {
  if (given.text != "4" && given.text != "6") return must_be(given, "4 or 6");
  const ipam::Family family = given.text == "4" ? ipam::Family::ipv4 : ipam::Family::ipv6;
  return FilterValue(static_cast<std::uint64_t>(family));
}

ParsedValue as_block(const GivenValue& given) {
  const auto prefix = parse_cidr_or_address(given.text);
  if (!prefix) return base::fail(invalid_cidr(prefix.error()));
  return FilterValue(WantedAddresses(*prefix));
}

ParsedValue as_address(const GivenValue& given) {
  if (ipam::parse_address(given.text)) return as_block(given);
  return must_be(given, "an IPv4 or IPv6 address");
}

ParsedValue as_vrf(const GivenValue& given) {
  const auto id = ipam::parse_vrf_id(given.text);
  return id ? FilterValue(id->value()) : FilterValue(VrfName{given.text});
}

ParsedValue as_network_id(const GivenValue& given) {
  if (const auto id = ipam::parse_network_id(given.text)) return FilterValue(id->value());
  return base::fail(network_not_found(given.text));
}

ParsedValue as_vlan_id(const GivenValue& given) {
  if (const auto id = ipam::parse_vlan_id(given.text)) return FilterValue(*id);
  return base::fail(invalid_parameter(
      given.name, fmt::format("vlan_id must be the id of a VLAN, such as vlan-3, not {}. To filter "
                              "by VID, use vlan",
                              quoted(given.text))));
}

ParsedValue as_search(const GivenValue& given) {
  return FilterValue(Predicate([match = TextMatch(given.text)](const Subject& subject) {
    const auto is_in = [&match](const auto* object) {
      if constexpr (requires { match.in(*object); })
        return match.in(*object);
      else
        return false;
    };
    return std::visit(is_in, subject.object);
  }));
}

// ---- the filters ----

// Describes one filter parameter. If `field` reads metadata, `name` is also the metadata key.
struct FilterParameter {
  std::string_view name;
  Field* field;
  ParsedValue (*parse)(const GivenValue&) = as_text;
  Comparison comparison = Comparison::equal;
};

// The filter parameters for the address plan. Cheap filters come first, because conditions are
// checked in this order. The route table defines which list accepts which filter.
constexpr FilterParameter plan_filters[] = {
    {"network_id", object_fields::network_id, as_network_id},
    {"vrf", object_fields::vrf_id, as_vrf},
    {"ip", object_fields::addresses, as_address, Comparison::covers},
    {"cidr", object_fields::addresses, as_block},
    {"within", object_fields::addresses, as_block, Comparison::within},
    {"contains", object_fields::addresses, as_block, Comparison::covers},
    {"family", object_fields::family, as_family},
    {"status", object_fields::status, as_status},
    {"name", object_fields::name},
    {"description", object_fields::description},
    {"reason", object_fields::reason},
    {"hostname", object_fields::hostname, as_hostname, Comparison::same_host},
    {"owner", object_fields::owner},
    {"owner_prefix", object_fields::owner, as_text, Comparison::starts},
    {"tag", object_fields::tags},
    {ipam::site_key, object_fields::inherited},
    {ipam::tenant_key, object_fields::inherited},
    {ipam::role_key, object_fields::inherited},
    {ipam::vlan_key, object_fields::inherited, as_vid_or_text, Comparison::same_vid},
    {ipam::vlan_group_key, object_fields::inherited},
    {"vlan_id", object_fields::vlan, as_vlan_id},
    {metadata_filter, object_fields::metadata},
    {ipam::mac_key, object_fields::metadata, as_mac, Comparison::same_mac},
    {"discovery", object_fields::discovery, as_discovery},
    {"q", nullptr, as_search},
};

// The filters that only the lists of VLANs and labels accept. In a search and in the CLI's --where,
// these names mean metadata keys instead.
constexpr FilterParameter catalog_filters[] = {
    {"group", object_fields::vlan_group},
    {"vid", object_fields::vid, as_vid},
    {"kind", object_fields::label_kind, as_label_kind},
    {"slug", object_fields::slug},
    {"like", object_fields::name, as_folded, Comparison::equal_folded},
    {"implicit", object_fields::is_implicit, as_boolean},
};

// Adds the conditions for one filter parameter. Returns an error response if a value is invalid.
std::optional<http::Response> add_conditions(const FilterParameter& row, const Query::Pairs& pairs,
                                             std::optional<ipam::Table> table, Filter& filter) {
  std::map<std::string_view, Condition> by_key;
  for (const auto& [name, text] : pairs) {
    const auto metadata_key = metadata_key_of(name);
    if (row.name != (metadata_key ? metadata_filter : name)) continue;
    auto value = row.parse({name, text, table});
    if (!value) return std::move(value.error());
    const std::string_view key = metadata_key.value_or(row.name);
    const Condition empty{row.field, std::string(key), row.comparison};
    Condition& condition = by_key.try_emplace(key, empty).first->second;
    condition.any_of.push_back(*std::move(value));
    if (row.field == object_fields::tags) filter.add(std::move(by_key.extract(key).mapped()));
  }
  for (auto& entry : by_key) filter.add(std::move(entry.second));
  return std::nullopt;
}

}  // namespace

bool is_filter_name(std::string_view name) {
  return metadata_key_of(name) ||
         std::ranges::find(plan_filters, name, &FilterParameter::name) != std::end(plan_filters);
}

std::string filter_name_of_term(std::string_view key, std::string_view value) {
  // If the value is not a discovery status, `discovery` is treated as a metadata key, for
  // compatibility with earlier releases.
  const bool is_metadata =
      !is_filter_name(key) ||
      (key == "discovery" && std::ranges::count(object_fields::discovery_statuses, value) == 0);
  return fmt::format("{}{}", is_metadata ? "metadata." : "", key);
}

base::Result<Filter, http::Response> read_filter(const Query::Pairs& pairs,
                                                 std::optional<ipam::Table> table,
                                                 std::initializer_list<std::string_view> others) {
  Filter filter;
  for (const auto rows : {std::span<const FilterParameter>(catalog_filters), {plan_filters}})
    for (const FilterParameter& row : rows) {
      if (std::ranges::find(others, row.name) != others.end()) continue;
      if (auto refusal = add_conditions(row, pairs, table, filter))
        return base::fail(*std::move(refusal));
    }
  return filter;
}

base::Result<ipam::Prefix, std::string> parse_cidr_or_address(std::string_view text) {
  if (const auto address = ipam::parse_address(text))
    return ipam::Prefix{*address, ipam::bits_of(address->family)};
  return parse_cidr(text);
}

}  // namespace api
