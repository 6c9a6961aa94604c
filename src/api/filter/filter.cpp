#include "api/filter/filter.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "api/core/field_parsers.hpp"
#include "api/core/handlers.hpp"
#include "api/core/problems.hpp"
#include "base/ascii.hpp"
#include "ipam/index/catalog.hpp"
#include "ipam/model/mac.hpp"

namespace api {
namespace {

constexpr std::string_view shorthand_filters[] = {ipam::site_key, ipam::tenant_key,
                                                  ipam::role_key, ipam::vlan_key,
                                                  ipam::vlan_group_key, ipam::mac_key};
constexpr std::string_view field_filters[] = {"description", "hostname", "owner", "owner_prefix",
                                              "name",        "reason",   "status"};
constexpr std::string_view other_filters[] = {"tag",  "vrf",      "network_id", "within", "vlan_id",
                                              "cidr", "contains", "family",     "ip",     "q"};
// The first three are those of allocations, in the order of ipam::AllocationStatus.
constexpr std::array<std::string_view, 7> filter_statuses = {
    "allocated", "released", "expired", "active", "container", "reserved", "deprecated"};

template <class Values, class Value>
bool is_listed(const Values& values, const Value& value) {
  return std::find(std::begin(values), std::end(values), value) != std::end(values);
}

void add_condition(std::vector<Filter::Condition>& conditions, std::string_view name,
                   std::string value, bool is_shorthand) {
  for (Filter::Condition& one : conditions)
    if (one.name == name && one.is_shorthand == is_shorthand) {
      one.values.push_back(std::move(value));
      return;
    }
  conditions.push_back({std::string(name), {std::move(value)}, is_shorthand});
}

// ---- the value of a field; nullopt if this kind of object has no such field ----

using FieldValue = std::optional<std::string_view>;

FieldValue field_value(const ipam::Network& network, std::string_view name) {
  if (name == "description") return network.description;
  if (name == "status") return ipam::to_string(network.status());
  return std::nullopt;
}

FieldValue field_value(const ipam::Allocation& allocation, std::string_view name) {
  if (name == "description") return allocation.description;
  if (name == "hostname") return allocation.hostname;
  if (name == "owner_prefix") name = "owner";
  if (name == "status") return filter_statuses.at(static_cast<std::size_t>(allocation.status) - 1);
  for (const ipam::Attribute& one : ipam::attributes)
    if (name == one.name)
      return allocation.extras ? std::string_view((*allocation.extras).*one.member) : "";
  return std::nullopt;
}

FieldValue field_value(const ipam::Reservation& reservation, std::string_view name) {
  return name == "reason" ? FieldValue(reservation.reason) : std::nullopt;
}

FieldValue field_value(const ipam::Vlan& vlan, std::string_view name) {
  if (name == "description") return vlan.description;
  if (name == "name") return vlan.name;
  if (name == "status") return ipam::to_string(vlan.status);
  return std::nullopt;
}

// `value` is nullptr if the object lacks the key.
bool accepts_entry(const Filter::Condition& condition, const std::string* value) {
  if (value == nullptr) return is_listed(condition.values, std::string_view());
  if (condition.is_shorthand && condition.name == ipam::mac_key)
    return is_listed(condition.values, ipam::parse_mac(*value).value_or(*value));
  return is_listed(condition.values, *value);
}

bool accepts_metadata(const Filter::Condition& condition, const ipam::Metadata& metadata) {
  return accepts_entry(condition, ipam::find_value(metadata, condition.name));
}

// An object's own value hides that of its network. The role is the exception, because the role of
// an address, such as "loopback", says nothing about the role of its network.
bool accepts_inherited(const Filter::Condition& condition, const ipam::Metadata& metadata,
                       const ipam::Network* network) {
  const std::string* const own = ipam::find_value(metadata, condition.name);
  if (network == nullptr || !condition.looks_at_network()) return accepts_entry(condition, own);
  const std::string* const outer = ipam::find_value(ipam::metadata_of(*network), condition.name);
  if (own == nullptr) return accepts_entry(condition, outer);
  return accepts_entry(condition, own) ||
         (condition.name == ipam::role_key && outer != nullptr && accepts_entry(condition, outer));
}

}  // namespace

bool is_filter_name(std::string_view name) {
  return metadata_key_of(name) || is_listed(shorthand_filters, name) ||
         is_listed(field_filters, name) || is_listed(other_filters, name);
}

base::Result<Filter, http::Response> Filter::read(const Query::Pairs& pairs,
                                                  std::initializer_list<std::string_view> others) {
  Filter filter;
  for (const auto& [name, value] : pairs) {
    if (is_listed(others, name)) continue;
    if (auto refusal = filter.add(name, value)) return base::fail(*std::move(refusal));
  }
  return filter;
}

std::optional<http::Response> Filter::add(const std::string& name, const std::string& value) {
  if (const auto key = metadata_key_of(name)) {
    add_condition(metadata, *key, value, false);
  } else if (name == ipam::mac_key && !value.empty()) {
    auto mac = ipam::parse_mac(value);
    if (!mac)
      return invalid_parameter("mac must be a MAC address such as 00:1c:c4:78:ec:46, not " +
                               quoted(value));
    add_condition(metadata, name, *std::move(mac), true);
  } else if (is_listed(shorthand_filters, name)) {
    add_condition(metadata, name, value, true);
  } else if (name == "status" && !is_listed(filter_statuses, value)) {
    return invalid_parameter(fmt::format("status must be one of {}, not {}",
                                         fmt::join(filter_statuses, ", "), quoted(value)));
  } else if (is_listed(field_filters, name)) {
    add_condition(fields, name, name == "hostname" ? std::string(without_root(value)) : value,
                  false);
  } else if (name == "tag") {
    tags.push_back(value);
  } else if (name == "vrf") {
    vrfs.push_back(parse_vrf(value));
  } else if (name == "network_id") {
    const auto id = ipam::parse_network_id(value);
    if (!id) return network_not_found(value);
    network_ids.push_back(*id);
  } else if (name == "within") {
    const auto prefix = parse_cidr(value);
    if (!prefix) return invalid_cidr(prefix.error());
    within.push_back(*prefix);
  } else if (name == "vlan_id") {
    const auto id = ipam::parse_vlan_id(value);
    if (!id)
      return invalid_parameter(fmt::format(
          "vlan_id must be the id of a VLAN, such as vlan-3, not {}. To filter by VID, use vlan",
          quoted(value)));
    vlan_ids.push_back(*id);
  }
  return std::nullopt;
}

void Filter::resolve_vrfs(const ipam::StateMachine& plan) {
  for (ipam::VrfReference& named : vrfs) {
    const ipam::Vrf* const vrf = plan.vrf(named);
    named = vrf != nullptr ? vrf->id : ipam::VrfId();
  }
}

void Filter::resolve(const ipam::StateMachine& state) {
  resolve_vrfs(state);
  for (const ipam::VlanId id : vlan_ids)
    if (const ipam::Vlan* const vlan = state.catalog().vlan(id))
      vlan_places.push_back(vlan->place());
}

std::optional<ipam::HistoryQuery> Filter::resolve_at(const ipam::StateMachine& plan,
                                                     const ListReader::View& view,
                                                     ipam::Revision at) {
  resolve_vrfs(plan);
  while (resolved_vlans_ < vlan_ids.size()) {
    const ipam::VlanId id = vlan_ids[resolved_vlans_++];
    const ipam::Vlan* const vlan = view.state.catalog().vlan(id);
    if (vlan != nullptr && vlan->revision <= at)
      vlan_places.push_back(vlan->place());
    else if (at != view.applied && id.value() < ipam::number_max)
      return ipam::AtQuery<ipam::Vlan>{.at = at, .from = id, .to = ipam::VlanId(id.value() + 1)};
  }
  return std::nullopt;
}

bool Filter::take(const ipam::HistoryAnswer& answer) {
  const auto* const piece = std::get_if<ipam::PieceAt<ipam::Vlan>>(&answer);
  if (piece == nullptr) return false;
  for (const ipam::Vlan& vlan : piece->objects) vlan_places.push_back(vlan.place());
  return true;
}

bool Filter::is_empty() const {
  return metadata.empty() && fields.empty() && tags.empty() && vrfs.empty() &&
         network_ids.empty() && within.empty() && vlan_ids.empty();
}

bool Filter::needs_network() const {
  return !vrfs.empty() || !vlan_ids.empty() ||
         std::ranges::any_of(metadata, &Condition::looks_at_network);
}

bool Filter::admits_place(const ipam::Network* network) const {
  if (network == nullptr) return vrfs.empty() && vlan_ids.empty();
  if (!vrfs.empty() && !is_listed(vrfs, ipam::VrfReference(network->vrf))) return false;
  if (vlan_ids.empty()) return true;
  const auto place = ipam::vlan_place_of(ipam::metadata_of(*network));
  return place && is_listed(vlan_places, *place);
}

template <class Object>
bool Filter::admits_fields(const Object& object) const {
  for (const Condition& condition : fields) {
    const FieldValue value = field_value(object, condition.name);
    if (!value) return false;
    const std::string_view text = *value;
    const auto is_equal = [&](const std::string& one) {
      if (condition.name == "owner_prefix") return text.starts_with(one);
      return condition.name == "hostname" ? base::equal_ignoring_case(text, one) : text == one;
    };
    if (std::ranges::none_of(condition.values, is_equal)) return false;
  }
  return std::ranges::all_of(tags,
                             [&](const std::string& tag) { return is_listed(object.tags, tag); });
}

template <class Range>
bool Filter::admits_range(const Range& range, const ipam::Network* network) const {
  const auto contains = [&](const ipam::Prefix& one) {
    return one.contains(range.first) && one.contains(range.last);
  };
  const auto is_met = [&](const Condition& one) {
    return accepts_inherited(one, ipam::metadata_of(range), network);
  };
  return (network_ids.empty() || is_listed(network_ids, range.network_id)) &&
         (within.empty() || std::ranges::any_of(within, contains)) && admits_fields(range) &&
         std::ranges::all_of(metadata, is_met) && admits_place(network);
}

bool Filter::admits(const ipam::Network& network) const {
  const auto contains = [&](const ipam::Prefix& one) { return one.contains(network.prefix); };
  const auto is_met = [&](const Condition& one) {
    return accepts_metadata(one, ipam::metadata_of(network));
  };
  return (network_ids.empty() || is_listed(network_ids, network.id)) &&
         (within.empty() || std::ranges::any_of(within, contains)) && admits_fields(network) &&
         std::ranges::all_of(metadata, is_met) && admits_place(&network);
}

bool Filter::admits(const ipam::Allocation& allocation, const ipam::Network* network) const {
  return admits_range(allocation, network);
}

bool Filter::admits(const ipam::Reservation& reservation, const ipam::Network* network) const {
  return admits_range(reservation, network);
}

bool Filter::admits(const ipam::Vlan& vlan) const {
  const auto is_met = [&](const Condition& one) {
    if (one.is_shorthand && one.name == ipam::vlan_key)
      return is_listed(one.values, std::to_string(vlan.vid));
    if (one.is_shorthand && one.name == ipam::vlan_group_key)
      return is_listed(one.values, vlan.group);
    return accepts_metadata(one, vlan.metadata);
  };
  return vrfs.empty() && network_ids.empty() && within.empty() &&
         (vlan_ids.empty() || is_listed(vlan_ids, vlan.id)) && admits_fields(vlan) &&
         std::ranges::all_of(metadata, is_met);
}

}  // namespace api
