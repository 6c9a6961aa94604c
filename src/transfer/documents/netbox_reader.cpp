#include "transfer/documents/netbox_reader.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "base/text.hpp"
#include "ipam/model/catalog/label_references.hpp"
#include "transfer/documents/netbox_nat.hpp"
#include "transfer/documents/netbox_records.hpp"
#include "transfer/documents/netbox_values.hpp"
#include "transfer/rows/row_values.hpp"
#include "transfer/rows/secret_values.hpp"
#include "transfer/rows/source_texts.hpp"
#include "transfer/rows/tag_lists.hpp"
#include "transfer/rows/used_blocks.hpp"
#include "transfer/rows/values.hpp"

namespace transfer {

namespace json = boost::json;

namespace {

// What NetBox and Nautobot make by themselves, or what has fields of its own here.
bool is_passed_over(std::string_view field) {
  return field.starts_with('_') ||
         is_one_of(field, {"id", "url", "display", "display_url", "family", "created",
                           "last_updated", "children", "size", "utilization", "vrf", "tags",
                           "description", "comments", "prefix", "address", "start_address",
                           "end_address", "dns_name", "name", "rd", "prefix_count",
                           "ipaddress_count", "custom_fields", "custom_field_data",
                           "assigned_object", "assigned_object_type", "assigned_object_id",
                           "scope", "scope_type", "scope_id", "vlan", "is_pool", "object_type",
                           "natural_slug", "notes_url", "namespace", "network", "broadcast",
                           "prefix_length", "ip_version", "host", "mask_length"});
}

// The fields of VLANs and labels that are read separately or that NetBox computes.
bool is_catalog_field(std::string_view field) {
  return field.ends_with("_count") ||
         is_one_of(field, {"vid", "slug", "group", "vlan_group", "vid_ranges", "min_vid", "max_vid",
                           "total_vlan_ids", "tagged_items"});
}

std::optional<ipam::LabelKind> label_kind_of(std::string_view model) {
  if (model == "dcim.site") return ipam::LabelKind::site;
  if (model == "tenancy.tenant") return ipam::LabelKind::tenant;
  if (model == "ipam.role") return ipam::LabelKind::role;
  if (model == "ipam.vlangroup") return ipam::LabelKind::vlan_group;
  if (model == "extras.tag") return ipam::LabelKind::tag;
  return std::nullopt;
}

// Fixtures write nested values as JSON inside a string.
json::value unquoted(const json::value& value) {
  if (!value.is_string()) return value;
  auto parsed = parse_document(text_of(value));
  return parsed ? *std::move(parsed) : json::value();
}

// Reads [100, 199] of the REST API, or {"lower": "100", "upper": "200", "bounds": "[)"}.
std::string vid_range_of(const json::value& range) {
  if (const json::array* ends = range.if_array(); ends && ends->size() == 2)
    return fmt::format("{}-{}", text_of(ends->at(0)), text_of(ends->at(1)));
  const auto member = [&range](std::string_view name) {
    const json::value* value = range.is_object() ? find(range.get_object(), name) : nullptr;
    return value != nullptr ? text_of(*value) : "";
  };
  const auto upper = ipam::parse_vid(member("upper"));
  const std::uint32_t last = upper ? *upper - !member("bounds").ends_with(']') : ipam::vid_max;
  return fmt::format("{}-{}", ipam::parse_vid(member("lower")).value_or(ipam::vid_min), last);
}

// Returns text such as "100-199,300-399", or an empty string if the group states no ranges.
std::string vid_ranges_of(const json::object& group) {
  const json::value* const first = find(group, "min_vid");
  const json::value* const last = find(group, "max_vid");
  if (first != nullptr && last != nullptr) return text_of(*first) + "-" + text_of(*last);
  const json::value* const field = find(group, "vid_ranges");
  const json::value ranges = field != nullptr ? unquoted(*field) : json::value();
  std::vector<std::string> texts;
  if (ranges.is_array())
    for (const json::value& range : ranges.get_array())
      texts.push_back(vid_range_of(unquoted(range)));
  return fmt::format("{}", fmt::join(texts, ","));
}

// The models that fixtures refer to by number.
std::string_view model_of(std::string_view field) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 9> references = {{
      {"region", "dcim.region"},
      {"tenant", "tenancy.tenant"},
      {"role", "ipam.role"},
      {"site", "dcim.site"},
      {"rir", "ipam.rir"},
      {"owner", "users.owner"},
      {"nat_inside", "ipam.ipaddress"},
      {"import_targets", "ipam.routetarget"},
      {"export_targets", "ipam.routetarget"},
  }};
  for (const auto& [name, model] : references)
    if (name == field) return model;
  return {};
}

bool says_something(const json::value& value) {
  if (const json::array* array = value.if_array()) return !array->empty();
  if (const json::object* object = value.if_object()) return !object->empty();
  return !value.is_null() && value != json::value("");
}

ValueKind kind_of_json(const json::value& value) {
  if (!says_something(value)) return ValueKind::empty;
  return value.is_structured() ? ValueKind::other : kind_of_value(text_of(value));
}

// What nobody changed says nothing, unlike in a field of their own.
bool is_set(const json::value& value) {
  return says_something(value) && value != json::value(false);
}

class Converter {
 public:
  Converter(const NetboxRecords& records, const NetboxRecord& record, Findings& findings)
      : records_(records),
        record_(record),
        fields_(*record.fields),
        findings_(findings) {}

