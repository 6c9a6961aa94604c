#include "transfer/documents/netbox_records.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "transfer/documents/document_reader.hpp"
#include "transfer/rows/row_values.hpp"
#include "transfer/rows/source_texts.hpp"
#include "transfer/rows/tag_lists.hpp"

namespace transfer {

namespace json = boost::json;

namespace {

std::optional<std::uint64_t> number_of(const json::value* value) {
  if (value == nullptr) return std::nullopt;
  boost::system::error_code ec;
  const auto number = value->to_number<std::uint64_t>(ec);
  return ec ? std::nullopt : std::optional(number);
}

// Returns the model name, such as "ipam.prefix", of a record from the REST API. Nautobot gives the
// model in "object_type". Without that field, the model is inferred from fields that only one model
// has.
std::string model_of(const json::object& fields) {
  if (const json::value* type = find(fields, "object_type"); type && type->is_string())
    return text_of(*type);
  if (find(fields, "start_address")) return "ipam.iprange";
  if (find(fields, "address")) return "ipam.ipaddress";
  if (find(fields, "prefix")) return find(fields, "rir") ? "ipam.aggregate" : "ipam.prefix";
  if (find(fields, "vid")) return "ipam.vlan";
  if (fields.contains("rd")) return "ipam.vrf";
  const json::value* const url = find(fields, "url");
  for (const auto& [path, model] : {std::pair{"/dcim/sites/", "dcim.site"},
                                    {"/tenancy/tenants/", "tenancy.tenant"},
                                    {"/ipam/roles/", "ipam.role"},
                                    {"/ipam/vlan-groups/", "ipam.vlangroup"},
                                    {"/extras/tags/", "extras.tag"}})
    if (url != nullptr && text_of(*url).contains(path)) return model;
  return "other";
}

}  // namespace

const json::value* find(const json::object& object, std::string_view name) {
  const auto it = object.find(name);
  return it == object.end() || it->value().is_null() ? nullptr : &it->value();
}

std::string own_vrf_name(std::string name) {
  if (ipam::parse_vrf_id(name)) name[name.find('-')] = '_';
  return name;
}

NetboxRecords::NetboxRecords(const json::value& document, Findings& findings,
                             const std::vector<std::string>& json_fields)
    : json_fields_(json_fields.begin(), json_fields.end()) {
  add(document);
  report_missing_pages(findings);
  report_merged_namespaces(findings);
  name_tenants(findings);
  for (const NetboxRecord& record : records_) {
    if (const json::value* error = find(*record.fields, "detail");
        error != nullptr && record.fields->size() == 1)
      findings.refuse(record.position,
                      fmt::format("the API returned the error {:?} instead of data: check the "
                                  "token and the URL, and download the file again",
                                  description_from(text_of(*error))));
    if (record.model == "ipam.vrf") note_vrf(*record.fields, record.number);
    if (record.model == "extras.taggeditem") note_tag(*record.fields);
    if (record.model == "ipam.vlangroup") note_group(*record.fields, record.number);
    const json::value* group = find(*record.fields, "group");
    if (record.model == "ipam.vlan" && group != nullptr && group->is_object())
      note_group(group->get_object(), number_of(find(group->get_object(), "id")));
    const json::value* vrf = find(*record.fields, "vrf");
    if (vrf != nullptr && vrf->is_object())
      note_vrf(vrf->get_object(), number_of(find(vrf->get_object(), "id")));
  }
  // Several VRFs with one name are renamed.
  if (const auto named = vrfs_.find(std::string(ipam::vrf_default_name));
      named != vrfs_.end() && named->second.size() == 1)
    findings.warn(0, std::string(merged_default_vrf_warning));
  if (std::ranges::any_of(tags_, [](const auto& tagged) { return tagged.first.first.empty(); }))
    findings.warn(0, "the file does not say which objects its tags belong to, so they are imported "
                     "without tags: add contenttypes to the dumpdata command, or use `ipam import "
                     "--from-netbox URL`");
}

void NetboxRecords::add(const json::value& value) {
  if (const json::array* array = value.if_array()) {
    for (const json::value& element : *array) add(element);
    return;
  }
  const json::object* object = value.if_object();
  if (object == nullptr) return;
  if (const json::value* results = find(*object, "results"); results && results->is_array()) {
    add_page(*object, *results);
    return;
  }
  NetboxRecord record;
  record.position = records_.size() + 1;
  const json::value* model = find(*object, "model");
  const json::value* fields = find(*object, "fields");
  if (model && fields && model->is_string() && fields->is_object()) {
    record.model = text_of(*model);
    record.fields = &fields->get_object();
    record.number = number_of(find(*object, "pk"));
    if (record.number) by_number_.emplace(std::pair(record.model, *record.number), record.fields);
  } else {
    record.model = model_of(*object);
    record.fields = object;
    record.number = number_of(find(*object, "id"));
    // Index VLANs by ID, so that their group and site can be looked up later. The abbreviated VLAN
    // object inside a prefix record lacks both fields.
    if (record.number && record.model == "ipam.vlan")
      by_number_.emplace(std::pair(record.model, *record.number), record.fields);
  }
  records_.push_back(std::move(record));
}

void NetboxRecords::add_page(const json::object& page, const json::value& results) {
  const std::size_t first = records_.size();
  add(results);
  if (records_.size() == first) return;
  Pages& pages = pages_[{records_[first].model, number_of(find(page, "count")).value_or(0)}];
  pages.has_next = find(page, "next") != nullptr;
  for (std::size_t i = first; i < records_.size(); ++i) {
    const json::value* const id = find(*records_[i].fields, "id");
    pages.ids.insert(id != nullptr ? text_of(*id) : fmt::format("record {}", i));
  }
}

bool NetboxRecords::has_complete_list(std::string_view model) const {
  for (const auto& [list, pages] : pages_)
    if (list.first == model && !pages.is_complete(list.second)) return false;
  return std::ranges::any_of(records_,
                             [model](const NetboxRecord& record) { return record.model == model; });
}

void NetboxRecords::report_missing_pages(Findings& findings) const {
  for (const auto& [list, pages] : pages_) {
    const auto& [model, count] = list;
    if (pages.is_complete(count)) continue;
    const std::string missing = fmt::format(
        "the file has only {} of {} objects in the list of {}, and the rest is on further pages",
        pages.ids.size(), count > 0 ? fmt::format("the {}", count) : "the",
        description_from(model));
    if (findings.options().accepts_missing_pages) {
      if (count > 0) findings.ignore("objects on further pages", count - pages.ids.size());
      findings.warn(0, missing);
    } else {
      findings.refuse_file(0, missing + ". Even with limit=0, a response has at most MAX_PAGE_SIZE "
                                        "objects: request the URL in \"next\" until it is null, "
                                        "and append each response to the file. To import one page "
                                        "at a time, skip existing objects (--on-conflict skip in "
                                        "the CLI)");
    }
  }
}

// Warns if addresses of several Nautobot namespaces are imported into one VRF. In Nautobot 2, an
// address has no namespace field, and only refers to the namespace of its prefix.
void NetboxRecords::report_merged_namespaces(Findings& findings) const {
  const auto member = [](const json::value* value, std::string_view name) {
    return value != nullptr && value->is_object() ? find(value->get_object(), name) : nullptr;
  };
  const json::value* first = nullptr;
  for (const NetboxRecord& record : records_) {
    if (record.model != "ipam.ipaddress" || find(*record.fields, "namespace")) continue;
    const json::value* id = member(member(find(*record.fields, "parent"), "namespace"), "id");
    if (first == nullptr) first = id;
    if (id != nullptr && *id != *first)
      return findings.warn(record.position,
                           "the addresses belong to several namespaces, but they are imported "
                           "into one VRF: request the addresses of each namespace separately, "
                           "create its VRF, and import them into it (--vrf in the CLI)");
  }
}

// NetBox keeps a tenant's name unique only within its tenant group.
void NetboxRecords::name_tenants(Findings& findings) {
  std::map<std::uint64_t, std::pair<std::string, std::uint64_t>> tenants;  // name and position
  for (const NetboxRecord& record : records_) {
    const json::value* const name = find(*record.fields, "name");
    if (record.model == "tenancy.tenant" && record.number && name != nullptr)
      tenants[*record.number] = {text_of(*name), record.position};
    const json::value* const nested = find(*record.fields, "tenant");
    if (nested == nullptr || !nested->is_object()) continue;
    if (const auto number = number_of(find(nested->get_object(), "id")))
      tenants.try_emplace(*number, name_of(*nested), record.position);
  }
  UniqueNames names;
  for (const auto& [number, tenant] : tenants) {
    const auto& [given, position] = tenant;
    std::string name = names.add(given, number);
    if (name == given) continue;
    findings.warn(position, changed_name_warning(given, name));
    renamed_tenants_[number] = std::move(name);
  }
}

const std::string* NetboxRecords::renamed_tenant(std::optional<std::uint64_t> number) const {
  const auto found = number ? renamed_tenants_.find(*number) : renamed_tenants_.end();
  return found != renamed_tenants_.end() ? &found->second : nullptr;
}

void NetboxRecords::note_vrf(const json::object& vrf, std::optional<std::uint64_t> number) {
  if (const json::value* name = find(vrf, "name"); name && number)
    vrfs_[text_of(*name)].insert(*number);
}

void NetboxRecords::note_group(const json::object& group, std::optional<std::uint64_t> number) {
  if (const json::value* name = find(group, "name"); name && number)
    groups_[text_of(*name)].insert(*number);
}

// Records a tag assignment of this form:
//   {"tag": 3, "content_type": ["ipam", "prefix"], "object_id": 7}
void NetboxRecords::note_tag(const json::object& tagged) {
  const json::value* type = find(tagged, "content_type");
  const json::value* tag = find(tagged, "tag");
  const auto object = number_of(find(tagged, "object_id"));
  if (type == nullptr || tag == nullptr || !object) return;
  const json::value* const name = tag->is_array() && !tag->get_array().empty()
                                      ? &tag->get_array().front()  // The tag is given by its slug.
                                      : tag;
  tags_[{model_named_by(*type), *object}].push_back(name_of(*name, "extras.tag"));
}

std::string NetboxRecords::model_named_by(const json::value& type) const {
  if (type.is_string()) return text_of(type);
  const auto joined = [](const json::value* app, const json::value* model) {
    return app && model ? text_of(*app) + "." + text_of(*model) : "";
  };
  if (const json::array* parts = type.if_array(); parts && parts->size() == 2)
    return joined(&parts->at(0), &parts->at(1));
  const json::object* known = find_record("contenttypes.contenttype", type);
  return known ? joined(find(*known, "app_label"), find(*known, "model")) : "";
}

const json::object* NetboxRecords::find_record(std::string_view model,
                                               const json::value& value) const {
  const auto number = number_of(&value);
  if (!number) return nullptr;
  const auto it = by_number_.find({std::string(model), *number});
  return it == by_number_.end() ? nullptr : it->second;
}

std::string NetboxRecords::name_of(const json::value& value, std::string_view model) const {
  if (const json::array* array = value.if_array()) {
    std::vector<std::string> names;
    for (const json::value& element : *array) names.push_back(name_of(element, model));
    return join_tags(names);
  }
  const json::object* object = value.if_object();
  if (model == "tenancy.tenant")
    if (const auto* name = renamed_tenant(number_of(object ? find(*object, "id") : &value)))
      return *name;
  const bool is_reference = object == nullptr && !model.empty() && !value.is_string();
  if (is_reference) object = find_record(model, value);
  if (object == nullptr) return is_reference ? "#" + text_of(value) : text_of(value);
  for (const std::string_view key : {"name", "value", "address", "display", "slug", "label"})
    if (const json::value* name = find(*object, key); name && !text_of(*name).empty())
      return text_of(*name);
  return object->empty() ? "" : readable_json(*object);
}

std::string NetboxRecords::vrf_name(const json::object& vrf,
                                    std::optional<std::uint64_t> number) const {
  const json::value* name = find(vrf, "name");
  // A VRF without a name is named after its ID, so that its objects do not end up in the default
  // VRF.
  if (const json::value* id = find(vrf, "id"); name == nullptr && id != nullptr)
    return "#" + text_of(*id);
  if (name == nullptr) return {};
  std::string text = text_of(*name);
  const auto same = vrfs_.find(text);
  if (same == vrfs_.end() || same->second.size() < 2) return own_vrf_name(std::move(text));
  const json::value* rd = find(vrf, "rd");
  return rd ? fmt::format("{} ({})", text, text_of(*rd))
            : fmt::format("{} (#{})", text, number.value_or(0));
}

std::string NetboxRecords::vrf_of(const json::object& fields) const {
  const json::value* vrf = find(fields, "vrf");
  // Nautobot's namespaces become VRFs, because they may hold the same prefixes. "Global" is its
  // default namespace.
  constexpr std::string_view first_namespace = "Global";
  if (vrf == nullptr) {
    const json::value* space = find(fields, "namespace");
    const std::string name = space ? name_of(*space) : "";
    return name == first_namespace ? "" : own_vrf_name(name);
  }
  if (const json::object* object = vrf->if_object())
    return vrf_name(*object, number_of(find(*object, "id")));
  if (const json::object* record = find_record("ipam.vrf", *vrf))
    return vrf_name(*record, number_of(vrf));
  return vrf->is_string() ? text_of(*vrf) : "#" + text_of(*vrf);
}

std::string NetboxRecords::group_name(const json::object& group,
                                      std::optional<std::uint64_t> number) const {
  const json::value* name = find(group, "name");
  std::string text = name != nullptr ? text_of(*name) : "";
  const auto same = groups_.find(text);
  if (same == groups_.end() || same->second.size() < 2) return text;
  return fmt::format("{} (#{})", text, number.value_or(0));
}

std::string NetboxRecords::group_of(const json::object& vlan) const {
  const json::value* group = find(vlan, "group");
  if (group == nullptr) group = find(vlan, "vlan_group");  // This is Nautobot's name for the field.
  if (group == nullptr) {
    const json::value* site = find(vlan, "site");
    return site != nullptr ? name_of(*site, "dcim.site") : "";
  }
  if (const json::object* object = group->if_object())
    return group_name(*object, number_of(find(*object, "id")));
  if (const json::object* record = find_record("ipam.vlangroup", *group))
    return group_name(*record, number_of(group));
  // Name a group that is known only by its ID "VLAN group #2" and not "#2". A site that is missing
  // from the file is named "#2", and its VLANs must not end up in the same group.
  return group->is_number() ? "VLAN group #" + text_of(*group) : name_of(*group);
}

std::vector<std::string> NetboxRecords::tags_of(const NetboxRecord& record) const {
  std::vector<std::string> tags;
  if (const json::value* own = find(*record.fields, "tags"); own && own->is_array())
    for (const json::value& element : own->get_array())
      if (!add_tag(tags, name_of(element, "extras.tag"))) break;
  const auto more = tags_.find({record.model, record.number.value_or(0)});
  if (more != tags_.end())
    for (const std::string& tag : more->second)
      if (!add_tag(tags, tag)) break;
  return tags;
}

}  // namespace transfer
