#include "netbox/catalog/catalog_filter.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/serialize.hpp>

#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "base/ascii.hpp"

namespace netbox {
namespace {

constexpr std::string_view non_filter_parameters[] = {"limit",  "offset", "start",  "brief",
                                                      "fields", "omit",   "format", "consistency"};
constexpr std::string_view catalog_lookups[] = {"", "n", "ie", "ic", "isw", "iew", "gte", "lte"};

// Splits "name__ic" into the field and the lookup.
std::pair<std::string_view, std::string_view> field_and_lookup(std::string_view name) {
  const std::size_t mark = name.rfind("__");
  if (mark == std::string_view::npos) return {name, {}};
  return {name.substr(0, mark), name.substr(mark + 2)};
}

// Returns a member as a filter would spell it, which is "null" if it is absent.
std::string spelled(const json::object* object, std::string_view name) {
  const json::value* const value = object != nullptr ? object->if_contains(name) : nullptr;
  if (value == nullptr) return "null";
  if (const json::object* nested = value->if_object())
    return spelled(nested, nested->contains("slug") ? "slug" : "value");
  return value->is_string() ? std::string(value->get_string()) : json::serialize(*value);
}

const json::object* nested_in(const json::object& object, std::string_view name) {
  const json::value* const value = object.if_contains(name);
  return value != nullptr ? value->if_object() : nullptr;
}

bool satisfies_lookup(const std::string& value, std::string_view lookup,
                      const std::string& wanted) {
  if (lookup.empty() || lookup == "n") return value == wanted;
  if (lookup == "gte") return api::parse_whole_number(value) >= api::parse_whole_number(wanted);
  if (lookup == "lte") return api::parse_whole_number(value) <= api::parse_whole_number(wanted);
  const std::string text = base::lower_case(value);
  const std::string part = base::lower_case(wanted);
  if (lookup == "ie") return text == part;
  if (lookup == "isw") return text.starts_with(part);
  if (lookup == "iew") return text.ends_with(part);
  return text.find(part) != std::string::npos;
}

bool satisfies_search(const json::object& object, const std::string& text) {
  if (object.contains("vid") && spelled(&object, "vid") == text) return true;
  return std::ranges::any_of(
      std::array{"name", "slug", "description", "facility"}, [&](const char* name) {
        return object.contains(name) && satisfies_lookup(spelled(&object, name), "ic", text);
      });
}

bool satisfies_filter(const json::object& object, std::string_view field, std::string_view lookup,
                      const std::string& wanted) {
  const auto is = [&](const json::object* in, std::string_view name) {
    return satisfies_lookup(spelled(in, name), lookup, wanted);
  };
  if (field == "q") return satisfies_search(object, wanted);
  if (field == "tag")
    return std::ranges::any_of(object.at("tags").as_array(),
                               [&](const json::value& tag) { return is(tag.if_object(), "slug"); });
  if (field == "contains_vid") {
    const auto vid = api::parse_whole_number(wanted);
    return std::ranges::any_of(object.at("vid_ranges").as_array(), [&](const json::value& pair) {
      return vid >= pair.at(0).to_number<std::uint64_t>() &&
             vid <= pair.at(1).to_number<std::uint64_t>();
    });
  }
  // NetBox selects the site of a VLAN group by its id.
  if (object.contains("scope") && (field == "site" || field == "site_id" || field == "scope"))
    return is(&object, "scope_id");
  if (field.starts_with("cf_")) return is(nested_in(object, "custom_fields"), field.substr(3));
  if (field.ends_with("_id"))
    return is(nested_in(object, field.substr(0, field.size() - 3)), "id");
  return is(&object, field);
}

api::Complaint check_catalog_filter(const CatalogModel& model, std::string_view name,
                                    const std::string& value) {
  const auto [field, lookup] = field_and_lookup(name);
  if (std::ranges::count(catalog_lookups, lookup) == 0 || name == "ordering")
    return "is not supported on this list";
  if (field == "status" && find_choice(model.statuses, value) == nullptr)
    return fmt::format("{}, not {}", must_be_one_of(model.statuses), api::quoted(value));
  const bool is_number = field == "id" || field.ends_with("vid") || lookup.ends_with("te") ||
                         (field.ends_with("_id") && !field.starts_with("cf_") && value != "null");
  if (is_number && !api::parse_whole_number(value))
    return "must be a whole number, not " + api::quoted(value);
  if (value.empty()) return "must not be empty";
  return std::nullopt;
}

}  // namespace

base::Result<CatalogFilter, http::Response> CatalogFilter::read(const api::Query& query,
                                                                const CatalogModel& model) {
  CatalogFilter filter;
  for (const auto& [name, value] : query.pairs()) {
    if (std::ranges::count(non_filter_parameters, name) > 0) continue;
    if (const auto complaint = check_catalog_filter(model, name, value))
      return base::fail(api::invalid_parameter(fmt::format("{} {}", name, *complaint)));
    filter.wanted_[name].push_back(name == "status" ? base::lower_case(value) : value);
  }
  return filter;
}

bool CatalogFilter::admits(const json::object& object) const {
  return std::ranges::all_of(wanted_, [&](const auto& entry) {
    const auto parts = field_and_lookup(entry.first);
    const auto matches = [&](const std::string& wanted) {
      return satisfies_filter(object, parts.first, parts.second, wanted);
    };
    if (parts.second == "n") return std::ranges::none_of(entry.second, matches);
    if (parts.first == "tag") return std::ranges::all_of(entry.second, matches);
    return std::ranges::any_of(entry.second, matches);
  });
}

std::vector<std::string> CatalogFilter::values(const std::string& name) const {
  const auto found = wanted_.find(name);
  return found != wanted_.end() ? found->second : std::vector<std::string>();
}

}  // namespace netbox