  Object vrf() {
    VrfRow row{records_.vrf_name(fields_, record_.number), {}};
    warn_if_renamed(row.name);
    const auto add = [&row](std::string_view name, const std::string& value) {
      if (value.empty()) return;
      row.description += fmt::format("{}{} {}", row.description.empty() ? "" : "; ", name, value);
    };
    add("rd", text("rd"));
    if (const json::value* tenant = find(fields_, "tenant"))
      add("tenant", records_.name_of(*tenant, "tenancy.tenant"));
    // Long comments must leave room for the values above, which filters read.
    const std::string values = row.description.empty() ? "" : "; " + row.description;
    if (const std::string own = description_and_comments(values.size()); !own.empty())
      row.description = own + values;
    const auto ignore = [this](std::string_view name) {
      findings_.ignore(fmt::format("ipam.vrf.{}", name));
    };
    for (const auto& field : fields_)
      if (!is_passed_over(field.key()) && field.key() != "tenant" && is_set(field.value()))
        ignore(field.key());
    for (const auto& field : custom_values_of(record_))
      if (says_something(field.value())) ignore(field.key());
    const std::size_t size_without_tags = row.description.size();
    for (const std::string& tag : records_.tags_of(record_)) add("tag", tag);
    if (row.description.size() > ipam::description_bytes_max) {
      row.description.resize(size_without_tags);
      ignore("tags");
    }
    place_overflow(nullptr);
    return row;
  }

  Object network() {
    NetworkRow row;
    row.vrf = records_.vrf_of(fields_);
    row.prefix = checked(read_network(text("prefix")));
    row.description = description();
    row.comments = comments();
    row.tags = records_.tags_of(record_);
    row.metadata = metadata();
    link_to_group(row.metadata);
    const json::value* is_pool = find(fields_, "is_pool");
    row.is_pool = is_pool && *is_pool == json::value(true);
    // One that an installation made for itself is kept as a text. Nautobot has containers by type.
    for (const std::string_view name : {"status", "type"}) {
      const auto status = row.metadata.find(std::string(name));
      if (status == row.metadata.end()) continue;
      const std::string word = word_of(status->second);
      const bool is_known = ipam::parse_network_status(word).has_value();
      if (is_known) row.status = word;
      if (is_known || word == "network") row.metadata.erase(status);
    }
    // The block of addresses that a registry gave: what holds prefixes.
    if (record_.model == "ipam.aggregate") row.status = "container";
    warn_of_status(row.metadata, {});
    add_custom_values(row.metadata);
    place_overflow(&row.comments);
    return row;
  }

  // An aggregate that is also a prefix is one network, in which the prefix's values come first.
  void merge_aggregate(const NetworkRow& aggregate, NetworkRow& prefix) {
    if (prefix.description.empty()) prefix.description = aggregate.description;
    if (prefix.description != aggregate.description)
      overflow_.add("aggregate", aggregate.description);
    if (prefix.comments != aggregate.comments)
      overflow_.add("aggregate comments", aggregate.comments);
    for (const auto& [key, value] : aggregate.metadata) overflow_.keep(prefix.metadata, key, value);
    for (const std::string& tag : aggregate.tags) {
      if (prefix.tags.size() < ipam::tags_max)
        add_tag(prefix.tags, tag);
      else
        overflow_.add("aggregate tags", join_tags(aggregate.tags));
    }
    place_overflow(&prefix.comments);
  }

