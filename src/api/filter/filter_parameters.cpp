#include "api/filter/filter_parameters.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "api/core/field_parsers.hpp"
#include "api/core/problems.hpp"
#include "api/core/refusable.hpp"
#include "api/filter/field_terms.hpp"
#include "api/filter/filter_language.hpp"
#include "base/try.hpp"
#include "base/unicode.hpp"

namespace api {
namespace {

// These bound the work for each object.
constexpr std::size_t filter_bytes_max = 1024;
constexpr std::size_t filter_terms_max = 32;

// Adds the conditions for one filter parameter. Fails if a value is invalid.
Refusable<> add_conditions(const FilterKey& row, const Query::Pairs& pairs,
                           const FilterScope& scope, Filter& filter) {
  std::map<std::string_view, Condition> by_key;
  for (const auto& [name, text] : pairs) {
    const auto metadata_key = metadata_key_of(name);
    if (row.name != (metadata_key ? metadata_filter : name)) continue;
    auto value = row.parse({name, text, scope.table});
    if (!value) {
      const std::string hint = hint_at_hidden_field(scope, name);
      if (hint.empty()) return std::unexpected(std::move(value.error()));
      return std::unexpected(invalid_parameter(name, refusal_of(value.error())->detail + hint));
    }
    const std::string_view key = metadata_key.value_or(row.name);
    Field* const read = metadata_key ? reader_of_key(scope, key) : row.field;
    const Condition empty{read, std::string(key), row.comparison};
    Condition& condition = by_key.try_emplace(key, empty).first->second;
    condition.any_of.push_back(*std::move(value));
    if (metadata_key) add_typed_equality(scope, text, condition);
    if (row.field == object_fields::tags) filter.add(std::move(by_key.extract(key).mapped()));
  }
  for (auto& entry : by_key) filter.add(std::move(entry.second));
  return {};
}

// Adds the conditions of all `filter` parameters, which count as one text. Returns an error message
// if they are invalid.
std::expected<void, std::string> add_filter_texts(const Query::Pairs& pairs, FilterScope scope,
                                                  Filter& filter) {
  FilterTerms terms;
  for (const auto& [name, text] : pairs) {
    if (name == "at") scope.is_past = true;
    if (name != filter_parameter) continue;
    if (text.size() > filter_bytes_max)
      return std::unexpected(
          fmt::format("a filter must be at most {} bytes long", filter_bytes_max));
    const auto more = split_filter(text, field_names_in(scope));
    if (!more) return std::unexpected(more.error());
    if (more->empty())
      return std::unexpected("the filter is empty. Give a term such as site=London");
    std::ranges::copy(with_spoken_terms(*more), std::back_inserter(terms));
  }
  if (terms.size() > filter_terms_max)
    return std::unexpected(fmt::format("a filter can have at most {} terms", filter_terms_max));
  return add_filter_terms(terms, scope, filter);
}

std::expected<Filter, http::Response> read_filter_in(
    const Query::Pairs& pairs, const FilterScope& scope,
    std::initializer_list<std::string_view> others) {
  Filter filter;
  for (const auto rows : {catalog_keys(), plan_keys()})
    for (const FilterKey& row : rows) {
      if (std::ranges::contains(others, row.name)) continue;
      TRY_VOID(add_conditions(row, pairs, scope, filter));
    }
  if (auto checked = add_filter_texts(pairs, scope, filter); !checked)
    return std::unexpected(invalid_parameter(filter_parameter, checked.error()));
  return filter;
}

// Returns true if the text is one KEY=VALUE, whose key and value may contain unquoted spaces.
bool is_single_equation(std::string_view text, const IsField& is_field) {
  const std::size_t equals = text.find('=');
  if (equals == 0 || equals == std::string_view::npos) return false;
  const std::string_view key = text.substr(0, equals);
  if (key.find_first_of("!<>~\"") != std::string_view::npos || key.ends_with(' ')) return false;
  if (text.find_first_of("=<>\"", equals + 1) == equals + 1) return false;
  const auto terms = split_filter(text, is_field);
  return !terms || std::none_of(terms->begin() + 1, terms->end(), [&](const FilterTerm& term) {
    return find_filter_key(term.key) != nullptr || metadata_key_of(term.key) ||
           (is_field && !term.is_word() &&
            is_field(term.key == misfit_filter ? term.value : term.key));
  });
}

}  // namespace

bool is_filter_name(std::string_view name) {
  return metadata_key_of(name) || std::ranges::contains(plan_keys(), name, &FilterKey::name);
}

std::vector<std::string_view> filter_field_names() {
  std::vector<std::string_view> names;
  for (const FilterKey* const key : filter_keys_of(listed::all)) names.push_back(key->name);
  std::ranges::sort(names);
  return names;
}

std::string filter_name_of_term(std::string_view key) {
  return fmt::format("{}{}", is_filter_name(key) ? "" : "metadata.", key);
}

std::expected<Filter, http::Response> read_filter(const Query::Pairs& pairs,
                                                  const ipam::Catalog* catalog,
                                                  std::optional<ipam::Table> table,
                                                  std::initializer_list<std::string_view> others) {
  const FilterScope scope{.types = types_in_table(table), .table = table, .catalog = catalog};
  return read_filter_in(pairs, scope, others);
}

std::expected<Filter, http::Response> read_label_filter(const Query::Pairs& pairs) {
  return read_filter_in(pairs, {listed::labels}, {});
}

std::pair<std::string, std::string> parameter_of_where(const std::string& text,
                                                       const IsField& is_field) {
  if (!is_single_equation(text, is_field)) return {std::string(filter_parameter), text};
  const std::string key = text.substr(0, text.find('='));
  const std::string value = text.substr(key.size() + 1);
  const FilterTerms terms(1, FilterTerm{key, "=", value});
  Filter trial;
  const bool is_text_only = find_filter_key(key) != nullptr &&
                            !is_filter_name(base::fold_case(key)) && !value.contains('"') &&
                            add_filter_terms(terms, {listed::all}, trial).has_value();
  const bool finds_misfits = key == misfit_filter && is_field && is_field(value);
  if (!is_text_only && !finds_misfits) return {filter_name_of_term(key), value};
  return {std::string(filter_parameter),
          value.empty() ? text : fmt::format("{}=\"{}\"", key, value)};
}

std::expected<ipam::Prefix, std::string> parse_cidr_or_address(std::string_view text) {
  if (const auto address = ipam::parse_address(text))
    return ipam::Prefix{*address, ipam::bits_of(address->family)};
  return parse_cidr(text);
}

}  // namespace api
