#include "netbox/core/item.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace netbox {
namespace {

// Removes the custom field `key` from `patch`, because that metadata key stores a regular NetBox
// field. `has_field` is true if the request also has the regular field. If it does not, the custom
// field is kept and sets the value, except in strict mode.
void drop_copy(Item& item, std::string_view key, bool has_field, const ipam::Metadata& metadata,
               ipam::MetadataPatch& patch) {
  const auto copy = patch.entries.find(std::string(key));
  if (copy == patch.entries.end() || (!has_field && !item.is_strict)) return;
  const std::string* const stored = ipam::find_value(metadata, key);
  if (!has_field && copy->second && (stored == nullptr || *stored != *copy->second))
    item.form.reject("custom_fields",
                     fmt::format("{} is reserved for the NetBox field {}: set that field, or "
                                 "choose another name", key, field_stored_under(key)));
  patch.entries.erase(copy);
}

// Stores the label name that the request gives in `patch`. `names` has one element for each request
// field that names the label, and an empty string stands for null.
//
// Several fields can name a site, and a client that sends back an object changes only one of them.
// A new name therefore takes precedence over the current name. Null takes precedence over the
// current name only if the client read the object from the server. Other clients send null for
// every field that they do not use.
void put_label_name(Item& item, ipam::LabelKind kind, std::vector<std::string> names,
                    const ipam::Metadata& metadata, ipam::MetadataPatch& patch) {
  const std::string key(ipam::to_string(kind));
  drop_copy(item, key, !names.empty(), metadata, patch);
  const std::string* const stored = ipam::find_value(metadata, key);
  // Responses show null for a stored name that has no label record. A null in the request must
  // therefore not remove such a name.
  const bool is_shown = stored != nullptr && item.state.catalog().labels().find_name(kind, *stored);
  const std::string current = is_shown ? *stored : "";
  const bool has_null = std::erase(names, "") > 0;
  const bool has_current = std::erase(names, current) > 0;
  if (!names.empty()) {
    patch.entries[key] = names.front();
    if (std::ranges::any_of(names, [&](const std::string& name) { return name != names.front(); }))
      item.form.reject(key, fmt::format("the request names more than one {}: give one", key));
  } else if (has_null && (!has_current || item.form.has_value("url"))) {
    if (is_shown) patch.entries[key] = std::nullopt;
  } else if (has_current) {
    patch.entries[key] = current;
  }
}

constexpr std::string_view keys_of_vlan_link[] = {ipam::vlan_key, ipam::vlan_group_key,
                                                  ipam::vlan_name_key};

// Links the network to the VLAN by setting its metadata keys, so that the network still has no
// site. Setting `fields.vlan` would make the state machine copy the VLAN's site to the network.
void link_without_site(const ipam::Vlan& vlan, bool is_new_link, ipam::MetadataPatch& patch) {
  patch.entries[std::string(ipam::vlan_key)] = std::to_string(vlan.vid);
  patch.entries[std::string(ipam::vlan_group_key)] =
      vlan.group.empty() ? std::nullopt : std::optional(vlan.group);
  if (is_new_link) patch.entries[std::string(ipam::vlan_name_key)] = std::nullopt;
}

std::vector<std::string> read_site_names(Item& item) {
  std::vector<std::string> names;
  const auto type = item.form.text("scope_type");
  if (type && type->empty()) names.emplace_back();
  else if (type && *type != "dcim.site")
    item.form.reject("scope_type", "must be dcim.site or null, not " + api::quoted(*type));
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
  if (!text && !is_partial) form.reject(name, "is required");
  return text;
}

void Item::keep(ipam::MetadataPatch& patch, const std::string& key, const std::string& value) {
  std::optional<std::string>& entry = patch.entries[key];
  if (value.empty()) return;
  if (entry)
    form.reject("custom_fields",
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
  if (given) form.reject("tags", "cannot be combined with add_tags or remove_tags");
  if (revision.value() != 0) if_revision = revision;
  std::vector<std::string> all = current;
  for (const std::string& tag : added)
    if (!std::ranges::contains(all, tag)) all.push_back(tag);
  for (const std::string& tag : removed) std::erase(all, tag);
  if (all.size() > ipam::tags_max)
    form.reject("add_tags", fmt::format("an object can have at most {} tags", ipam::tags_max));
  return all;
}

void Item::read_label(ipam::LabelKind kind, const ipam::Metadata& current,
                      ipam::MetadataPatch& patch) {
  std::vector<std::string> names;
  if (auto name = form.label(ipam::to_string(kind), kind, state, caller))
    names.push_back(*std::move(name));
  put_label_name(*this, kind, std::move(names), current, patch);
}

void Item::read_site_and_vlan(const ipam::Network& current, ipam::UpdateNetwork& fields) {
  ipam::MetadataPatch& patch = fields.metadata.value();
  const ipam::Metadata& before = ipam::metadata_of(current);
  const auto place_after = [&] { return ipam::vlan_place_of(ipam::patched(before, patch)); };
  const ipam::Vlan* const linked = state.catalog().vlan_of(current);
  const std::vector<std::string> sites = read_site_names(*this);
  const auto given = form.vlan(state, caller);
  drop_copy(*this, ipam::site_key, !sites.empty(), before, patch);
  // Treat `vlan`, `vlan_group` and `vlan_name` as ordinary custom fields, unless the network has a
  // VLAN before or after the request.
  if (linked != nullptr || given.value_or(nullptr) != nullptr || place_after())
    for (const std::string_view key : keys_of_vlan_link)
      drop_copy(*this, key, given.has_value(), before, patch);
  const bool is_moved_by_custom_fields = place_after() != ipam::vlan_place_of(before);
  put_label_name(*this, ipam::LabelKind::site, sites, before, patch);
  if (!given && is_moved_by_custom_fields) return;

  const ipam::Vlan* const wanted = given.value_or(linked);
  if (wanted == nullptr) {
    if (linked == nullptr) return;
    for (const std::string_view key : keys_of_vlan_link)
      patch.entries[std::string(key)] = std::nullopt;
    return;
  }
  // Nothing is left to do if the metadata still selects the same VLAN. The site is part of the
  // link, so after a change of site the network must be linked to its VLAN again.
  if (wanted == linked && place_after() == linked->place()) return;
  const bool stays_without_site =
      (is_strict || !sites.empty()) &&
      ipam::find_value(ipam::patched(before, patch), ipam::site_key) == nullptr;
  const bool may_have_site =
      wanted->is_implicit || ipam::find_value(wanted->metadata, ipam::site_key) != nullptr;
  if (stays_without_site && may_have_site)
    link_without_site(*wanted, wanted != linked, patch);
  else
    fields.vlan = wanted->id;
}

}  // namespace netbox
