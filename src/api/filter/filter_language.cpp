#include "api/filter/filter_language.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <utility>

#include "api/core/problems.hpp"
#include "api/core/text.hpp"
#include "api/filter/clue.hpp"
#include "api/filter/field_terms.hpp"
#include "api/filter/filter_names.hpp"
#include "api/filter/inherited_words.hpp"
#include "api/filter/matching.hpp"
#include "base/unicode.hpp"

namespace api {
namespace {

using TermCondition = std::expected<Condition, std::string>;

// The parsers of values return the response to a query parameter. A term needs only its message.
std::string cause_of_refusal(const http::Response& refusal) { return refusal_of(refusal)->detail; }

// Returns the numbers that are less or greater than `bound`, as the operator says.
NumberRange range_beside(const NumberRange& bound, std::string_view operation) {
  constexpr double endless = std::numeric_limits<double>::infinity();
  if (operation == "<") return {-endless, std::nextafter(bound.first, -endless)};
  if (operation == "<=") return {-endless, bound.last};
  if (operation == ">") return {std::nextafter(bound.last, endless), endless};
  return {bound.first, endless};
}

bool is_equality(const FilterTerm& term) { return term.operation == "=" || term.operation == "!="; }

bool has_pattern(const Condition& one) {
  return one.comparison == Comparison::pattern || one.comparison == Comparison::host_pattern;
}

TermCondition compare_pattern(const FilterKey& key, const FilterTerm& term) {
  if (!key.takes_patterns())
    return std::unexpected(
        fmt::format("{} takes no pattern, so compare it with = or !={}", key.name,
                    key.field == object_fields::addresses
                        ? ". For several addresses, write ip=FIRST-LAST or a CIDR"
                        : ""));
  if (term.value.empty())
    return std::unexpected(
        fmt::format("{}{} needs a pattern, such as web-*", term.key, term.operation));
  const bool is_host = key.comparison == Comparison::same_host;
  const std::string_view text = term.value;
  auto pattern = TextPattern::parse(is_host ? without_root(text) : text);
  if (!pattern)
    return std::unexpected(
        fmt::format("a pattern can have at most {} characters", pattern_characters_max));
  return Condition{.field = key.field,
                   .key = std::string(key.name),
                   .comparison = is_host ? Comparison::host_pattern : Comparison::pattern,
                   .any_of = {FilterValue(*std::move(pattern))},
                   .is_negated = term.is_exclusion()};
}

TermCondition compare_key(const FilterKey& key, const FilterTerm& term, const FilterScope& scope) {
  if (term.is_pattern()) return compare_pattern(key, term);
  Condition condition{.field = key.field,
                      .key = std::string(key.name),
                      .comparison = key.comparison,
                      .is_negated = term.operation == "!="};
  const bool is_folded = key.type == KeyType::text || key.type == KeyType::choice;
  std::string text = is_folded ? base::fold_case(term.value) : term.value;
  // Tables show a count of zero as an empty cell.
  if (text.empty() && is_equality(term) &&
      (key.field == object_fields::network_count || key.field == object_fields::use_count))
    text.push_back('0');
  const GivenValue given{key.name, text, scope.table};
  if (!is_equality(term)) {
    const bool is_metadata = key.field == object_fields::metadata && key.parser == nullptr;
    if (key.type != KeyType::ordered && !is_metadata)
      return std::unexpected(
          fmt::format("{} is not a number or a time, so compare it with = or !=", key.name));
    const ParsedValue bound = key.parse_bound(given);
    if (!bound) return std::unexpected(cause_of_refusal(bound.error()));
    condition.comparison = Comparison::equal;
    condition.any_of.emplace_back(range_beside(std::get<NumberRange>(*bound), term.operation));
    return condition;
  }
  if (text.empty() && (key.type == KeyType::required || key.type == KeyType::choice))
    return std::unexpected(fmt::format("{} needs a value", key.name));
  ParsedValue value = text.empty() ? ParsedValue(FilterValue(text)) : key.parse(given);
  if (!value) return std::unexpected(cause_of_refusal(value.error()));
  if (key.type == KeyType::text) condition.comparison = Comparison::equal_folded;
  condition.any_of.push_back(*std::move(value));
  return condition;
}

TermCondition compare_custom_field(const FilterTerm& term, const FilterScope& scope) {
  const std::string_view key = fields_of_name(scope, term.key).front()->key;
  TermCondition condition = compare_key({key, object_fields::metadata, listed::all}, term, scope);
  if (!is_equality(term) && !term.is_pattern()) condition = compare_by_type(scope, term, condition);
  if (condition) condition->field = reader_of_key(scope, key);
  if (condition && is_equality(term)) add_typed_equality(scope, term.value, *condition);
  return condition;
}

TermCondition comparison_of(const FilterTerm& term, const FilterScope& scope) {
  if (is_misfit_term(scope, term)) return condition_of_misfits(scope, term);
  if (!fields_of_name(scope, term.key).empty()) return compare_custom_field(term, scope);
  const auto compare_metadata = [&](std::string_view name, KeyType type) {
    return compare_key({name, object_fields::metadata, listed::all, type}, term, scope);
  };
  if (const auto name = metadata_key_of(term.key)) return compare_metadata(*name, KeyType::text);
  const std::string hint = fmt::format("To compare a metadata key, write {}",
                                       api::quoted("metadata." + term.key));
  const FilterKey* const key = find_filter_key(term.key);
  // Terms such as capacity=10G compared metadata before the field existed, and they still do.
  const bool is_older_term = key != nullptr && key->field == object_fields::capacity &&
                             scope.types != listed::all && !compare_key(*key, term, scope) &&
                             (scope.is_search || (term.operation == "=" && !term.value.empty()));
  if (key == nullptr || is_older_term) {
    // With any other comparison, a misspelled name could match every object.
    if (scope.is_search || (term.operation == "=" && !term.value.empty()))
      return compare_metadata(term.key, KeyType::text);
    if (std::string cause = hint_at_network_field(scope, term.key); !cause.empty())
      return std::unexpected(std::move(cause));
    return std::unexpected(fmt::format("{} is not a field. {}", api::quoted(term.key), hint));
  }
  // Scripts use names such as `group` for their own metadata in --where and in searches.
  const bool is_also_metadata = !is_filter_name(base::fold_case(term.key));
  const KeyType metadata_type = scope.is_search ? KeyType::text : KeyType::optional;
  if ((key->types & scope.types) == 0) {
    if (is_also_metadata && (term.operation == "=" || scope.is_search))
      return compare_metadata(term.key, metadata_type);
    return std::unexpected(fmt::format("the objects of this list have no {}. {}", key->name, hint));
  }
  if (scope.is_past && object_fields::reads_present(key->field))
    return std::unexpected(
        fmt::format("{} has no history, so a point-in-time read cannot filter by it", key->name));
  TermCondition condition = compare_key(*key, term, scope);
  if (!is_also_metadata && !condition)
    return std::unexpected(condition.error() + hint_at_hidden_field(scope, key->name));
  if (!is_also_metadata) return condition;
  if (!condition) return std::unexpected(fmt::format("{}. {}", condition.error(), hint));
  if (is_equality(term) && !term.value.empty())
    condition->alternatives.push_back(*compare_metadata(term.key, metadata_type));
  return condition;
}

// Returns true if the word is in the object, or in what a table shows beside the object.
bool has_filter_word(const Subject& subject, const TextMatch& word, bool is_past) {
  if (word.in(subject)) return true;
  const auto text_of = [&subject](Field* field, std::string_view key) {
    const FieldValue value = field(subject, std::string(key));
    const auto* const text = std::get_if<std::string_view>(&value);
    return text != nullptr ? *text : std::string_view();
  };
  for (const ipam::Network* const network : subject.linked)
    if (word.in(ipam::to_string(network->prefix))) return true;
  if (inherits_word(subject, word)) return true;
  return !is_past && (word.in(text_of(object_fields::observed_hostname, "")) ||
                      word.in_mac(text_of(object_fields::observed_mac, "")));
}

// This must cover every place in which has_filter_word() looks.
Clue clue_of_filter_word(const TextMatch& word) {
  if (word.in(std::string_view())) return {};
  return Clue::any_of({clue_with_inherited(word), word.clue_of_observations()});
}

TermCondition condition_of_word(const FilterTerm& term, const FilterScope& scope) {
  const std::string& word = term.value;
  if (word.empty()) return std::unexpected(std::string("the filter has an empty word"));
  constexpr std::array<std::string_view, 5> connectives = {"AND", "OR", "NOT", "&&", "||"};
  if (!term.is_quoted && std::ranges::contains(connectives, word))
    return std::unexpected(
        fmt::format("{} is not an operator. All terms must match. Repeat a field to "
                    "allow several values, and use != to exclude one",
                    word));
  const std::size_t slash = word.find('/');
  if (!term.is_quoted && (scope.types & listed::addressed) != 0 &&
      ipam::parse_address(word.substr(0, slash)))
    return comparison_of({slash == std::string::npos ? "contains" : "within", "=", word}, scope);
  const TextMatch match = TextMatch::word(word);
  const Predicate matches = [match, is_past = scope.is_past](const Subject& subject) {
    return has_filter_word(subject, match, is_past);
  };
  return Condition{.any_of = {with_clue(matches, clue_of_filter_word(match))},
                   .reads_surroundings = true};
}

}  // namespace

std::expected<void, std::string> add_filter_terms(const FilterTerms& terms,
                                                  const FilterScope& scope, Filter& filter) {
  std::vector<Condition> choices;  // One value of each must match.
  std::vector<Condition> others;
  for (const FilterTerm& term : terms) {
    auto condition = term.is_word() ? condition_of_word(term, scope) : comparison_of(term, scope);
    if (!condition) return std::unexpected(condition.error());
    const bool is_choice = (term.is_word() || term.operation == "=" || term.operation == "~") &&
                           (condition->field != nullptr || is_misfit_term(scope, term)) &&
                           condition->field != object_fields::tags;
    const auto same = std::ranges::find_if(choices, [&](const Condition& one) {
      return one.field == condition->field && one.key == condition->key &&
             (one.comparison == condition->comparison ||
              has_pattern(one) != has_pattern(*condition));
    });
    if (is_choice && same != choices.end() && same->comparison != condition->comparison) {
      same->alternatives.push_back(*std::move(condition));
    } else if (is_choice && same != choices.end()) {
      std::ranges::copy(condition->any_of, std::back_inserter(same->any_of));
      std::ranges::copy(condition->alternatives, std::back_inserter(same->alternatives));
    } else {
      (is_choice ? choices : others).push_back(*std::move(condition));
    }
  }
  for (Condition& condition : choices) filter.add(std::move(condition));
  for (Condition& condition : others) filter.add(std::move(condition));
  return {};
}

}  // namespace api
