#include "netbox/catalog/catalog_display.hpp"

#include <fmt/format.h>

#include <boost/json/parse.hpp>

#include "api/catalog/catalog_view.hpp"
#include "api/core/forwarded.hpp"
#include "base/ascii.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "netbox/catalog/label_counts.hpp"
#include "netbox/core/references.hpp"
#include "netbox/core/typed_values.hpp"
#include "transfer/rows/tag_lists.hpp"

namespace netbox {
namespace {

json::object shown_status(Choices choices, std::string_view value) {
  const Choice* const known = find_choice(choices, value);
  return {{"value", known ? known->value : value}, {"label", known ? known->label : value}};
}

// Converts a metadata value to a JSON number. Returns a JSON null if the text is not a number,
// because the native API accepts any string in metadata.
json::value shown_number(const std::string& text) {
  boost::system::error_code error;
  json::value number = json::parse(text, error);
  return !error && number.is_number() ? number : json::value();
}

}  // namespace

std::optional<ipam::Vlan> vlan_seen_by(const ipam::StateMachine& state, const api::Caller& caller,
                                       ipam::Vlan vlan) {
  if (!may_see(state, caller, vlan)) return std::nullopt;
  const ipam::VlanPlace place = vlan.place();
  return api::vlan_as_seen(state, caller, std::move(vlan), place);
}

std::string vlan_group_name(const ipam::Vlan& vlan) {
  if (!vlan.is_grouped_by_site()) return vlan.group;
  // The VLAN appears to be grouped by its site. It may still be in a VLAN group with the same name
  // as the site, and in that case the metadata names the group.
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

json::object CatalogDisplay::object(const ipam::StateMachine& state, const ipam::Label& label,
                                    std::size_t* visits) const {
  json::object object = head(label.id_in_netbox_api(), label.name);
  object["name"] = label.name;
  object["slug"] = label.slug;
  object["description"] = label.description;
  add_stored(object, state, label.metadata);
  add_times(object, label);
  LabelCounter counter(state, caller_);
  counter.add_counts(label, object);
  if (visits != nullptr) *visits = counter.visits();
  if (label.kind == ipam::LabelKind::site) object["asns"] = json::array();
  if (label.kind == ipam::LabelKind::tag) object["object_types"] = json::array();
  if (label.kind == ipam::LabelKind::vlan_group) {
    const ipam::VidRange bounds = stored_vid_bounds(label.metadata);
    object["min_vid"] = bounds.first;
    object["max_vid"] = bounds.last;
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
  apply_definitions(object["custom_fields"].as_object(), state, ipam::ObjectKind::vlan);
  add_times(object, vlan);
  object["prefix_count"] =
      LabelCounter(state, caller_).networks_with(ipam::Term::link(vlan.place()));
  return object;
}

json::object CatalogDisplay::selected(json::object object) const {
  if (fields_.empty() && omitted_.empty()) return object;
  const std::string names = "," + (fields_.empty() ? omitted_ : fields_) + ",";
  json::object some;
  for (auto& field : object)
    if ((!names.contains("," + std::string(field.key()) + ",")) == fields_.empty())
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
