#include "netbox/catalog/catalog_form.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "api/core/problems.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "netbox/catalog/catalog_display.hpp"
#include "netbox/core/typed_values.hpp"
#include "transfer/rows/tag_lists.hpp"

namespace netbox {
namespace {

std::optional<ipam::VidRange> parse_vid_pair(const json::value& value) {
  const json::array* const ends = value.if_array();
  if (ends == nullptr || ends->size() != 2) return std::nullopt;
  const auto vid = [](const json::value& end) {
    return ipam::parse_vid(end.is_string() ? std::string(end.get_string()) : json::serialize(end));
  };
  const auto first = vid(ends->front());
  const auto last = vid(ends->back());
  if (!first || !last || *last < *first) return std::nullopt;
  return ipam::VidRange{*first, *last};
}

api::TextCheck check_stored(StoredType type, const std::string& text) {
  constexpr std::size_t color_digits = 6;
  if (type == StoredType::color &&
      (text.size() != color_digits || text.find_first_not_of("0123456789abcdef") != text.npos))
    return std::unexpected("must be six lowercase hexadecimal digits, such as 9e9e9e");
  if (type == StoredType::number && !api::parse_whole_number(text))
    return std::unexpected("must be a whole number");
  boost::system::error_code error;
  if (type == StoredType::decimal && !json::parse(text, error).is_number())
    return std::unexpected("must be a number");
  return {};
}

api::TextCheck check_vid_in_group(const ipam::StateMachine& state, const std::string& group,
                                  std::uint32_t vid) {
  const auto label = state.catalog().labels().find_name(ipam::LabelKind::vlan_group, group);
  if (!label) return {};
  for (const ipam::VidRange& range : stored_vid_ranges(label->metadata))
    if (vid >= range.first && vid <= range.last) return {};
  return std::unexpected(
      fmt::format("{} is outside the vid_ranges of the VLAN group {}", vid, group));
}

}  // namespace

CatalogForm::CatalogForm(CatalogRequest& request, const json::object& object)
    : request_(request), object_(object), form_(object) {
  form_.pass_over({"prefix_count", "vlan_count", "ipaddress_count", "site_count", "tagged_items",
                   "utilization", "vrf_count", "asn_count", "circuit_count", "cluster_count",
                   "device_count", "rack_count", "virtualmachine_count", "total_vlan_ids",
                   "l2vpn_termination"});
}

std::optional<std::string> CatalogForm::read_name(std::size_t bytes_max) {
  auto name = form_.text("name", bytes_max);
  if (name) form_.reject("name", api::check_tag("name", *name));
  if (!name && request_.method != http::Method::patch) form_.reject("name", "is required");
  return name;
}

std::optional<std::string> CatalogForm::read_scope() {
  const auto type = form_.text("scope_type");
  if (type && !type->empty() && *type != "dcim.site")
    form_.reject("scope_type", "must be dcim.site or null, because this server has no regions, "
                               "locations, racks or clusters");
  const auto site = [&](std::string_view field) {
    return form_.label(field, ipam::LabelKind::site, request_.state, request_.caller);
  };
  auto by_id = site("scope_id");
  auto nested = site("scope");
  return by_id ? by_id : nested;
}

// Reads `min_vid` and `max_vid`, with which clients for NetBox 4.0 and earlier set a VLAN group's
// VID range. Returns the range as text, or nullopt if it is unchanged.
std::optional<std::string> CatalogForm::read_vid_bounds() {
  const ipam::VidRange before = stored_vid_bounds(metadata_before_);
  const std::uint64_t first = form_.number("min_vid").value_or(before.first);
  const std::uint64_t last = form_.number("max_vid").value_or(before.last);
  if (first == before.first && last == before.last) return std::nullopt;
  if (first < ipam::vid_min || last > ipam::vid_max || first > last)
    form_.reject("min_vid", "min_vid and max_vid must be from 1 to 4094, and in that order");
  return fmt::format("{}-{}", first, last);
}

std::optional<std::string> CatalogForm::read_ranges() {
  constexpr std::string_view name = "vid_ranges";
  const json::value* const value = object_.if_contains(name);
  form_.pass_over({name});
  if (value == nullptr || value->is_null()) return read_vid_bounds();
  form_.pass_over({"min_vid", "max_vid"});
  const auto refuse = [&] {
    form_.reject(name, fmt::format("must be at most {} pairs of VIDs from 1 to 4094 that do not "
                                   "overlap, such as [[100, 199], [300, 399]]",
                                   ipam::vid_ranges_max));
    return std::nullopt;
  };
  if (!value->is_array() || value->get_array().size() > ipam::vid_ranges_max) return refuse();
  std::vector<ipam::VidRange> ranges;
  std::string text;
  for (const json::value& pair : value->get_array()) {
    const auto range = parse_vid_pair(pair);
    if (!range) return refuse();
    for (const ipam::VidRange& other : ranges)
      if (range->first <= other.last && other.first <= range->last) return refuse();
    ranges.push_back(*range);
    text += fmt::format("{}{}-{}", text.empty() ? "" : ",", range->first, range->last);
  }
  return text;
}

std::optional<std::string> CatalogForm::read_stored(const StoredField& field) {
  switch (field.type) {
    case StoredType::status: return form_.choice(field.name, request_.model.statuses);
    case StoredType::label:
      return form_.label(field.name, field.kind, request_.state, request_.caller);
    case StoredType::scope: return read_scope();
    case StoredType::vid_ranges: return read_ranges();
    case StoredType::tags: {
      const auto tags = form_.tags(request_.state, request_.caller);
      return tags ? std::optional(transfer::join_tags(*tags)) : std::nullopt;
    }
    default: break;
  }
  auto text = form_.text(field.name, ipam::metadata_value_bytes_max);
  if (text && !text->empty()) form_.reject(field.name, check_stored(field.type, *text));
  return text;
}

ipam::MetadataPatch CatalogForm::read_metadata() {
  ipam::MetadataPatch patch = form_.custom_fields(
      request_.state, request_.model.kind ? ipam::ObjectKind::label : ipam::ObjectKind::vlan);
  for (const StoredField& field : request_.model.fields) {
    const std::string key(field.name);
    if (patch.entries.contains(key))
      form_.reject("custom_fields",
                   key + " is reserved for the NetBox field of that name: choose another name");
    const auto value = read_stored(field);
    if (!value) continue;
    form_.reject(key, api::check_text(key, *value, ipam::metadata_value_bytes_max));
    patch.entries[key] = value->empty() || *value == field.otherwise ? std::nullopt : value;
  }
  return patch;
}

// ---- labels ----

ipam::UpdateLabel CatalogForm::read_label() {
  const bool is_tag = request_.model.kind == ipam::LabelKind::tag;
  ipam::UpdateLabel fields{.id = {}};
  fields.name = read_name(is_tag ? ipam::tag_bytes_max : ipam::label_name_bytes_max);
  fields.slug = form_.text("slug", ipam::slug_bytes_max);
  if (fields.slug && !ipam::is_slug(*fields.slug))
    form_.reject("slug", "must consist of ASCII letters, digits, hyphens and underscores");
  fields.description = form_.text("description");
  fields.metadata = read_metadata();
  return fields;
}

void CatalogForm::create_label(ipam::LabelKind kind, const std::string& slug) {
  const ipam::UpdateLabel fields = read_label();
  const ipam::MetadataPatch patch = fields.metadata.value_or(ipam::MetadataPatch());
  add(ipam::CreateLabel{kind, fields.name.value_or(slug), fields.slug.value_or(slug),
                        fields.description.value_or(""), ipam::patched({}, patch)});
  store_tags(patch);
}

// Creates a permanent tag label for each tag that the patch gives to a label. A label's tags are
// only a metadata value, so the state machine does not create their records automatically.
void CatalogForm::store_tags(const ipam::MetadataPatch& patch) {
  const auto entry = patch.entries.find("tags");
  if (request_.model.kind == ipam::LabelKind::tag || entry == patch.entries.end()) return;
  for (const std::string& name : transfer::split_tags(entry->second.value_or(""))) {
    if (std::ranges::contains(request_.new_tags, name)) continue;
    const auto tag = request_.state.catalog().labels().find_name(ipam::LabelKind::tag, name);
    if (tag && !tag->is_implicit) continue;
    request_.new_tags.push_back(name);
    if (tag)
      add(ipam::UpdateLabel{.id = tag->id});  // An edit makes an implicit label permanent.
    else
      add(ipam::CreateLabel{.kind = ipam::LabelKind::tag, .name = name});
  }
}

void CatalogForm::change_label(const ipam::Label& label) {
  if (request_.method == http::Method::delete_) return add(ipam::DeleteLabel{label.id});
  metadata_before_ = label.metadata;
  ipam::UpdateLabel command = read_label();
  command.id = label.id;
  if (!command.slug) command.slug = label.slug;  // In NetBox, a rename keeps the slug.
  add(command);
  if (command.metadata) store_tags(*command.metadata);
}

void CatalogForm::change_tag(const std::string& slug) {
  const auto tag = request_.state.catalog().labels().find_slug(ipam::LabelKind::tag, slug);
  if (tag)
    change_label(*tag);
  else if (request_.method != http::Method::delete_)
    create_label(ipam::LabelKind::tag, slug);
}

// ---- VLANs ----

ipam::UpdateVlan CatalogForm::read_vlan(const ipam::Vlan& before) {
  ipam::UpdateVlan fields{.id = before.id};
  if (const auto vid = form_.number("vid")) {
    fields.vid = ipam::parse_vid(std::to_string(*vid));
    if (!fields.vid) form_.reject("vid", "must be a number from 1 to 4094");
  }
  fields.name = read_name(ipam::vlan_name_bytes_max);
  fields.status =
      ipam::parse_vlan_status(form_.choice("status", request_.model.statuses).value_or(""));
  fields.description = form_.text("description");
  fields.tags = form_.tags(request_.state, request_.caller);
  ipam::MetadataPatch patch = read_metadata();
  const std::string group =
      form_.label("group", ipam::LabelKind::vlan_group, request_.state, request_.caller)
          .value_or(vlan_group_name(before));
  const std::string site = stored_value(ipam::patched(before.metadata, patch), {ipam::site_key});
  // A VID is unique within the VLAN's group, or else within its site.
  const ipam::VlanPlace place{group.empty() ? site : group, fields.vid.value_or(before.vid)};
  fields.group = place.group;
  patch.entries[std::string(ipam::vlan_group_key)] =
      !group.empty() && group == site ? std::optional(group) : std::nullopt;
  fields.metadata = std::move(patch);
  if (place.vid != 0 && place != before.place())
    form_.reject("vid", check_vid_in_group(request_.state, group, place.vid));
  return fields;
}

void CatalogForm::create_vlan(const ipam::Label* from_group) {
  const ipam::UpdateVlan fields =
      read_vlan({.id = {}, .group = from_group != nullptr ? from_group->name : ""});
  ipam::CreateVlan command{
      .group = fields.group.value_or(""),
      .vid = fields.vid.value_or(0),
      .name = fields.name.value_or(""),
      .status = fields.status.value_or(ipam::VlanStatus::active),
      .description = fields.description.value_or(""),
      .tags = fields.tags.value_or(std::vector<std::string>()),
      .metadata = new_metadata(fields.metadata.value_or(ipam::MetadataPatch()), request_.state,
                               ipam::ObjectKind::vlan)};
  if (from_group != nullptr)
    command.ranges = stored_vid_ranges(from_group->metadata);
  else if (!fields.vid)
    form_.reject("vid", "is required");
  add(std::move(command));
}

void CatalogForm::take_vlan(std::uint64_t group_id) {
  const auto group =
      request_.state.catalog().labels().find_in_netbox_api(ipam::LabelKind::vlan_group, group_id);
  form_.pass_over({"vid", "group"});
  if (group)
    create_vlan(&*group);
  else
    refusal_ = not_found("VLAN group", group_id);
}

// ---- both ----

void CatalogForm::create() {
  if (const auto kind = request_.model.kind)
    create_label(*kind, "");
  else
    create_vlan(nullptr);
}

void CatalogForm::change(std::uint64_t id) {
  const ipam::Catalog& catalog = request_.state.catalog();
  if (request_.model.kind) {
    const auto label = catalog.labels().find_in_netbox_api(*request_.model.kind, id);
    if (label) return change_label(*label);
  } else if (const ipam::Vlan* const vlan = catalog.vlan(ipam::VlanId(id))) {
    if (request_.method == http::Method::delete_) return add(ipam::DeleteVlan{vlan->id});
    return add(read_vlan(vlan_seen_by(request_.state, request_.caller, *vlan).value_or(*vlan)));
  }
  refusal_ = not_found(request_.model.noun(), id);
}

}  // namespace netbox
