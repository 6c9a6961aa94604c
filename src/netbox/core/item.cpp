#include "netbox/core/item.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace netbox {
namespace {

// A request can name a label in several fields and in `custom_fields`, and a client that sends back
// what it has read changes only one of them. A new name therefore wins over the current one. Null
// wins over the current name only in an object that was read from the server, because other clients
// send null for every field that they do not use. An empty string in `names` stands for null.
void put_label_name(Item& item, ipam::LabelKind kind, std::vector<std::string> names,
                    const ipam::Metadata& metadata, ipam::MetadataPatch& patch) {
  if (names.empty()) return;
  const std::string key(ipam::to_string(kind));
  const std::string* const stored = ipam::find_value(metadata, key);
  // A value without a label is shown as null, so null must not remove it.
  const bool is_shown = stored != nullptr && item.state.catalog().labels().find_name(kind, *stored);
  const std::string current = is_shown ? *stored : "";
  if (const auto custom = patch.entries.find(key); custom != patch.entries.end())
    names.push_back(custom->second.value_or(""));
  const bool has_null = std::erase(names, "") > 0;
  const bool has_current = std::erase(names, current) > 0;
  if (!names.empty()) {
    patch.entries[key] = names.front();
    if (std::ranges::any_of(names, [&](const std::string& name) { return name != names.front(); }))
      item.form.complain(key, fmt::format("the request names more than one {}, counting "
                                          "custom_fields: give only one", key));
  } else if (has_null && (!has_current || item.form.has_value("url"))) {
    if (is_shown) patch.entries[key] = std::nullopt;
  } else if (has_current) {
    patch.entries[key] = current;
  }
}

std::vector<std::string> read_site_names(Item& item) {
  std::vector<std::string> names;
  const auto type = item.form.text("scope_type");
  if (type && type->empty()) names.emplace_back();
  else if (type && *type != "dcim.site")
    item.form.complain("scope_type", "must be dcim.site or null, not " + api::quoted(*type));
  for (const char* field : {"scope_id", "scope", "site"})
    if (auto name = item.form.label(field, ipam::LabelKind::site, item.state, item.caller))
      names.push_back(*std::move(name));
  return names;
}

}  // namespace

const ipam::Network* Item::network() {
  const ipam::Network* const found = caller.network(state, ipam::NetworkId(id));
  if (found == nullptr) refusal = not_found("prefix", id);
  return found;
}

std::optional<std::string> Item::required(std::string_view name) {
  auto text = form.text(name);
  if (!text && !is_partial) form.complain(name, "is required");
  return text;
}

void Item::keep(ipam::MetadataPatch& patch, const std::string& key, const std::string& value) {
  std::optional<std::string>& entry = patch.entries[key];
  if (value.empty()) return;
  if (entry)
    form.complain("custom_fields",
                  key + " is reserved for the NetBox field of that name: choose another name");
  entry = value;
}

std::optional<std::vector<std::string>> Item::tags(const std::vector<std::string>& current,
                                                   ipam::Revision revision) {
  const std::vector<std::string> none;
  auto given = form.tags(state, caller);
  const auto added = form.tags(state, caller, "add_tags").value_or(none);
  const auto removed = form.tags(state, caller, "remove_tags").value_or(none);
  if (added.empty() && removed.empty()) return given;
  if (given) form.complain("tags", "cannot be combined with add_tags or remove_tags");
  if (revision.value() != 0) if_revision = revision;
  std::vector<std::string> all = current;
  for (const std::string& tag : added)
    if (std::ranges::find(all, tag) == all.end()) all.push_back(tag);
  for (const std::string& tag : removed) std::erase(all, tag);
  if (all.size() > ipam::tags_max)
    form.complain("add_tags", fmt::format("an object can have at most {} tags", ipam::tags_max));
  return all;
}

void Item::read_label(ipam::LabelKind kind, const ipam::Metadata& current,
                      ipam::MetadataPatch& patch) {
  if (auto name = form.label(ipam::to_string(kind), kind, state, caller))
    put_label_name(*this, kind, {*std::move(name)}, current, patch);
}

void Item::read_site_and_vlan(const ipam::Network& current, ipam::UpdateNetwork& fields) {
  ipam::MetadataPatch& patch = fields.metadata.value();
  const ipam::Metadata& before = ipam::metadata_of(current);
  const auto place = ipam::vlan_place_of(before);
  const auto is_linked_as_before = [&] {
    return ipam::vlan_place_of(ipam::patched(before, patch)) == place;
  };
  const bool is_moved_by_custom_fields = !is_linked_as_before();
  put_label_name(*this, ipam::LabelKind::site, read_site_names(*this), before, patch);
  const ipam::Vlan* const linked = state.catalog().vlan_of(current);
  const auto given = form.vlan(state, caller);
  const ipam::Vlan* const wanted = given.value_or(linked);
  // The custom fields can choose another VLAN, but they cannot remove the one that `vlan` names.
  if (wanted == linked && is_moved_by_custom_fields &&
      (!given || ipam::vlan_place_of(ipam::patched(before, patch))))
    return;
  if (wanted != nullptr) {
    // The site is part of the link, so a new site would otherwise select another VLAN.
    if (wanted != linked || !is_linked_as_before()) fields.vlan = wanted->id;
  } else if (linked != nullptr && !is_moved_by_custom_fields &&
             (!patch.entries.contains(std::string(ipam::vlan_key)) || form.has_value("url"))) {
    for (const std::string_view key : {ipam::vlan_key, ipam::vlan_name_key, ipam::vlan_group_key})
      patch.entries[std::string(key)] = std::nullopt;
  }
}

}  // namespace netbox