  Object allocation() {
    AllocationRow row;
    row.vrf = records_.vrf_of(fields_);
    // The length is that of an interface: addresses belong to no prefix there.
    const std::string address = text("address");
    const Interface interface = checked(read_interface(address));
    row.first = row.last = interface.address;
    row.metadata = metadata();
    add_mask(address, row.metadata);
    const std::string name = tidy_text("dns_name");
    if (auto hostname = read_hostname(name))
      row.hostname = *std::move(hostname);
    else
      row.name = name;
    if (row.hostname + "." == name) keep("dns_name_final_dot", "true", row.metadata);
    row.description = description();
    row.comments = comments();
    row.tags = records_.tags_of(record_);
    drop_active(row.metadata);
    if (const auto owner = row.metadata.find("owner"); owner != row.metadata.end()) {
      row.owner = owner->second;
      row.metadata.erase(owner);
    }
    warn_of_status(row.metadata, {"reserved", "deprecated", "dhcp", "slaac"});
    add_custom_values(row.metadata);
    place_overflow(&row.comments);
    return row;
  }

  Object reservation() {
    ReservationRow row;
    row.vrf = records_.vrf_of(fields_);
    const Range range = checked(read_range(text("start_address"), text("end_address")));
    row.first = range.first;
    row.last = range.last;
    row.tags = records_.tags_of(record_);
    row.metadata = metadata();
    row.reason = description_beside(row.metadata);
    add_mask(text("start_address"), row.metadata);
    drop_active(row.metadata);
    recognize_dhcp_tag(row);
    warn_of_status(row.metadata, {"reserved", "deprecated"});
    add_custom_values(row.metadata);
    place_overflow(nullptr);
    return row;
  }

  std::optional<VlanRow> vlan() {
    const auto vid = ipam::parse_vid(text("vid"));
    if (!vid) return std::nullopt;
    VlanRow row{.group = tidy("group", records_.group_of(fields_)), .vid = *vid};
    row.name = tidy_text("name");
    row.tags = records_.tags_of(record_);
    row.metadata = metadata();
    row.description = description_beside(row.metadata);
    // A status that an installation has defined for itself stays in the metadata.
    row.status = ipam::parse_vlan_status(word_of(text("status")));
    if (row.status) row.metadata.erase("status");
    warn_of_status(row.metadata, {});
    add_custom_values(row.metadata);
    place_overflow(nullptr);
    return row;
  }

  std::optional<LabelRow> label(ipam::LabelKind kind) {
    LabelRow row{.kind = kind, .name = tidy_text("name"), .is_implied = true};
    if (kind == ipam::LabelKind::vlan_group) {
      const std::string name = records_.group_name(fields_, record_.number);
      warn_if_renamed(name);
      row.name = tidy("name", name);
    }
    if (kind == ipam::LabelKind::tenant)
      if (const auto* name = records_.renamed_tenant(record_.number))
        row.name = tidy("name", *name);
    const bool is_tag = kind == ipam::LabelKind::tag;
    if (row.name.empty() || (is_tag && row.name.size() > ipam::tag_bytes_max)) return std::nullopt;
    if (ipam::is_slug(text("slug"))) row.slug = text("slug");
    row.description = description();
    row.metadata = metadata();
    keep("comments", comments(), row.metadata);
    keep("vid_ranges", vid_ranges_of(fields_), row.metadata);
    keep("tags", join_tags(records_.tags_of(record_)), row.metadata);
    const bool is_site = kind == ipam::LabelKind::site;
    if (const json::value* group = find(fields_, "group"))
      keep("group", records_.name_of(*group, is_site ? "dcim.sitegroup" : "tenancy.tenantgroup"),
           row.metadata);
    const ipam::Metadata netbox_defaults = {
        {"color", "9e9e9e"}, {"status", "active"}, {"vid_ranges", "1-4094"}, {"weight", "1000"}};
    for (const auto& [key, value] : netbox_defaults)
      if (const auto it = row.metadata.find(key); it != row.metadata.end() && it->second == value)
        row.metadata.erase(it);
    add_custom_values(row.metadata);
    place_overflow(nullptr);
    return row;
  }

  bool is_refused() const { return is_refused_; }

 private:
  // "" where it is missing; the value of {"value": …, "label": …} that the REST API gives.
  std::string text(std::string_view name) const {
    const json::value* value = find(fields_, name);
    return value ? records_.name_of(*value) : "";
  }

  template <class T>
  T checked(const std::expected<T, std::string>& result) {
    if (result) return *result;
    findings_.refuse(record_.position, fmt::format("{}: {}", record_.model, result.error()));
    is_refused_ = true;
    return {};
  }

  std::string tidy(std::string_view field, std::string_view value) const {
    std::string result = cleaned(value);
    if (blank_control_characters(result))
      findings_.ignore(fmt::format("control characters in {}.{}", record_.model, field));
    return result;
  }
  std::string tidy_text(std::string_view field) const { return tidy(field, text(field)); }

