#include "cli/support/object_facts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "cli/lists/field_display.hpp"
#include "cli/support/records.hpp"
#include "ipam/model/catalog/vlan.hpp"

namespace cli {
namespace {

constexpr std::array<std::string_view, 6> place_fact_keys = {"site", "tenant",    "role",
                                                             "vlan", "vlan_name", "vlan_group"};

ipam::Metadata place_entries(const boost::json::object& object) {
  ipam::Metadata entries;
  const boost::json::value& metadata = client::member(object, "metadata");
  for (const std::string_view key : place_fact_keys)
    if (const boost::json::value& value = client::member(metadata, key); value.is_string())
      entries[std::string(key)] = client::string_of(value);
  return entries;
}

std::string stored_vlan_name(Context& context, const ipam::VlanPlace& place) {
  Query query{{"vid", std::to_string(place.vid)}, {"group", place.group}};
  add_at(context.arguments, query);
  const auto body = context.client.get("/vlans", query);
  const auto vlans = context.client.list(body ? *body : "[]");
  return vlans && !vlans->empty() ? text_of(vlans->front().as_object(), "name") : "";
}

// Returns a text such as "20 (office)". It names the VLAN's group unless that is the `site`.
std::string vlan_fact(Context& context, ipam::Metadata entries, const std::string& site) {
  const auto place = ipam::vlan_place_of(entries);
  std::string group = place ? place->group : entries["vlan_group"];
  const bool is_in_site = group == site || (!place && group.empty());
  group = is_in_site ? "" : group.empty() ? "without a group" : "in " + group;
  std::string name = place ? stored_vlan_name(context, *place) : "";
  if (entries["vlan_name"] != name) name = joined({name, entries["vlan_name"]});
  return joined({entries["vlan"], group, name.empty() ? "" : fmt::format("({})", name)}, " ");
}

bool has_field_values(const boost::json::object& object) {
  const auto is_field = [](const auto& entry) {
    return !std::ranges::contains(place_fact_keys, std::string_view(entry.key()));
  };
  return std::ranges::any_of(client::object_of(client::member(object, "metadata")), is_field);
}

}  // namespace

void add_place_facts(Context& context, Card& card, const boost::json::object& object,
                     const boost::json::object& network) {
  ipam::Metadata own = place_entries(object);
  const ipam::Metadata inherited = place_entries(network);
  const bool has_own_vlan =
      own.contains("vlan") || own.contains("vlan_group") || own.contains("vlan_name");
  for (const auto& [key, value] : inherited)
    if (own[key].empty()) own[key] = value;
  const std::string site = own["site"];
  card.fact("Site", site);
  card.fact("VLAN", vlan_fact(context, has_own_vlan ? own : inherited, site));
  card.fact("Tenant", own["tenant"]);
  card.fact("Role", own["role"]);
}

void add_entered_facts(Context& context, Card& card, const std::string& kind,
                       boost::json::object object, const std::vector<std::string_view>& shown_keys,
                       const boost::json::object& network) {
  if (boost::json::object* const metadata = object["metadata"].if_object()) {
    for (const std::string_view key : place_fact_keys) metadata->erase(key);
    for (const std::string_view key : shown_keys) metadata->erase(key);
  }
  if (has_field_values(object) || has_field_values(network))
    object = with_field_labels(context, kind, std::move(object));
  std::vector<std::string> tags;
  for (const boost::json::value& tag : client::elements_of(client::member(object, "tags")))
    tags.push_back(client::string_of(tag));
  card.gap();
  card.fact("Tags", joined(tags));
  card.fact("Comments", text_of(object, "comments"));
  if (const boost::json::object* const metadata = object["metadata"].if_object())
    for (const auto& entry : *metadata) card.fact(entry.key(), text_of(*metadata, entry.key()));
}

}  // namespace cli
