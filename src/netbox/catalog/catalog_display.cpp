#include "netbox/catalog/catalog_display.hpp"

#include <fmt/format.h>

#include <boost/json/parse.hpp>

#include "api/catalog/catalog_view.hpp"
#include "api/core/forwarded.hpp"
#include "base/ascii.hpp"
#include "ipam/index/catalog.hpp"
#include "netbox/core/references.hpp"
#include "transfer/rows/tag_lists.hpp"

namespace netbox {
namespace {

json::object shown_status(Choices choices, std::string_view value) {
  const Choice* const known = find_choice(choices, value);
  return {{"value", known ? known->value : value}, {"label", known ? known->label : value}};
}

// The native API accepts any string in metadata, so the value may not be a number.
json::value shown_number(const std::string& text) {
  boost::system::error_code error;
  json::value number = json::parse(text, error);
  return !error && number.is_number() ? number : json::value();
}

std::uint64_t count_networks_with(const ipam::StateMachine& state, const api::Caller& caller,
                                  ipam::Term term) {
  const ipam::TermIndex& index = state.catalog().terms(ipam::Table::networks);
  if (!caller.is_limited()) return index.count(term);
  std::uint64_t count = 0;
  index.visit(term, 0, [&](std::uint64_t id) {
    if (caller.network(state, ipam::NetworkId(id)) != nullptr) ++count;
    return true;
  });
  return count;
}

// A VRF-limited caller's counts include only its own networks.
void add_use_counts(json::object& object, const ipam::StateMachine& state,
                    const api::Caller& caller, const ipam::Label& label) {
  const ipam::Catalog& catalog = state.catalog();
  const ipam::Term term = ipam::Term::label(label.kind, label.name);
  const std::uint64_t networks = count_networks_with(state, caller, term);
  const auto count = [&](ipam::Table table) {
    return caller.is_limited() ? 0 : catalog.terms(table).count(term);
  };
  if (label.kind == ipam::LabelKind::tag) {
    object["tagged_items"] =
        caller.is_limited() ? networks : catalog.use_count(label.kind, label.name);
    return;
  }
  object["vlan_count"] = count(ipam::Table::vlans);
  if (label.kind != ipam::LabelKind::vlan_group) object["prefix_count"] = networks;
  if (label.kind == ipam::LabelKind::tenant)
    object["ipaddress_count"] = count(ipam::Table::allocations);
}

}  // namespace

std::optional<ipam::Vlan> vlan_seen_by(const ipam::StateMachine& state, const api::Caller& caller,
                                       ipam::Vlan vlan) {
  const ipam::Network* oldest = nullptr;
  const ipam::TermIndex& index = state.catalog().terms(ipam::Table::networks);
  index.visit(ipam::Term::link(vlan.place()), 0, [&](std::uint64_t id) {
    oldest = caller.network(state, ipam::NetworkId(id));
    return oldest == nullptr;
  });
  if (oldest == nullptr && caller.is_limited()) return std::nullopt;
  const ipam::VlanPlace place = vlan.place();
  return api::vlan_as_seen(state, caller, std::move(vlan), place);
}

std::string vlan_group_name(const ipam::Vlan& vlan) {
  if (!vlan.is_grouped_by_site()) return vlan.group;
  // A group that has the same name as the VLAN's site is recorded in the metadata.
  const std::string* const group = ipam::find_value(vlan.metadata, ipam::vlan_group_key);
  return group != nullptr ? *group : "";
}

CatalogDisplay::CatalogDisplay(const api::Call& call, const CatalogModel& model)
    : model_(model),
      caller_(call.caller),
      base_url_(api::base_url(call.request)),
      fields_(call.query.text("fields").value_or("")),
      omitted_(call.query.text("omit").value_or("")) {
  const std::string brief = base::lower_case(call.query.text("brief").value_or(""));
  if (fields_.empty() && !brief.empty() && brief != "0" && brief != "false")
    fields_ = "id,url,display,vid,name,slug,color,description";
}

json::object CatalogDisplay::object(const ipam::StateMachine& state,
                                    const ipam::Label& label) const {
  json::object object = head(label.id.value(), label.name);
  object["name"] = label.name;
  object["slug"] = label.slug;
  object["description"] = label.description;
  add_stored(object, state, label.metadata);
  add_use_counts(object, state, caller_, label);
  if (label.kind == ipam::LabelKind::site) object["asns"] = json::array();
  if (label.kind == ipam::LabelKind::tag) object["object_types"] = json::array();
  if (label.kind == ipam::LabelKind::vlan_group) {
    const ipam::VidRange bounds = stored_vid_bounds(label.metadata);
    object["min_vid"] = bounds.first;
    object["max_vid"] = bounds.last;
    std::uint64_t size = 0;
    for (const ipam::VidRange& range : stored_vid_ranges(label.metadata))
      size += range.last - range.first + 1;
    const double used = object.at("vlan_count").to_number<double>();
    object["utilization"] =
        fmt::format("{:.2f}", size == 0 ? 0 : 100 * used / static_cast<double>(size));
  }
  return object;
}

json::object CatalogDisplay::object(const ipam::StateMachine& state, const ipam::Vlan& vlan) const {
  json::object object = head(vlan.id.value(), fmt::format("{} ({})", vlan.name, vlan.vid));
  object["vid"] = vlan.vid;
  object["name"] = vlan.name;
  object["group"] =
      nested_label(state, base_url_, ipam::LabelKind::vlan_group, vlan_group_name(vlan));
  object["status"] = shown_status(model_.statuses, ipam::to_string(vlan.status));
  object["description"] = vlan.description;
  object["tags"] = tags(state, vlan.tags);
  ipam::Metadata metadata = vlan.metadata;
  metadata.erase(std::string(ipam::vlan_group_key));
  add_stored(object, state, std::move(metadata));
  object["prefix_count"] = count_networks_with(state, caller_, ipam::Term::link(vlan.place()));
  return object;
}

json::object CatalogDisplay::selected(json::object object) const {
  if (fields_.empty() && omitted_.empty()) return object;
  const std::string names = "," + (fields_.empty() ? omitted_ : fields_) + ",";
  json::object some;
  for (auto& field : object)
    if ((names.find("," + std::string(field.key()) + ",") == std::string::npos) == fields_.empty())
      some[field.key()] = std::move(field.value());
  return some;
}

json::object CatalogDisplay::head(std::uint64_t id, std::string_view display) const {
  return {{"id", id},
          {"url", fmt::format("{}/api/{}/{}/", base_url_, model_.path, id)},
          {"display", display}};
}

void CatalogDisplay::add_stored(json::object& object, const ipam::StateMachine& state,
                                ipam::Metadata metadata) const {
  for (const StoredField& field : model_.fields) {
    const json::value value = stored(state, field, metadata);
    if (field.type == StoredType::scope) {
      object["scope_type"] = value.is_null() ? json::value() : json::value("dcim.site");
      object["scope_id"] = value.is_null() ? json::value() : value.at("id");
    }
    object[field.type == StoredType::scope ? "scope" : field.name] = value;
    metadata.erase(std::string(field.name));
  }
  for (const std::string_view name : model_.null_fields) object[name] = nullptr;
  json::object& custom = object["custom_fields"].emplace_object();
  for (const auto& [key, value] : metadata) custom[key] = value;
  // Labels and VLANs have no timestamps.
  for (const char* name : {"created", "last_updated"}) object[name] = nullptr;
}

json::value CatalogDisplay::stored(const ipam::StateMachine& state, const StoredField& field,
                                   const ipam::Metadata& metadata) const {
  const std::string text = stored_value(metadata, field);
  switch (field.type) {
    case StoredType::text:
    case StoredType::color: break;
    case StoredType::number:
    case StoredType::decimal: return shown_number(text);
    case StoredType::status: return shown_status(model_.statuses, text);
    case StoredType::label:
    case StoredType::scope: return nested_label(state, base_url_, field.kind, text);
    case StoredType::tags: return tags(state, transfer::split_tags(text));
    case StoredType::vid_ranges: {
      json::array pairs;
      for (const ipam::VidRange& range : stored_vid_ranges(metadata))
        pairs.push_back(json::array{range.first, range.last});
      return pairs;
    }
  }
  return json::string(text);
}

json::array CatalogDisplay::tags(const ipam::StateMachine& state,
                                 const std::vector<std::string>& names) const {
  json::array all;
  for (const std::string& name : names)
    all.push_back(nested_label(state, base_url_, ipam::LabelKind::tag, name));
  return all;
}

}  // namespace netbox
