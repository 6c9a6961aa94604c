// Converts the filter parameters of a NetBox list into the same conditions that the native API
// uses. Each list has a FilterTable with one row for each filter. The route table also reads these
// tables. This code does no I/O.
//
// If a filter is repeated, an object must match any one of the values. Tag filters are the
// exception and require all values. A filter on a string, a number or a label accepts NetBox's
// lookup suffixes, as in `description__ic=web` or `vid__lt=200`.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "api/filter/filter.hpp"
#include "netbox/core/objects.hpp"

namespace netbox {

// The type of a filter determines the syntax of its values and the lookup suffixes that it accepts.
enum class FilterType : std::uint8_t {
  text,
  nullable_text,  // "null" finds the objects that have no value.
  custom,         // Like nullable_text, but "True" also finds "true".
  hostname,
  choice,
  boolean,
  number,
  family,
  time,        // The field is in milliseconds, and the filter value is a date or a time.
  vrf_id,      // For vrf_id and vrf_name, "null" means the VRF named `default`.
  vrf_name,
  label_slug,  // For this and the next three types, "null" finds the objects without a value.
  label_id,
  label_id_or_slug,
  vlan_id,
  prefix_id,  // resolve_prefix_ids() replaces it with the addresses and the VRF of the prefix.
  block,      // 10.0.0.5/24 means 10.0.0.0/24.
  host,       // 10.0.0.5/24 means 10.0.0.5.
  interface,  // 10.0.0.5/24 means 10.0.0.5 with that prefix length.
  // A text search. FilterRow::predicate receives the case-folded search text.
  search,
  // A search that can be negated. A string lookup suffix is accepted and ignored, for compatibility
  // with released versions.
  catalog_search,
  // FilterRow::predicate receives the filter value, which is a number in decimal digits.
  in_ranges,
};

struct FilterRow {
  std::string_view name;
  FilterType type = FilterType::text;
  api::Field* field = nullptr;
  api::Comparison comparison = api::Comparison::equal;
  // The metadata key that is passed to `field`. If it is empty, `name` is used.
  std::string_view key = {};
  ipam::LabelKind kind = ipam::LabelKind::site;
  Choices choices = {};
  // If this is set, it is used instead of `field`.
  api::Predicate (*predicate)(const std::string& value) = nullptr;
  const ipam::CustomField* definition = nullptr;  // for the type `custom`
};
using FilterTable = std::span<const FilterRow>;

// Returns a FilterRow that matches objects by a label in their metadata or their tags.
constexpr FilterRow label_filter(std::string_view name, FilterType type, ipam::LabelKind kind,
                                 api::Field* field = api::object_fields::metadata) {
  return {.name = name, .type = type, .field = field, .kind = kind};
}
constexpr FilterRow choice_filter(std::string_view name, api::Field* field, Choices choices) {
  return {.name = name, .type = FilterType::choice, .field = field, .choices = choices};
}
constexpr FilterRow search_filter(api::Predicate (*predicate)(const std::string&),
                                  FilterType type = FilterType::search) {
  return {.name = "q", .type = type, .predicate = predicate};
}

// These are the fields `created` and `last_updated`, in milliseconds.
api::Field created_field, last_updated_field;

// The following filters are shared by many lists.
inline constexpr FilterRow created_filter{"created", FilterType::time, created_field};
inline constexpr FilterRow last_updated_filter{"last_updated", FilterType::time,
                                               last_updated_field};
inline constexpr FilterRow id_filter{"id", FilterType::number, api::object_fields::id};
inline constexpr FilterRow name_filter{"name", FilterType::text, api::object_fields::name};
inline constexpr FilterRow description_filter{"description", FilterType::text,
                                              api::object_fields::description};
inline constexpr FilterRow tag_filter =
    label_filter("tag", FilterType::label_slug, ipam::LabelKind::tag, api::object_fields::tags);
inline constexpr FilterRow tag_id_filter =
    label_filter("tag_id", FilterType::label_id, ipam::LabelKind::tag, api::object_fields::tags);
inline constexpr FilterRow site_filter =
    label_filter("site", FilterType::label_slug, ipam::LabelKind::site);
inline constexpr FilterRow site_id_filter =
    label_filter("site_id", FilterType::label_id, ipam::LabelKind::site);
inline constexpr FilterRow tenant_filter =
    label_filter("tenant", FilterType::label_slug, ipam::LabelKind::tenant);
inline constexpr FilterRow tenant_id_filter =
    label_filter("tenant_id", FilterType::label_id, ipam::LabelKind::tenant);
inline constexpr FilterRow role_filter =
    label_filter("role", FilterType::label_slug, ipam::LabelKind::role);
inline constexpr FilterRow role_id_filter =
    label_filter("role_id", FilterType::label_id, ipam::LabelKind::role);

// This is the field `scope_type`, which is "dcim.site" if the object has a site.
api::Field scope_type_field;
// Returns true if `text` contains the search text, ignoring letter case. `search` must already be
// case-folded.
bool contains_search(std::string_view text, const api::FilterValue& search);

// The name prefix of filters on custom fields, which every list accepts.
inline constexpr std::string_view custom_filter_prefix = "cf_";
// Removes the lookup suffix from a parameter name. For example, "description__ic" becomes
// "description".
std::string_view without_lookup(std::string_view parameter);

// Builds the filter from the query. On failure, it returns the HTTP error response. The Subjects
// passed to the filter must have `network` and `plan` set. Without `state`, the parameters that
// depend on the custom fields of `kind` are left out.
// REQUIRES: every parameter is a paging parameter, a filter of the table, or a filter on a custom
// field.
std::expected<api::Filter, http::Response> read_filter(const api::Query& query, FilterTable table,
                                                       ipam::ObjectKind kind,
                                                       const ipam::StateMachine* state = nullptr);
bool depends_on_fields(std::string_view parameter, ipam::ObjectKind kind);

}  // namespace netbox