  void keep(std::string_view key, std::string_view value, ipam::Metadata& metadata) {
    overflow_.keep(metadata, key, tidy(key, value));
  }

  // `into` is null if the object has no comments.
  void place_overflow(std::string* into) {
    const std::vector<std::string> incomplete = overflow_.move_into(into);
    if (incomplete.empty()) return;
    for (const std::string& field : incomplete)
      findings_.ignore(fmt::format("the complete {}.{}", record_.model, field));
    std::string title;
    for (const std::string_view field : {"prefix", "address", "start_address", "name"})
      if (title.empty()) title = text(field);
    findings_.warn(record_.position, incomplete_text_warning(title, incomplete));
  }

  void warn_if_renamed(const std::string& name) {
    if (const std::string given = text("name"); given != name)
      findings_.warn(record_.position, changed_name_warning(given, name));
  }

  // `known` has the statuses that the NetBox API reads from the metadata of this kind of object.
  void warn_of_status(const ipam::Metadata& metadata,
                      std::initializer_list<std::string_view> known) {
    const std::string* const status = ipam::find_value(metadata, "status");
    if (status != nullptr && !is_one_of(word_of(*status), known))
      findings_.warn(record_.position, unknown_status_warning(*status));
  }

  static void drop_active(ipam::Metadata& metadata) {
    if (const auto status = metadata.find("status");
        status != metadata.end() && word_of(status->second) == "active")
      metadata.erase(status);
  }

  std::string description() {
    return overflow_.fit_description(std::string(base::trim(tidy_text("description"))));
  }
  std::string comments() const { return tidy_text("comments"); }
  // Joins both texts for an object that has no comments, and leaves `spare_bytes` unused.
  std::string description_and_comments(std::size_t spare_bytes = 0) {
    std::string both = description();
    const std::string more = comments();
    if (!both.empty() && !more.empty()) both += "; ";
    both += more;
    const std::size_t room =
        ipam::description_bytes_max - std::min(spare_bytes, ipam::description_bytes_max);
    if (both.size() > room) overflow_.add(more.empty() ? "description" : "comments", both);
    return std::string(beginning_within(both, room));
  }
  // The NetBox API reads the comments of a VLAN or a range from its metadata, if they fit there.
  std::string description_beside(ipam::Metadata& metadata) {
    if (comments().size() > ipam::metadata_value_bytes_max ||
        find(custom_values_of(record_), "comments") != nullptr)
      return description_and_comments();
    keep("comments", comments(), metadata);
    return description();
  }

  ipam::Metadata metadata() {
    ipam::Metadata metadata;
    const bool is_catalog = record_.model == "ipam.vlan" || label_kind_of(record_.model);
    for (const auto& field : fields_)
      if (!is_passed_over(field.key()) && is_set(field.value()) &&
          !(is_catalog && is_catalog_field(field.key())))
        if (const auto key = key_unless_secret(field.key(), field.key(), findings_,
                                               kind_of_json(field.value())))
          keep(*key, records_.name_of(field.value(), model_of(field.key())), metadata);
    add_vlan(metadata);
    add_scope(metadata);
    add_interface(metadata);
    return metadata;
  }

  // This must follow the interpretation of the built-in fields, which may have the same names.
  void add_custom_values(ipam::Metadata& metadata) {
    const auto warn = [this](std::string_view name, std::string_view text) {
      findings_.warn(record_.position, fmt::format("the custom field {:?} {}", name, text));
    };
    for (const auto& field : custom_values_of(record_)) {
      const std::string_view name = field.key();
      const json::value& given = field.value();
      const std::string own_key = key_of_netbox_field(record_.model, name);
      const auto key = key_unless_secret(name, own_key, findings_, kind_of_json(given));
      if (!key || !says_something(given)) continue;
      const bool is_json =
          given.is_structured() && (records_.is_json_field(name) || is_free_json(given));
      const std::string value = is_json ? readable_json(given) : records_.name_of(given);
      // Our own NetBox API repeats the labels of an object among its custom fields.
      const std::string* const held = ipam::find_value(metadata, name);
      if (held != nullptr && *held == value && name != "status") continue;
      if (own_key != name)
        warn(name, fmt::format("becomes {:?}, because a built-in field has its name", own_key));
      else if (held != nullptr)
        warn(name, "goes into the comments if the built-in field of that name has a value");
      if (!is_json && given.is_array() && given.get_array().size() > 1)
        warn(name, "has several values, which are stored as one string. The NetBox API separates "
                   "them only in a field that is defined as a multiple selection");
      keep(*key, value, metadata);
    }
  }

