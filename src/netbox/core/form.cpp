#include "netbox/core/form.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <iterator>
#include <utility>

#include "api/catalog/catalog_view.hpp"
#include "api/core/render.hpp"
#include "base/text.hpp"
#include "netbox/core/changelog_message.hpp"
#include "netbox/core/typed_values.hpp"
#include "netbox/core/vrf_fields.hpp"
#include "transfer/rows/tag_lists.hpp"

namespace netbox {
namespace {

// VLANs have no index by name, and an array can have a reference in each of its objects.
constexpr std::size_t searched_vlans_max = 10'000;

bool is_empty(const json::value& value) {
  return value.is_null() || (value.is_string() && value.get_string().empty()) ||
         (value.is_array() && value.get_array().empty());
}

// Returns nullptr if the value is not an object, or if it has no value under this name.
const json::value* member(const json::value& value, std::string_view name) {
  const json::value* found = value.is_object() ? value.get_object().if_contains(name) : nullptr;
  return found != nullptr && !is_empty(*found) ? found : nullptr;
}

std::string text_of(const json::value& value) {
  if (value.is_string()) return std::string(value.get_string());
  return value.is_double() ? fmt::format("{}", value.get_double()) : json::serialize(value);
}

// Reads a non-negative integer from a JSON number or string. Strings are accepted because clients'
// templates turn numbers into strings.
std::optional<std::uint64_t> number_of(const json::value& value) {
  return api::parse_whole_number(text_of(value));
}

// Returns true if the value refers to nothing. Besides an empty value, clients also send an object
// whose members are all null.
bool is_null_reference(const json::value& value) {
  if (!value.is_object()) return is_empty(value);
  return std::ranges::all_of(value.get_object(),
                             [](const auto& field) { return is_empty(field.value()); });
}

// Returns the member `id` if the value is an object, or nullptr if that member is missing. Any
// other value is itself the id.
const json::value* id_in_reference(const json::value& value) {
  return value.is_object() ? member(value, "id") : &value;
}

std::optional<ipam::Label> referenced_label(const json::value& value, ipam::LabelKind kind,
                                            const ipam::StateMachine& state,
                                            const api::Caller& caller) {
  if (const json::value* id = id_in_reference(value))
    return find_label(state, caller, kind, number_of(*id).value_or(0));
  if (const json::value* name = member(value, "name"))
    return find_label(state, caller, kind, text_of(*name));
  const json::value* const slug = member(value, "slug");
  return slug != nullptr ? find_label_by_slug(state, caller, kind, text_of(*slug)) : std::nullopt;
}

const ipam::Vrf* referenced_vrf(const json::value& value, const ipam::StateMachine& state,
                                const api::Caller& caller) {
  if (const json::value* given = id_in_reference(value)) {
    const ipam::VrfId id(number_of(*given).value_or(0));
    const bool is_retired = id == ipam::vrf_default && ipam::is_netbox_vrf_1_retired(state);
    return is_retired ? nullptr : state.vrf(id);
  }
  if (const json::value* name = member(value, "name")) return state.vrf(text_of(*name));
  const json::value* const rd = member(value, "rd");
  if (rd == nullptr) return nullptr;
  const std::string wanted = text_of(*rd);
  std::vector<const ipam::Vrf*> found;
  state.for_each_vrf([&](const ipam::Vrf& vrf) {
    if (caller.may_see(vrf.id) && is_in_description(vrf, "rd", wanted)) found.push_back(&vrf);
  });
  return found.size() == 1 ? found.front() : nullptr;
}

// Compares the attributes other than the VID with the VLAN as the caller sees it.
bool has_attributes(const ipam::Vlan& vlan, const json::value& wanted,
                    const ipam::StateMachine& state, const api::Caller& caller) {
  const json::value* const name = member(wanted, "name");
  const bool has_stored_name = !vlan.is_implicit || !caller.is_limited();
  if (name != nullptr && has_stored_name && vlan.name != text_of(*name)) return false;
  if (!may_see(state, caller, vlan)) return false;
  ipam::Vlan seen = api::vlan_as_seen(state, caller, vlan, vlan.place());
  if (!seen.is_grouped_by_site()) seen.metadata[std::string(ipam::vlan_group_key)] = seen.group;
  for (const auto kind : {ipam::LabelKind::vlan_group, ipam::LabelKind::site,
                          ipam::LabelKind::tenant, ipam::LabelKind::role}) {
    const std::string key(ipam::to_string(kind));
    const json::value* const given = member(wanted, key == ipam::vlan_group_key ? "group" : key);
    if (given == nullptr) continue;
    const auto label = referenced_label(*given, kind, state, caller);
    if (!label || label->name != seen.metadata[key]) return false;
  }
  return name == nullptr || seen.name == text_of(*name);
}

// The error is the beginning of a sentence that ends with the reference.
std::expected<const ipam::Vlan*, std::string> referenced_vlan(const json::value& value,
                                                              const ipam::StateMachine& state,
                                                              const api::Caller& caller) {
  const ipam::Vlan* found = nullptr;
  const json::value* const given_vid = member(value, "vid");
  const std::uint32_t vid = given_vid ? ipam::parse_vid(text_of(*given_vid)).value_or(0) : 0;
  if (const json::value* id = id_in_reference(value)) {
    found = find_vlan(state, caller, number_of(*id).value_or(0));
  } else if (vid != 0 || (given_vid == nullptr && member(value, "name") != nullptr)) {
    const auto& vlans = state.catalog().vlans_by_place();
    std::size_t visits = 0;
    // With a VID, each step covers a complete group.
    for (auto it = vlans.begin(); it != vlans.end();
         it = vid != 0 ? vlans.upper_bound({it->first.group, ipam::vid_max}) : std::next(it)) {
      if (++visits > searched_vlans_max)
        return std::unexpected(std::string("there are too many VLANs to search for"));
      const ipam::Vlan* const vlan =
          vid != 0 ? state.catalog().vlan(ipam::VlanPlace{it->first.group, vid}) : it->second;
      if (vlan == nullptr || !has_attributes(*vlan, value, state, caller)) continue;
      if (found != nullptr) return std::unexpected(std::string("several VLANs match"));
      found = vlan;
    }
  }
  if (found == nullptr) return std::unexpected(std::string("no VLAN matches"));
  return found;
}

// Returns the tag name that one element of `tags` refers to, or an empty string if the element is
// an unknown id.
std::string name_of_tag(const json::value& tag, const ipam::StateMachine& state,
                        const api::Caller& caller) {
  if (tag.is_string()) {
    // The string is a name or a slug. A client sends the slug in place of the id if it looked the
    // tag up before the tag was stored.
    const std::string text = text_of(tag);
    if (find_label(state, caller, ipam::LabelKind::tag, text)) return text;
    const auto label = find_label_by_slug(state, caller, ipam::LabelKind::tag, text);
    return label ? label->name : text;
  }
  if (const json::value* name = member(tag, "name")) return text_of(*name);
  if (const auto label = referenced_label(tag, ipam::LabelKind::tag, state, caller))
    return label->name;
  if (const json::value* slug = member(tag, "slug")) return text_of(*slug);
  const json::value* const id = member(tag, "id");
  return id != nullptr && id->is_string() ? text_of(*id) : "";
}

// Returns the stored form of a multiple selection, or nullopt if the value is no list of choices.
std::optional<std::string> joined_selection(const json::value& value) {
  if (!value.is_array()) return std::nullopt;
  std::vector<std::string> choices;
  for (const json::value& choice : value.get_array()) {
    if (choice.is_structured() || is_empty(choice)) return std::nullopt;
    choices.push_back(text_of(choice));
  }
  return transfer::join_tags(choices);
}

}  // namespace

bool Form::has_value(std::string_view name) const {
  const json::value* const found = object_.if_contains(name);
  return found != nullptr && !is_empty(*found);
}

std::optional<json::value> Form::take(std::string_view name) {
  json::value* const found = object_.if_contains(name);
  if (found == nullptr) return std::nullopt;
  std::optional<json::value> value(std::move(*found));
  object_.erase(name);
  return value;
}

std::optional<std::string> Form::text(std::string_view name, std::size_t bytes_max) {
  const auto value = take(name);
  if (!value) return std::nullopt;
  if (value->is_structured() || value->is_bool()) reject(name, "must be a string");
  std::string given = value->is_null() ? "" : text_of(*value);
  std::erase(given, '\r');
  given = std::string(base::trim(given, base::white_space));
  reject(name, api::check_text(name, given, bytes_max));
  return given;
}

std::optional<std::string> Form::choice(std::string_view name, Choices choices) {
  const auto value = take(name);
  if (!value) return std::nullopt;
  if (is_empty(*value)) return "";
  const json::value* const as_shown = member(*value, "value");
  const std::string given = text_of(as_shown ? *as_shown : *value);
  if (const Choice* found = find_choice(choices, given)) return std::string(found->value);
  reject(name, fmt::format("{}, not {}", must_be_one_of(choices), api::quoted(given)));
  return std::nullopt;
}

std::optional<bool> Form::boolean(std::string_view name) {
  const auto value = take(name);
  if (value && value->is_bool()) return value->get_bool();
  if (value && !value->is_null()) reject(name, "must be true or false");
  return std::nullopt;
}

std::optional<std::uint64_t> Form::number(std::string_view name) {
  const auto value = take(name);
  if (!value || value->is_null()) return std::nullopt;
  const auto given = number_of(*value);
  if (!given) reject(name, "must be a whole number, not " + api::quoted(text_of(*value)));
  return given;
}

std::optional<ipam::AllocationId> Form::address(std::string_view name,
                                                const ipam::StateMachine& state,
                                                const api::Caller& caller) {
  const auto value = take(name);
  if (!value) return std::nullopt;
  if (is_null_reference(*value)) return ipam::AllocationId();
  std::vector<ipam::Allocation> found;
  if (const json::value* const id = id_in_reference(*value)) {
    if (auto host = find_address(state, caller, number_of(*id).value_or(0)))
      found.push_back(*std::move(host));
  } else if (const json::value* const text = member(*value, "address")) {
    if (const auto given = parse_interface(text_of(*text)))
      found = state.allocations_holding(given->address);
    std::erase_if(found,
                  [&](const auto& one) { return !find_address(state, caller, one.id.value()); });
  }
  if (found.size() == 1) return found.front().id;
  reject(name, fmt::format("{} IP address matches {}: give null or an id",
                           found.empty() ? "no" : "more than one", api::quoted(text_of(*value))));
  return std::nullopt;
}

std::optional<ipam::VrfId> Form::vrf(const ipam::StateMachine& state, const api::Caller& caller) {
  const auto value = take("vrf");
  if (!value) return std::nullopt;
  if (is_null_reference(*value)) return ipam::vrf_default;
  const ipam::Vrf* const found = referenced_vrf(*value, state, caller);
  if (found != nullptr && caller.may_see(found->id)) return found->id;
  reject("vrf", fmt::format("no VRF matches {}: give null, an id, or an object with id, name or rd",
                            api::quoted(text_of(*value))));
  return std::nullopt;
}

std::optional<std::string> Form::label(std::string_view field, ipam::LabelKind kind,
                                       const ipam::StateMachine& state, const api::Caller& caller) {
  const auto value = take(field);
  if (!value) return std::nullopt;
  if (is_null_reference(*value)) return "";
  if (const auto found = referenced_label(*value, kind, state, caller)) return found->name;
  // `scope` is read-only in NetBox. Here it can also name a site, so a mistyped name is refused.
  if (field == "scope" && id_in_reference(*value) != nullptr) return std::nullopt;
  reject(field, fmt::format("no {} matches {}: give null, an id, or an object with id, name or "
                            "slug", ipam::noun_of(kind), api::quoted(text_of(*value))));
  return std::nullopt;
}

std::optional<const ipam::Vlan*> Form::vlan(const ipam::StateMachine& state,
                                            const api::Caller& caller) {
  const auto value = take("vlan");
  if (!value) return std::nullopt;
  if (is_null_reference(*value)) return nullptr;
  const auto found = referenced_vlan(*value, state, caller);
  if (found) return *found;
  reject("vlan", fmt::format("{} {}: give an id, or an object with vid and the name, group or "
                             "site. To find the id of a VID, use GET /api/ipam/vlans/?vid=VID",
                             found.error(), api::quoted(text_of(*value))));
  return std::nullopt;
}

std::optional<std::vector<std::string>> Form::tags(const ipam::StateMachine& state,
                                                   const api::Caller& caller,
                                                   std::string_view field) {
  const auto value = take(field);
  if (!value || value->is_null()) return std::nullopt;
  if (!value->is_array() || value->get_array().size() > ipam::tags_max) {
    reject(field, fmt::format("must be an array of at most {} tags", ipam::tags_max));
    return std::nullopt;
  }
  std::vector<std::string> all;
  for (const json::value& tag : value->get_array()) {
    std::string name = name_of_tag(tag, state, caller);
    if (name.empty())
      reject(field, fmt::format("no existing tag matches {}. To create a tag, give its name, "
                                R"(such as {{"name": "web"}})",
                                api::quoted(text_of(tag))));
    reject(field, api::check_tag("a tag", name));
    if (!std::ranges::contains(all, name)) all.push_back(std::move(name));
  }
  return all;
}

ipam::MetadataPatch Form::custom_fields(const ipam::StateMachine& state, ipam::ObjectKind kind) {
  constexpr std::string_view name = "custom_fields";
  const auto value = take(name);
  ipam::MetadataPatch patch;
  if (!value || is_empty(*value)) return patch;
  // A client may also send back the nulls of the defined fields.
  const auto is_set = [](const auto& field) { return !field.value().is_null(); };
  const json::object* const given = value->if_object();
  if (given == nullptr ||
      given->size() > ipam::metadata_entries_max + ipam::custom_fields_per_kind_max ||
      std::cmp_greater(std::ranges::count_if(*given, is_set), ipam::metadata_entries_max)) {
    reject(name,
           fmt::format("must be an object of at most {} fields", ipam::metadata_entries_max));
    return patch;
  }
  for (const auto& field : *given) {
    const std::string key(field.key());
    reject(name, api::check_text("the name of a field", key, ipam::metadata_key_bytes_max));
    reject(name, api::check_tag("the name of a field", key));
    const bool is_list = holds_list(state.catalog().custom_field(kind, key));
    const auto selection = is_list ? joined_selection(field.value()) : std::nullopt;
    if (field.value().is_structured() && !selection)
      reject(name, api::quoted(key) + (is_list ? " must be an array of nonempty strings, or null"
                                               : " must be a string, a number, a boolean or null"));
    std::optional<std::string>& entry = patch.entries[key];
    if (field.value().is_null() || selection == "") continue;
    entry = selection ? *selection : text_of(field.value());
    reject(name, api::check_text(api::quoted(key), *entry, ipam::metadata_value_bytes_max));
  }
  return patch;
}

void Form::pass_over(std::initializer_list<std::string_view> names) {
  for (const std::string_view name : names) object_.erase(name);
}

void Form::reject(std::string_view name, std::string_view complaint) {
  if (!error_)
    error_ = {std::string(name.substr(0, api::quoted_bytes_max)), std::string(complaint)};
}

void Form::reject(std::string_view name, const api::TextCheck& checked) {
  if (!checked) reject(name, checked.error());
}

std::optional<FieldError> Form::error() {
  // Ignore the read-only fields, because a client may send back a complete object that it has read.
  pass_over({"id", "url", "display", "display_url", "family", "created", "last_updated", "children",
             "_depth"});
  pass_over({changelog_message_field});  // use_changelog_message() reads this field.
  for (const auto& field : object_)
    if (!is_empty(field.value()))
      reject(field.key(), "this server has no such field, and its value would be lost: omit the "
                          "field, or put it into custom_fields");
  return error_;
}

http::Response field_refusal(const FieldError& error, bool is_array, std::size_t index,
                             std::size_t count) {
  std::string body;
  api::JsonWriter out(body);
  if (is_array) out.begin_array();
  for (std::size_t i = 0; i < count; ++i) {
    out.begin_object();
    if (i == index) {
      out.text_key(error.field);
      out.begin_array();
      out.text(error.detail);
      out.end_array();
    }
    out.end_object();
  }
  if (is_array) out.end_array();
  return api::json_response(400, std::move(body));
}

}  // namespace netbox
