#include "ipam/model/catalog/field_values.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <set>
#include <type_traits>
#include <utility>

#include "base/assert.hpp"
#include "base/text.hpp"
#include "base/try.hpp"
#include "ipam/model/addresses/gateway_marks.hpp"

namespace ipam {
namespace {

constexpr std::string_view cni_owner_start = "cni/";
// A message lists further choices only while it is shorter than this.
constexpr std::size_t listed_choices_bytes = 200;

bool is_inherited_key(std::string_view key) {
  return key == site_key || key == tenant_key || key == role_key;
}

bool is_key_of_hosts(std::string_view key) {
  return key == "hostname" || key == "owner" || key == mac_key;
}

bool is_calendar_date(std::string_view text) {
  if (text.size() != 10 || text[4] != '-' || text[7] != '-') return false;
  const auto part = [text](std::size_t at, std::size_t size) {
    return base::parse_integer<std::uint16_t>(text.substr(at, size)).value_or(0);
  };
  const int year = part(0, 4);
  return year > 0 && (std::chrono::year(year) / part(5, 2) / part(8, 2)).ok();
}

bool is_trimmed_line(std::string_view text) {
  const auto is_control = [](unsigned char c) { return c < ' ' || c == 0x7f; };
  return base::trim(text) == text && std::ranges::none_of(text, is_control);
}

Error invalid_definition(std::string member, std::string detail) {
  return {.code = ErrorCode::invalid_field, .detail = std::move(detail),
          .field = std::move(member)};
}

Checked check_field_key(const std::string& key) {
  if (key.empty() || key.size() > metadata_key_bytes_max || !is_trimmed_line(key) ||
      key.find_first_of("\"=,") != std::string::npos)
    return std::unexpected(invalid_definition(
        "key", fmt::format("key must have 1 to {} bytes, without double quotes, equals signs, "
                           "commas, control characters or surrounding spaces",
                           metadata_key_bytes_max)));
  if (key.starts_with("metadata.") || parse_id<CustomFieldId>(key))
    return std::unexpected(
        invalid_definition("key", "key must not begin with \"metadata.\" or look like an id"));
  if (!is_maintained_key(key)) return {};
  return std::unexpected(invalid_definition(
      "key", fmt::format("ipam maintains the key \"{}\" itself; choose another key", key)));
}

Checked order_field_kinds(CustomField& field) {
  std::vector<std::string> ordered;
  for (const ObjectKind kind : kinds_with_fields)
    if (applies_to(field, kind)) ordered.emplace_back(to_string(kind));
  const auto is_known = [&](const std::string& name) { return std::ranges::count(ordered, name); };
  if (ordered.empty() || !std::ranges::all_of(field.kinds, is_known))
    return std::unexpected(invalid_definition(
        "kinds", "kinds must name one or more of network, allocation, reservation and vlan"));
  field.kinds = std::move(ordered);
  return {};
}

Checked check_built_in_field(const CustomField& field) {
  if (is_key_of_hosts(field.key) &&
      (field.kinds.size() > 1 || !applies_to(field, ObjectKind::allocation)))
    return std::unexpected(
        invalid_definition("kinds", "kinds must be allocation for the built-in " + field.key));
  for (const auto& [member, is_set] :
       {std::pair{"choices", !field.choices.empty()}, {"type", field.type != FieldType::text},
        {"default", !field.default_value.empty()}, {"label", !field.label.empty()},
        {"column", field.has_column}, {"inherited", field.is_inherited}, {"loose", field.is_loose},
        {"multiple", field.is_multiple}})
    if (is_set)
      return std::unexpected(invalid_definition(
          member, fmt::format("{} must be left out, because {} is built in and can only be made "
                              "required",
                              member, field.key)));
  return {};
}

Checked check_field_choices(const CustomField& field) {
  const auto refuse = [](std::string_view rule) {
    return invalid_definition("choices", fmt::format("choices must {}", rule));
  };
  if (field.type != FieldType::choice) {
    if (field.choices.empty()) return {};
    return std::unexpected(refuse("be left out unless the type is choice"));
  }
  if (field.choices.empty() || field.choices.size() > field_choices_max)
    return std::unexpected(
        refuse(fmt::format("list 1 to {} values if the type is choice", field_choices_max)));
  std::set<std::string> seen;
  for (const std::string& choice : field.choices) {
    if (choice.empty() || choice.size() > metadata_value_bytes_max || !is_trimmed_line(choice))
      return std::unexpected(
          refuse(fmt::format("each have 1 to {} bytes, without control characters or "
                             "surrounding spaces",
                             metadata_value_bytes_max)));
    if (!seen.insert(base::lower_case(choice)).second)
      return std::unexpected(
          refuse(fmt::format("differ in more than letter case, but \"{}\" is repeated", choice)));
  }
  return {};
}

// Nobody can supply a value for an object that ipam or the CNI plugin creates.
bool needs_no_values(const Network&) { return false; }
bool needs_no_values(const Vlan& vlan) { return vlan.is_implicit; }
bool needs_no_values(const Reservation& reservation) { return stands_for_gateway(reservation); }
bool needs_no_values(const Allocation& host) {
  return host.extras && host.extras->owner.starts_with(cni_owner_start);
}

}  // namespace

std::string_view to_string(FieldType type) {
  constexpr std::array<std::string_view, 5> names = {"text", "integer", "boolean", "date",
                                                     "choice"};
  return names.at(static_cast<std::size_t>(type) - 1);
}

bool applies_to(const CustomField& field, ObjectKind kind) {
  return std::ranges::contains(field.kinds, to_string(kind));
}

bool is_built_in_key(std::string_view key) {
  return key == "description" || is_key_of_hosts(key) || is_inherited_key(key);
}

bool is_maintained_key(std::string_view key) {
  constexpr auto keys = std::to_array<std::string_view>(
      {vlan_key, vlan_group_key, vlan_name_key, "prefix_length", "dns_name_final_dot", "more_macs",
       "pod", "namespace", "labels", "added_at"});
  return key.starts_with("dhcp.") || key.starts_with("dns.") || std::ranges::contains(keys, key);
}

Checked normalize_definition(CustomField& field) {
  TRY_VOID(check_field_key(field.key));
  TRY_VOID(order_field_kinds(field));
  if (is_built_in_key(field.key)) TRY_VOID(check_built_in_field(field));
  TRY_VOID(check_field_choices(field));
  if (field.is_inherited && !applies_to(field, ObjectKind::network))
    return std::unexpected(
        invalid_definition("kinds", "kinds must include network if the field is inherited"));
  field.label = std::string(base::trim(field.label));
  if (field.label.size() > field_label_bytes_max || !is_trimmed_line(field.label))
    return std::unexpected(invalid_definition(
        "label", fmt::format("label must be one line of at most {} bytes", field_label_bytes_max)));
  auto value = normalized_value(field, field.default_value);
  if (!value)
    return std::unexpected(invalid_definition(
        "default",
        fmt::format("default must be {}, not \"{}\"", allowed_values(field), field.default_value)));
  field.default_value = *std::move(value);
  return {};
}

std::optional<std::string> normalized_value(const CustomField& field, std::string_view value) {
  if (field.type != FieldType::text) value = base::trim(value);
  if (is_normal_value(field, value)) return std::string(value);
  const auto is = [value](std::string_view word) { return base::equal_ignoring_case(value, word); };
  if (field.type == FieldType::integer) {
    if (value.starts_with('+') && !value.starts_with("+-")) value.remove_prefix(1);
    if (const auto whole = base::parse_integer<std::int64_t>(value)) return std::to_string(*whole);
  }
  if (field.type == FieldType::boolean) {
    if (is("true") || is("yes") || is("1")) return "true";
    if (is("false") || is("no") || is("0")) return "false";
  }
  const auto choice = std::ranges::find_if(field.choices, is);
  return choice != field.choices.end() ? std::optional(*choice) : std::nullopt;
}

bool is_normal_value(const CustomField& field, std::string_view value) {
  if (value.empty()) return true;
  switch (field.type) {
    case FieldType::text: return true;
    case FieldType::integer:
      return value == "0" || (!value.starts_with('0') && !value.starts_with("-0") &&
                              base::parse_integer<std::int64_t>(value));
    case FieldType::boolean: return value == "true" || value == "false";
    case FieldType::date: return is_calendar_date(value);
    case FieldType::choice: return std::ranges::contains(field.choices, value);
  }
  UNREACHABLE();
}

std::string allowed_values(const CustomField& field) {
  switch (field.type) {
    case FieldType::text: return "any text";
    case FieldType::integer: return "a whole number";
    case FieldType::boolean: return "true or false";
    case FieldType::date: return "a date such as 2027-03-31";
    case FieldType::choice: break;
  }
  std::string text;
  std::size_t left = field.choices.size();
  for (const std::string& choice : field.choices) {
    if (text.size() > listed_choices_bytes && left > 1)
      return fmt::format("{} or one of {} other choices", text, left);
    if (!text.empty()) text += left == 1 ? " or " : ", ";
    text += fmt::format("\"{}\"", choice);
    --left;
  }
  return text;
}

template <class Object>
std::string_view value_of_field(const CustomField& field, const Object& object) {
  const std::string_view key = field.key;
  if constexpr (std::is_same_v<Object, Allocation>) {
    if (key == "hostname") return object.hostname;
    // Clients of the NetBox API can give an owner only as metadata.
    if (key == "owner" && object.extras && !object.extras->owner.empty())
      return object.extras->owner;
  }
  if (key == "description") {
    if constexpr (std::is_same_v<Object, Reservation>)
      return object.reason;
    else
      return object.description;
  }
  const Metadata& metadata = metadata_of(object);
  const auto entry = metadata.find(field.key);
  return entry != metadata.end() ? std::string_view(entry->second) : std::string_view();
}

template <class Object>
bool lacks_value(const CustomField& field, const Object& object, const Network* network) {
  if (!field.is_required || !value_of_field(field, object).empty()) return false;
  // Only a single address can have a MAC address.
  if constexpr (std::is_same_v<Object, Allocation>)
    if (field.key == mac_key && object.first != object.last) return false;
  const bool inherits = network != nullptr && (field.is_inherited || is_inherited_key(field.key)) &&
                        !value_of_field(field, *network).empty();
  return !inherits && !needs_no_values(object);
}

template std::string_view value_of_field(const CustomField&, const Network&);
template std::string_view value_of_field(const CustomField&, const Allocation&);
template std::string_view value_of_field(const CustomField&, const Reservation&);
template std::string_view value_of_field(const CustomField&, const Vlan&);
template bool lacks_value(const CustomField&, const Network&, const Network*);
template bool lacks_value(const CustomField&, const Allocation&, const Network*);
template bool lacks_value(const CustomField&, const Reservation&, const Network*);
template bool lacks_value(const CustomField&, const Vlan&, const Network*);

}  // namespace ipam