  // Keeps the mask of "10.0.0.5/24", which does not depend on the prefixes around the address.
  void add_mask(std::string_view address, ipam::Metadata& metadata) {
    base::take_until(address, '/');
    keep("prefix_length", address, metadata);
  }

  void add_vlan(ipam::Metadata& metadata) {
    const json::value* value = find(fields_, "vlan");
    if (value == nullptr) return;
    const json::object* vlan = value->if_object();
    if (vlan == nullptr) vlan = records_.find_record("ipam.vlan", *value);
    if (vlan == nullptr) return keep("vlan", records_.name_of(*value, "ipam.vlan"), metadata);
    if (const json::value* number = find(*vlan, "vid")) keep("vlan", text_of(*number), metadata);
    if (const json::value* name = find(*vlan, "name")) keep("vlan_name", text_of(*name), metadata);
  }

  // Sets `vlan_group` if the site of the prefix does not lead to its VLAN. This needs the VLAN's
  // own record.
  void link_to_group(ipam::Metadata& metadata) const {
    const json::value* reference = find(fields_, "vlan");
    if (reference != nullptr && reference->is_object())
      reference = find(reference->get_object(), "id");
    const json::object* vlan = reference ? records_.find_record("ipam.vlan", *reference) : nullptr;
    const auto place = ipam::vlan_place_of(metadata);
    if (vlan == nullptr || !place) return;
    std::string group = tidy("group", records_.group_of(*vlan));
    if (group != place->group) metadata[std::string(ipam::vlan_group_key)] = std::move(group);
  }

  // {"scope_type": "dcim.site", "scope": {"name": "Berlin"}}, or by numbers.
  void add_scope(ipam::Metadata& metadata) {
    const json::value* type = find(fields_, "scope_type");
    const json::value* scope = find(fields_, "scope");
    if (scope == nullptr) scope = find(fields_, "scope_id");
    if (scope == nullptr) return;
    std::string model = type == nullptr ? "" : records_.model_named_by(*type);
    // A record says also in which site and region its scope is: the smallest is the scope itself.
    constexpr std::array<std::pair<std::string_view, std::string_view>, 4> scopes = {{
        {"_location", "dcim.location"},
        {"_site", "dcim.site"},
        {"_site_group", "dcim.sitegroup"},
        {"_region", "dcim.region"},
    }};
    for (const auto& [name, known] : scopes)
      if (model.empty() && find(fields_, name)) model = known;
    if (model.empty()) model = "scope";
    keep(model.substr(model.rfind('.') + 1), records_.name_of(*scope, model), metadata);
  }

  // Whose address it is: often nothing else says so. An interface, or a group of routers; devices
  // and virtual machines have interfaces of the same numbers, so that the type must be known.
  void add_interface(ipam::Metadata& metadata) {
    const json::value* value = find(fields_, "assigned_object");
    if (value == nullptr) value = find(fields_, "assigned_object_id");
    if (value == nullptr) return;
    const json::value* type = find(fields_, "assigned_object_type");
    std::string model = type ? records_.model_named_by(*type) : "";
    if (model.empty()) model = "interface";
    const bool is_interface = model.ends_with("interface");
    keep(is_interface ? "interface" : model.substr(model.rfind('.') + 1),
         records_.name_of(*value, model), metadata);
    const json::object* interface =
        value->is_object() ? &value->get_object() : records_.find_record(model, *value);
    if (interface == nullptr) return;
    if (const json::value* device = find(*interface, "device"))
      keep("device", records_.name_of(*device, "dcim.device"), metadata);
    if (const json::value* machine = find(*interface, "virtual_machine"))
      keep("virtual_machine", records_.name_of(*machine, "virtualization.virtualmachine"),
           metadata);
  }

