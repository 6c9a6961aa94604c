#include "netbox/core/filter_parameters.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

#include "api/filter/field_terms.hpp"
#include "base/assert.hpp"
#include "base/text.hpp"
#include "base/try.hpp"
#include "base/unicode.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "ipam/model/catalog/field_values.hpp"
#include "ipam/pinned_view.hpp"
#include "netbox/core/page.hpp"
#include "netbox/core/typed_values.hpp"

namespace netbox {
namespace {

using api::Comparison;
using api::FilterValue;

// A parsed filter value or an error text. The caller puts the parameter's name in front of the
// error text.
using ParsedFilterValue = std::expected<FilterValue, std::string>;

constexpr std::string_view lookup_separator = "__";

struct Lookup {
  std::string_view suffix;
  Comparison comparison;
  FilterType operand;
};
// The supported lookup suffixes. A leading "n" negates a suffix, as in `__nic`. The suffix `__n`
// negates the plain filter.
constexpr Lookup lookups[] = {{"ie", Comparison::equal_folded, FilterType::text},
                              {"ic", Comparison::contains_folded, FilterType::text},
                              {"isw", Comparison::starts_folded, FilterType::text},
                              {"iew", Comparison::ends_folded, FilterType::text},
                              {"lt", Comparison::less, FilterType::number},
                              {"lte", Comparison::at_most, FilterType::number},
                              {"gt", Comparison::greater, FilterType::number},
                              {"gte", Comparison::at_least, FilterType::number},
                              {"empty", Comparison::is_empty, FilterType::boolean}};

bool refers_to_label(FilterType type) {
  return type == FilterType::label_slug || type == FilterType::label_id ||
         type == FilterType::label_id_or_slug;
}
bool is_nullable(FilterType type) {
  return refers_to_label(type) || type == FilterType::nullable_text || type == FilterType::custom ||
         type == FilterType::vlan_id;
}
bool can_be_negated(FilterType type) {
  return type != FilterType::block && type != FilterType::host && type != FilterType::interface &&
         type != FilterType::search && type != FilterType::prefix_id;
}
bool takes_lookup(FilterType type, const Lookup& lookup) {
  if (type == FilterType::catalog_search) return lookup.operand == FilterType::text;
  if (type == FilterType::vlan_id) return lookup.comparison == Comparison::is_empty;
  if (type == FilterType::time) return lookup.operand != FilterType::text;
  return can_be_negated(type) && type != FilterType::boolean && type != FilterType::in_ranges &&
         type != FilterType::vrf_name;
}

ParsedFilterValue breaks_rule(std::string_view rule, const std::string& text) {
  return std::unexpected(fmt::format("{}, not {}", rule, api::quoted(text)));
}

ParsedFilterValue parse_filter_addresses(FilterType type, const std::string& text) {
  const auto given = parse_interface(text);
  if (!given) return breaks_rule("must be an address or a prefix such as 10.0.0.0/24", text);
  if (type == FilterType::block) return FilterValue(api::WantedAddresses(given->network()));
  const auto length = type == FilterType::interface ? given->length : std::nullopt;
  return FilterValue(api::WantedAddresses(given->host(), length));
}

// Parses the value of a time filter. As in NetBox, the time zone, the seconds or the whole time of
// day may be omitted.
ParsedFilterValue parse_filter_time(const std::string& text) {
  constexpr std::size_t date_bytes = std::string_view("2024-01-15").size();
  std::string time = text;
  if (time.size() > date_bytes && time[date_bytes] == ' ') time[date_bytes] = 'T';
  // A plus sign that the client did not encode arrives as a space.
  std::ranges::replace(time, ' ', '+');
  constexpr std::size_t minute_bytes = std::string_view("2024-01-15T10:30").size();
  if (time.size() == date_bytes) time += "T00:00";
  if (time.size() >= minute_bytes && !std::string_view(time).substr(minute_bytes).starts_with(':'))
    time.insert(minute_bytes, ":00");
  for (const char* missing : {"", "Z"})
    if (const auto parsed = ipam::parse_rfc3339(time + missing))
      return FilterValue(static_cast<std::uint64_t>(*parsed));
  return breaks_rule("must be a date or a time such as 2024-01-15T10:30:00Z", text);
}

ParsedFilterValue parse_filter_number(const FilterRow& row, const std::string& text) {
  if (row.type == FilterType::vrf_id && text == "null")
    return FilterValue(ipam::vrf_default.value());
  if (row.type == FilterType::family && text != "4" && text != "6")
    return breaks_rule("must be 4 or 6", text);
  const auto number = base::parse_integer<std::uint64_t>(text);
  if (!number && row.type == FilterType::label_id_or_slug)
    return FilterValue(api::LabelReference{row.kind, text});
  if (!number) return breaks_rule("must be a whole number", text);
  if (refers_to_label(row.type)) return FilterValue(api::LabelReference{row.kind, *number});
  if (row.type == FilterType::vrf_id && *number == ipam::vrf_default.value())
    return FilterValue(
        api::VrfName{.name = std::string(ipam::vrf_default_name), .is_netbox_vrf_1 = true});
  if (row.type == FilterType::vlan_id) return FilterValue(ipam::VlanId(*number));
  if (row.type == FilterType::in_ranges) return FilterValue(row.predicate(text));
  return FilterValue(*number);
}

ParsedFilterValue parse_filter_value(const FilterRow& row, const std::string& text) {
  if (text == "null" && is_nullable(row.type)) return FilterValue(std::string());
  switch (row.type) {
    case FilterType::text:
    case FilterType::nullable_text:
    case FilterType::custom: return FilterValue(text);
    case FilterType::hostname: return FilterValue(base::fold_case(api::without_root(text)));
    case FilterType::label_slug: return FilterValue(api::LabelReference{row.kind, text});
    case FilterType::time: return parse_filter_time(text);
    case FilterType::vrf_name:
      return FilterValue(api::VrfName{text == "null" ? std::string(ipam::vrf_default_name) : text});
    case FilterType::choice:
      if (const Choice* const choice = find_choice(row.choices, text))
        return FilterValue(std::string(choice->value));
      return breaks_rule(must_be_one_of(row.choices), text);
    case FilterType::boolean: {
      const auto value = api::Query({{"value", text}}).boolean("value");
      if (!value) return breaks_rule("must be true or false", text);
      return FilterValue(std::uint64_t{*value});
    }
    case FilterType::search:
    case FilterType::catalog_search: {
      const std::string folded = base::fold_case(text);
      const std::string_view trimmed = base::trim(folded, " ");
      return FilterValue(row.predicate(trimmed.empty() ? folded : std::string(trimmed)));
    }
    case FilterType::block:
    case FilterType::host:
    case FilterType::interface: return parse_filter_addresses(row.type, text);
    default: return parse_filter_number(row, text);
  }
}

// Parses the bound of a lookup such as `__lt` on a string, which may hold a decimal of NetBox.
ParsedFilterValue parse_decimal_bound(Comparison comparison, const std::string& text) {
  // A double cannot distinguish larger whole numbers from their neighbors.
  if (const auto whole = base::parse_integer<std::uint64_t>(text); whole && *whole >= 1ULL << 53U)
    return FilterValue(*whole);
  const auto bound = api::parse_filter_decimal(text);
  if (!bound) return breaks_rule("must be a number", text);
  const bool is_upper = comparison == Comparison::less || comparison == Comparison::at_most;
  const bool is_open = comparison == Comparison::less || comparison == Comparison::greater;
  const double far = is_upper ? -HUGE_VAL : HUGE_VAL;
  const double near = is_open ? std::nextafter(*bound, far) : *bound;
  return FilterValue(api::NumberRange{std::min(near, far), std::max(near, far)});
}

// Parses the value of a filter that has a lookup suffix. For a string lookup, the value must also
// be valid for the same filter without a suffix.
ParsedFilterValue parse_lookup_value(const FilterRow& row, const Lookup& lookup,
                                     const std::string& text) {
  if (row.type == FilterType::time && lookup.operand == FilterType::number)
    return parse_filter_time(text);
  if (row.type == FilterType::custom && lookup.operand == FilterType::number)
    return parse_decimal_bound(lookup.comparison, text);
  if (lookup.operand != FilterType::text)
    return parse_filter_value({.name = row.name, .type = lookup.operand}, text);
  if (auto plain = parse_filter_value(row, text); !plain) return plain;
  return FilterValue(base::fold_case(text));
}

// Returns a predicate that applies a lookup to an object's labels. Objects store label names, but
// the lookup must compare the slug or the id that clients see.
api::Predicate label_lookup(const FilterRow& row, api::Condition names) {
  return [kind = row.kind, is_slug = row.type == FilterType::label_slug,
          names = std::move(names)](const api::Subject& subject) {
    ASSERT(subject.plan != nullptr);
    const auto matches = [&](std::string_view name) {
      const auto label = subject.plan->current().catalog().labels().find_name(kind, name);
      if (!label) return kind == ipam::LabelKind::tag && is_slug && names.admits_value(name);
      return is_slug ? names.admits_value(std::string_view(label->slug))
                     : names.admits_value(label->id_in_netbox_api());
    };
    const api::FieldValue own = names.field(subject, names.key);
    if (const auto* const name = std::get_if<std::string_view>(&own)) return matches(*name);
    return std::ranges::any_of(std::get<std::span<const std::string>>(own), matches);
  };
}

// Builds the condition for a lookup such as `__lt` on a defined integer or date.
std::expected<api::Condition, std::string> typed_bound(const ipam::CustomField& field,
                                                       Comparison comparison, bool is_negated,
                                                       std::span<const std::string> texts) {
  using enum Comparison;
  std::string operation(1, comparison == less || comparison == at_most ? '<' : '>');
  if (comparison == at_most || comparison == at_least) operation += '=';
  api::Condition condition{api::object_fields::metadata, field.key};
  condition.any_of.emplace_back(api::Nothing());
  condition.is_negated = is_negated;
  condition.kinds = 0;  // Only the alternatives can match.
  for (const std::string& text : texts) {
    const auto bound = api::rank_in_field(field, text);
    if (!bound)
      return std::unexpected(
          fmt::format("must be {}, not {}", ipam::allowed_values(field), api::quoted(text)));
    condition.alternatives.push_back(api::condition_of_ranks(field, operation, *bound));
    condition.alternatives.back().field = condition.field;  // In NetBox, nothing is inherited.
  }
  return condition;
}

api::FieldValue selection_field(const api::Subject& subject, const std::string& key) {
  subject.texts =
      selected_values(std::get<std::string_view>(api::object_fields::metadata(subject, key)));
  return std::span<const std::string>(subject.texts);
}

// Makes an exact comparison of strings match their parts. "null" still finds the unset values.
void loosen(api::Condition& condition) {
  condition.comparison = Comparison::contains_folded;
  for (FilterValue& value : condition.any_of) {
    const std::string text = base::fold_case(std::get<std::string>(value));
    if (text.empty())
      condition.alternatives.push_back({condition.field, condition.key, Comparison::equal, {text}});
    value = text.empty() ? FilterValue(api::Nothing()) : FilterValue(text);
  }
}

// The built-in key `mac` cannot be defined as loose, so its filter accepts every notation.
void ignore_mac_notation(api::Condition& condition) {
  for (FilterValue& value : condition.any_of)
    if (const auto mac = ipam::parse_mac(std::get<std::string>(value))) {
      value = *mac;
      condition.comparison = Comparison::same_mac;
    }
}

std::string unsupported_lookup(const FilterRow& row) {
  if (!can_be_negated(row.type))
    return fmt::format("is not supported: use {} without a lookup", row.name);
  std::string supported = "n";
  for (const Lookup& one : lookups)
    if (takes_lookup(row.type, one)) supported.append(", ").append(one.suffix);
  return "has an unsupported lookup. This filter supports: " + supported;
}

// Builds the condition for one filter parameter. `suffix` is the lookup suffix without its two
// underscores, if the parameter has one.
std::expected<api::Condition, std::string> read_condition(const FilterRow& row,
                                                          std::optional<std::string_view> suffix,
                                                          std::span<const std::string> texts) {
  const bool is_negated = suffix && suffix->starts_with('n');
  const std::string_view wanted = suffix.value_or("").substr(is_negated ? 1 : 0);
  const auto* const found = std::ranges::find(lookups, wanted, &Lookup::suffix);
  const Lookup* lookup = found != std::end(lookups) ? found : nullptr;
  const bool is_supported = lookup != nullptr
                                ? takes_lookup(row.type, *lookup)
                                : !suffix || (*suffix == "n" && can_be_negated(row.type));
  if (!is_supported) return std::unexpected(unsupported_lookup(row));
  // The plain hostname filter already ignores letter case and a trailing dot, so it also serves for
  // `__ie`.
  if (row.type == FilterType::hostname && wanted == "ie") lookup = nullptr;
  if (row.type == FilterType::catalog_search) lookup = nullptr;
  const ipam::FieldType type = row.definition ? row.definition->type : ipam::FieldType::text;
  if (lookup != nullptr && lookup->operand == FilterType::number &&
      (type == ipam::FieldType::integer || type == ipam::FieldType::date))
    return typed_bound(*row.definition, lookup->comparison, is_negated, texts);

  const std::string_view key = refers_to_label(row.type) ? to_string(row.kind) : row.key;
  api::Condition condition{row.field, std::string(key.empty() ? row.name : key),
                           lookup != nullptr ? lookup->comparison : row.comparison};
  for (const std::string& text : texts) {
    // Refuse an empty value. NetBox ignores such a filter, which makes a script with an unset
    // variable get every object.
    if (text.empty())
      return std::unexpected(std::string("must have a value. Give one, or omit the parameter"));
    TRY(auto value,
        lookup != nullptr ? parse_lookup_value(row, *lookup, text) : parse_filter_value(row, text));
    condition.any_of.push_back(std::move(value));
    // Also match the lower-case form of a boolean. Python clients send "True" for a boolean custom
    // field, but the stored value is "true".
    const std::string lower = base::lower_case(text);
    if (row.type == FilterType::custom && lookup == nullptr &&
        (lower == "true" || lower == "false"))
      condition.any_of.emplace_back(lower);
    if (row.definition == nullptr || lookup != nullptr) continue;
    const std::string normal = ipam::normalized_value(*row.definition, text).value_or("");
    if (!normal.empty() && normal != text) condition.any_of.emplace_back(normal);
  }
  if (holds_list(row.definition)) condition.field = selection_field;
  if (lookup == nullptr && matches_loosely(row.definition)) loosen(condition);
  if (lookup == nullptr && row.key == ipam::mac_key) ignore_mac_notation(condition);
  if (lookup != nullptr && lookup->comparison != Comparison::is_empty && refers_to_label(row.type))
    condition = api::Condition{.any_of = {label_lookup(row, std::move(condition))}};
  condition.is_negated = is_negated;
  return condition;
}

FilterRow filter_row_of(std::string_view name, FilterTable table) {
  if (name.starts_with(custom_filter_prefix))
    return {.name = name,
            .type = FilterType::custom,
            .field = api::object_fields::metadata,
            .key = name.substr(custom_filter_prefix.size())};
  const auto row = std::ranges::find(table, name, &FilterRow::name);
  ASSERT(row != table.end());
  return *row;
}

}  // namespace

api::FieldValue created_field(const api::Subject& subject, const std::string&) {
  const auto time = [](const auto* object) { return ipam::creation_of(*object); };
  return static_cast<std::uint64_t>(std::visit(time, subject.object));
}

api::FieldValue last_updated_field(const api::Subject& subject, const std::string&) {
  const auto time = [](const auto* object) { return ipam::last_change_of(*object); };
  return static_cast<std::uint64_t>(std::visit(time, subject.object));
}

api::FieldValue scope_type_field(const api::Subject& subject, const std::string&) {
  const api::FieldValue site = api::object_fields::metadata(subject, std::string(ipam::site_key));
  return std::string_view(std::get<std::string_view>(site).empty() ? "" : "dcim.site");
}

bool contains_search(std::string_view text, const api::FilterValue& search) {
  return !text.empty() && api::compare(text, Comparison::contains_folded, search);
}

std::string_view without_lookup(std::string_view parameter) {
  return parameter.substr(0, parameter.rfind(lookup_separator));
}

bool depends_on_fields(std::string_view parameter, ipam::ObjectKind kind) {
  return parameter.starts_with(custom_filter_prefix) ||
         (kind == ipam::ObjectKind::allocation && without_lookup(parameter) == "status");
}

std::expected<api::Filter, http::Response> read_filter(const api::Query& query, FilterTable table,
                                                       ipam::ObjectKind kind,
                                                       const ipam::StateMachine* state) {
  // Sort the search parameter `q` last, because it is the slowest filter.
  std::map<std::pair<bool, std::string_view>, std::vector<std::string>> given;
  for (const auto& [parameter, text] : query.pairs()) {
    // NetBox has no such filter, but some clients send it with a list of IDs.
    if (parameter == "id__in")
      for (const std::string_view id : base::split(text, ","))
        given[{false, "id"}].emplace_back(id);
    else if (!is_page_parameter(parameter))
      given[{parameter == "q", parameter}].push_back(text);
  }
  api::Filter filter;
  for (const auto& [order, texts] : given) {
    const std::string_view parameter = order.second;
    FilterRow row = filter_row_of(without_lookup(parameter), table);
    std::vector<Choice> statuses;
    if (depends_on_fields(parameter, kind)) {
      if (state == nullptr) continue;
      if (row.type == FilterType::custom)
        row.definition = state->catalog().custom_field(kind, row.key);
      else
        row.choices = statuses = statuses_of_addresses(*state);
    }
    std::optional<std::string_view> suffix;
    if (row.name != parameter) suffix = parameter.substr(row.name.size() + lookup_separator.size());
    // Each tag is a separate condition, because all tags are required.
    const std::size_t step = row.kind == ipam::LabelKind::tag ? 1 : texts.size();
    for (std::size_t first = 0; first < texts.size(); first += step) {
      auto condition = read_condition(row, suffix, std::span(texts).subspan(first, step));
      if (!condition)
        return std::unexpected(api::invalid_parameter(
            fmt::format("{} {}", api::quoted(parameter), condition.error())));
      filter.add(*std::move(condition));
    }
  }
  return filter;
}

}  // namespace netbox