  const NetboxRecords& records_;
  const NetboxRecord& record_;
  const json::object& fields_;
  Findings& findings_;
  Overflow overflow_;
  bool is_refused_ = false;
};

using Convert = Object (Converter::*)();

constexpr std::array<std::pair<std::string_view, Convert>, 5> conversions = {{
    {"ipam.vrf", &Converter::vrf},
    {"ipam.prefix", &Converter::network},
    {"ipam.aggregate", &Converter::network},
    {"ipam.iprange", &Converter::reservation},
    {"ipam.ipaddress", &Converter::allocation},
}};

using LabelNames = std::set<std::pair<ipam::LabelKind, std::string>>;

// Returns the labels that the rows create implicitly.
LabelNames labels_used_by(const std::vector<Row>& rows) {
  LabelNames names;
  const auto add = [&names]<class Any>(const Any& row) {
    if constexpr (std::is_same_v<Any, VlanRow>)
      if (!row.group.empty()) names.emplace(ipam::LabelKind::vlan_group, row.group);
    if constexpr (std::is_same_v<Any, LabelRow>)
      for (const auto& one : ipam::references_of({{}, row.kind, row.name, {}, {}, row.metadata}))
        names.emplace(one.kind, one.name);
    if constexpr (requires { row.tags; }) {
      for (const std::string& tag : row.tags) names.emplace(ipam::LabelKind::tag, tag);
      for (const auto& [key, value] : row.metadata) {
        const auto kind = ipam::parse_label_kind(key);
        const bool is_address_role = std::is_same_v<Any, AllocationRow> && key == ipam::role_key;
        if (kind && *kind != ipam::LabelKind::tag && !is_address_role) names.emplace(*kind, value);
      }
    }
  };
  for (const Row& row : rows) std::visit(add, row.object);
  return names;
}

// Appends the labels that occur only nested in other records, if they have an ID or a slug to keep.
void add_nested_labels(const NetboxRecords& records, std::vector<Row>& rows) {
  LabelNames missing = labels_used_by(rows);
  for (const Row& row : rows)
    if (const auto* label = std::get_if<LabelRow>(&row.object))
      missing.erase({label->kind, label->name});
  const auto add = [&](const NetboxRecord& record, ipam::LabelKind kind, const json::value* value) {
    if (value == nullptr || !value->is_object()) return;
    LabelRow label{.kind = kind, .is_implied = true};
    label.name = kind == ipam::LabelKind::vlan_group
                     ? records.group_of(*record.fields)
                     : records.name_of(*value, model_of(ipam::to_string(kind)));
    if (!missing.contains({kind, label.name})) return;
    const json::value* const slug = find(value->get_object(), "slug");
    if (slug != nullptr && ipam::is_slug(text_of(*slug))) label.slug = text_of(*slug);
    const json::value* const id = find(value->get_object(), "id");
    const auto number = base::parse_integer<std::uint64_t>(id && record.number ? text_of(*id) : "");
    if (!number && (label.slug.empty() || label.slug == ipam::slug_of(label.name))) return;
    missing.erase({kind, label.name});
    rows.push_back({record.position, std::move(label)});
    if (record.number) rows.back().netbox_id = ipam::NetboxId{number.value_or(0)};
  };
  for (const NetboxRecord& record : records.all()) {
    const json::object& fields = *record.fields;
    if (const json::value* tags = find(fields, "tags"); tags != nullptr && tags->is_array())
      for (const json::value& tag : tags->get_array()) add(record, ipam::LabelKind::tag, &tag);
    for (const auto kind : {ipam::LabelKind::site, ipam::LabelKind::tenant, ipam::LabelKind::role})
      add(record, kind, find(fields, ipam::to_string(kind)));
    if (const json::value* type = find(fields, "scope_type"); type && text_of(*type) == "dcim.site")
      add(record, ipam::LabelKind::site, find(fields, "scope"));
    if (record.model == "ipam.vlan")
      add(record, ipam::LabelKind::vlan_group, find(fields, "group"));
  }
}

// Appends the VLANs, and the labels that have an ID or differ from those which other rows imply.
void add_catalog_rows(const NetboxRecords& records, std::vector<Row>& rows, Findings& findings) {
  const bool has_other_rows = !rows.empty();
  for (const NetboxRecord& record : records.all()) {
    if (record.model != "ipam.vlan") continue;
    auto vlan = Converter(records, record, findings).vlan();
    if (!vlan) {
      findings.ignore(record.model);
      continue;
    }
    vlan->is_implied = has_other_rows;
    rows.push_back({record.position, *std::move(vlan)});
  }
  std::optional<LabelNames> used;
  for (const NetboxRecord& record : records.all()) {
    const auto kind = label_kind_of(record.model);
    if (!kind) continue;
    auto label = Converter(records, record, findings).label(*kind);
    if (!label) {
      findings.ignore(record.model);
      continue;
    }
    if (!used) used = labels_used_by(rows);
    const bool is_plain = (label->slug.empty() || label->slug == ipam::slug_of(label->name)) &&
                          label->description.empty() && label->metadata.empty();
    if (record.number || !is_plain || !used->contains({*kind, label->name}))
      rows.push_back({record.position, *std::move(label)});
  }
}

// NetboxRecords::name_of() calls an object "#2" if the document has only its number. `key` is the
// metadata key for that kind of object, and `models` have the names.
void warn_of_unnamed(std::string_view key, std::string_view models, const std::vector<Row>& rows,
                     Findings& findings) {
  const auto is_unnamed = [&](const auto& object) {
    if constexpr (requires { object.metadata; }) {
      const std::string* const name = ipam::find_value(object.metadata, key);
      return name != nullptr && name->size() > 1 && name->front() == '#' &&
             name->find_first_not_of("0123456789", 1) == std::string::npos;
    } else {
      return false;
    }
  };
  const auto first = std::ranges::find_if(
      rows, [&](const Row& row) { return std::visit(is_unnamed, row.object); });
  if (first != rows.end())
    findings.warn(first->position,
                  fmt::format("the file does not contain the names of its {}s, so they are "
                              "imported as numbers such as \"#2\". For the names, add {} to the "
                              "dumpdata command", key, models));
}

// NetBox allows an address outside all prefixes. It gets a network of one address, because the
// network of its mask would offer addresses that may belong to somebody else.
void add_host_networks(const NetboxRecords& records, const std::vector<Row>& rows,
                       Findings& findings) {
  // Every address of Nautobot has a parent prefix.
  const auto has_parent = [](const NetboxRecord& record) {
    return record.model == "ipam.ipaddress" && record.fields->contains("parent");
  };
  if (!records.has_complete_list("ipam.prefix") || std::ranges::any_of(records.all(), has_parent))
    return;
  const auto vrf_of = [](const auto* row) {
    return row->vrf.empty() ? ipam::vrf_default_name : std::string_view(row->vrf);
  };
  std::set<std::pair<std::string_view, ipam::Prefix>> networks;
  for (const Row& row : rows)
    if (const auto* network = std::get_if<NetworkRow>(&row.object))
      networks.emplace(vrf_of(network), network->prefix);
  constexpr std::size_t named_max = 10;  // This keeps the warning readable.
  std::vector<std::string> named;
  std::size_t count = 0;
  for (const Row& row : rows) {
    const auto* const host = std::get_if<AllocationRow>(&row.object);
    if (host == nullptr) continue;
    const ipam::Prefix single{host->first, ipam::bits_of(host->first.family)};
    ipam::Prefix around = single;
    for (; around.length >= 0; --around.length) {
      around.base.value &= around.mask();
      if (networks.contains({vrf_of(host), around})) break;
    }
    if (around.length >= 0) continue;
    networks.emplace(vrf_of(host), single);
    findings.add(row.position, NetworkRow{.vrf = host->vrf, .prefix = single, .is_implied = true},
                 {}, {.derived = {"cidr"}},
                 row.netbox_id ? std::optional(ipam::NetboxId()) : std::nullopt);
    if (++count <= named_max) named.push_back(ipam::to_string(host->first));
  }
  if (count == 0) return;
  if (count > named_max) named.push_back(fmt::format("and {} more", count - named_max));
  findings.warn(0, fmt::format("each address outside all of NetBox's prefixes gets a /32 or /128 "
                               "network, unless an existing network contains it: {}",
                               fmt::join(named, ", ")));
}

void add_netbox_ids(const NetboxRecords& records, std::vector<Row>& rows) {
  for (Row& row : rows)
    if (const NetboxRecord& record = records.all().at(row.position - 1); record.number)
      row.netbox_id = ipam::NetboxId{*record.number, record.model == "ipam.aggregate"};
}

// The NetBox API also shows a container as an aggregate, unless another aggregate had its ID.
void avoid_aggregate_ids(const NetboxRecords& records, std::vector<Row>& rows) {
  std::map<std::uint64_t, ipam::Prefix> aggregates;
  for (const NetboxRecord& record : records.all())
    if (record.model == "ipam.aggregate" && record.number)
      if (const json::value* text = find(*record.fields, "prefix"))
        if (const auto prefix = read_network(text_of(*text))) aggregates[*record.number] = *prefix;
  for (Row& row : rows) {
    const auto* const network = std::get_if<NetworkRow>(&row.object);
    if (network == nullptr || !row.netbox_id || network->status != "container") continue;
    const auto other = aggregates.find(row.netbox_id->wanted());
    if (other != aggregates.end() && other->second != network->prefix)
      row.hints.is_only_prefix = true;
  }
}

// An aggregate or a container of the global table counts the prefixes of all VRFs as used. Returns
// these prefixes, and marks the rows on both sides. Nautobot's namespaces are independent.
std::vector<UsedBlock> compare_vrfs(const NetboxRecords& records, std::vector<Row>& rows) {
  const auto record_of = [&records](const Row& row) { return &records.all().at(row.position - 1); };
  std::map<ipam::Prefix, Row*> containers;
  for (Row& row : rows)
    if (const auto* network = std::get_if<NetworkRow>(&row.object))
      if (network->vrf.empty() && network->status == "container" &&
          !record_of(row)->fields->contains("namespace"))
        containers.emplace(network->prefix, &row);
  std::vector<UsedBlock> blocks;
  for (Row& row : rows) {
    const auto* const used = std::get_if<NetworkRow>(&row.object);
    if (used == nullptr || is_one_of(used->vrf, {"", ipam::vrf_default_name})) continue;
    for (ipam::Prefix around = used->prefix; around.length >= 0; --around.length) {
      around.base.value &= around.mask();
      const auto found = containers.find(around);
      if (found == containers.end()) continue;
      Row& parent = *found->second;
      const bool is_aggregate = record_of(parent)->model == "ipam.aggregate" ||
                                std::get<NetworkRow>(parent.object).metadata.contains("rir");
      if (around == used->prefix && !is_aggregate) continue;
      // Only the innermost container needs a reservation.
      if (!row.hints.has_compared_vrfs)
        blocks.push_back({parent.position, "", around, used->prefix, used->vrf});
      row.hints.has_compared_vrfs = parent.hints.has_compared_vrfs = true;
    }
  }
  return blocks;
}

// The JSON parser limits the depth of this recursion.
void note_skipped_value(const json::value& value, std::uint64_t position, Findings& findings) {
  if (value.is_string())
    findings.note_skipped(position, "a record that is not imported", text_of(value));
  if (const json::array* array = value.if_array())
    for (const json::value& element : *array) note_skipped_value(element, position, findings);
  if (const json::object* object = value.if_object())
    for (const auto& member : *object)
      if (!is_secret_name(member.key())) note_skipped_value(member.value(), position, findings);
}

void skip_record(const NetboxRecord& record, Findings& findings) {
  findings.ignore(record.model);
  // The change log and the journal also name addresses that were deleted.
  if (record.model.ends_with(".objectchange") || record.model == "extras.journalentry") return;
  for (const auto& field : *record.fields)
    if (!is_secret_name(field.key())) note_skipped_value(field.value(), record.position, findings);
}

}  // namespace

void NetboxReader::document(const json::value& document, Findings& findings) {
  const NetboxRecords records(document, findings, json_fields_);
  std::vector<Row> rows;
  std::map<std::string, std::size_t> row_of_prefix;
  std::vector<std::string> merged;
  for (const auto& [model, convert] : conversions)
    for (const NetboxRecord& record : records.all()) {
      if (record.model != model) continue;
      Converter converter(records, record, findings);
      Object object = (converter.*convert)();
      if (converter.is_refused()) continue;
      if (const auto* network = std::get_if<NetworkRow>(&object);
          network && network->vrf.empty()) {
        const auto [known, is_new] =
            row_of_prefix.emplace(ipam::to_string(network->prefix), rows.size());
        if (!is_new && model == "ipam.aggregate") {
          converter.merge_aggregate(*network, std::get<NetworkRow>(rows[known->second].object));
          if (record.number) merged.push_back(known->first);
          continue;
        }
      }
      rows.push_back({record.position, std::move(object)});
    }
  if (!merged.empty())
    findings.warn(0, fmt::format("these aggregates are merged into equal prefixes and take their "
                                 "IDs, so look them up as prefixes: {}",
                                 fmt::join(merged, ", ")));
  convert_nat_references(records, rows, findings);
  add_catalog_rows(records, rows, findings);
  add_netbox_ids(records, rows);
  add_nested_labels(records, rows);
  add_host_networks(records, rows, findings);
  warn_of_unnamed("site", "dcim.site", rows, findings);
  warn_of_unnamed("interface", "contenttypes, dcim and virtualization", rows, findings);
  std::vector<UsedBlock> blocks = compare_vrfs(records, rows);
  avoid_aggregate_ids(records, rows);
  std::optional<ipam::NetboxId> spare_id;
  for (Row& row : rows) {
    if (row.netbox_id) spare_id.emplace();
    findings.add(row.position, std::move(row.object), {}, std::move(row.hints), row.netbox_id);
  }
  reserve_used_blocks(std::move(blocks), findings, spare_id);
  for (const NetboxRecord& record : records.all())
    if (record.model != "ipam.vlan" && !label_kind_of(record.model) &&
        std::none_of(conversions.begin(), conversions.end(),
                     [&](const auto& known) { return known.first == record.model; }))
      skip_record(record, findings);
}

}  // namespace transfer
