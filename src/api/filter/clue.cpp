#include "api/filter/clue.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "api/filter/folded_search.hpp"
#include "api/filter/object_fields.hpp"

namespace api {
namespace {

struct PredicateWithClue {
  Predicate predicate;
  std::shared_ptr<const Clue> clue;

  bool operator()(const Subject& subject) const { return predicate(subject); }
};

struct StoredField {
  Field* field;
  ipam::TextPlace place;
  std::string_view key = {};
};
constexpr StoredField stored_fields[] = {
    {object_fields::hostname, ipam::TextPlace::hostname},
    {object_fields::description, ipam::TextPlace::description},
    {object_fields::tags, ipam::TextPlace::tag},
    {object_fields::owner, ipam::TextPlace::attribute, "owner"},
    {object_fields::name, ipam::TextPlace::attribute, "name"},
    {object_fields::comments, ipam::TextPlace::attribute, "comments"},
    {object_fields::observed_hostname, ipam::TextPlace::other},
    {object_fields::observed_mac, ipam::TextPlace::other},
    {object_fields::metadata, ipam::TextPlace::metadata},
    {object_fields::inherited, ipam::TextPlace::metadata}};

void add_compared_text(Comparison comparison, const ipam::StoredText& text, ipam::Needle& needle) {
  switch (comparison) {
    case Comparison::equal:
    case Comparison::equal_folded:
    case Comparison::same_mac:
    case Comparison::same_host: return needle.add_whole(text);
    case Comparison::starts:
    case Comparison::contains_folded:
    case Comparison::starts_folded:
    case Comparison::ends_folded: return needle.add_part(text.value);
    default: return;
  }
}

// Tells the index what a string must be like to match the value.
void describe_matches(Comparison comparison, const FilterValue& value, ipam::TextPlace place,
                      TextClue& clue) {
  if (const auto* const text = std::get_if<std::string>(&value))
    add_compared_text(comparison, {place, clue.key, *text}, clue.needle);
  if (const auto* const pattern = std::get_if<TextPattern>(&value))
    for (const std::string& part : pattern->parts()) clue.needle.add_part(part);
  if (place != ipam::TextPlace::metadata) return;
  if (const auto* const range = std::get_if<NumberRange>(&value))
    clue.numbers = {clue.key, "", parse_filter_decimal, range->first, range->last};
  if (const auto* const range = std::get_if<RankRange>(&value)) {
    const std::vector<std::string>& choices = range->field->choices;
    if (range->first == range->last && !choices.empty())
      return clue.needle.add_part(choices.at(static_cast<std::size_t>(range->first)));
    const auto rank_of = [field = range->field](std::string_view text) {
      return std::optional<double>(rank_in_field(*field, text));
    };
    clue.numbers = {clue.key,
                    fmt::format("{} {}", range->field->id.value(), range->field->revision.value()),
                    rank_of, static_cast<double>(range->first), static_cast<double>(range->last)};
  }
}

// Returns the clue of a condition that has only this value and no alternatives.
Clue clue_of_value(const Condition& condition, const FilterValue& value) {
  const bool is_negated = condition.is_negated;
  if (const auto* const predicate = std::get_if<Predicate>(&value)) {
    const auto* const known = predicate->target<PredicateWithClue>();
    return known != nullptr && !is_negated ? *known->clue : Clue();
  }
  if (condition.field == object_fields::object_type &&
      compare(std::string_view("allocation"), condition.comparison, value) == is_negated)
    return Clue::any_of({});
  const auto* const stored = std::ranges::find(stored_fields, condition.field, &StoredField::field);
  if (stored == std::end(stored_fields)) return {};
  const auto test = [value, is_negated, comparison = condition.comparison](std::string_view text) {
    return compare(text, comparison, value) != is_negated;
  };
  const bool is_metadata = stored->place == ipam::TextPlace::metadata;
  const bool is_inherited = condition.field == object_fields::inherited;
  TextClue own{test, stored->place, is_metadata ? condition.key : std::string(stored->key),
               !is_inherited && test("")};
  if (stored->place == ipam::TextPlace::other) {
    if (is_negated || own.holds_if_missing) return {};
    own.source = ipam::TextSource::observed;
  }
  if (!is_negated) describe_matches(condition.comparison, value, stored->place, own);
  if (!is_inherited) return Clue::of_text(std::move(own));
  const auto passes_on = [test, key = condition.key](const ipam::Network& network) {
    return test(std::get<std::string_view>(object_fields::metadata(Subject{&network}, key)));
  };
  return Clue::any_of({Clue::of_network(passes_on), Clue::of_text(std::move(own))});
}

}  // namespace

Clue Clue::all_of(std::vector<Clue> parts) {
  std::erase_if(parts, [](const Clue& part) { return part.is_empty(); });
  if (parts.size() == 1) return std::move(parts.front());
  return {Kind::all, std::move(parts)};
}

Clue Clue::any_of(std::vector<Clue> parts) {
  if (std::ranges::any_of(parts, &Clue::is_empty)) return {};
  if (parts.size() == 1) return std::move(parts.front());
  return {Kind::any, std::move(parts)};
}

Clue Clue::of_text(TextClue text) { return {.kind = Kind::text, .text = std::move(text)}; }

Clue Clue::of_network(std::function<bool(const ipam::Network&)> test) {
  return {.kind = Kind::network, .network_test = std::move(test)};
}

Clue Clue::of_part(std::string_view part) {
  if (part.empty()) return {};
  TextClue clue{
      [wanted = std::string(part)](std::string_view one) { return has_folded(one, wanted); }};
  clue.needle.add_part(part);
  return of_text(std::move(clue));
}

Clue Clue::of_condition(const Condition& condition) {
  std::vector<Clue> clues;
  if ((condition.kinds & bit_of_kind(ipam::ObjectKind::allocation)) != 0)
    for (const FilterValue& value : condition.any_of)
      clues.push_back(clue_of_value(condition, value));
  // The alternatives of an exclusion only exclude more.
  if (condition.is_negated) return all_of(std::move(clues));
  for (const Condition& other : condition.alternatives)
    clues.push_back(other.is_negated ? Clue() : of_condition(other));
  return any_of(std::move(clues));
}

Clue Clue::of_places(std::span<const Condition> conditions) {
  namespace read = object_fields;
  std::vector<Clue> clues;
  for (const Condition& one : conditions) {
    const bool is_range = one.field == read::addresses && !one.is_negated;
    const bool is_of_network = one.field == read::network_id ||
                               (read::reads_network(one.field) && one.field != read::inherited);
    if ((!is_range && !is_of_network) || (one.is_negated && !one.alternatives.empty())) continue;
    const Condition own{one.field, one.key, is_range ? Comparison::overlaps : one.comparison,
                        one.any_of, one.is_negated};
    std::vector<Clue> ways(1, of_network([own](const ipam::Network& network) {
      return own.admits(Subject{&network, &network});
    }));
    for (const Condition& other : one.alternatives) ways.push_back(of_condition(other));
    clues.push_back(any_of(std::move(ways)));
  }
  return all_of(std::move(clues));
}

Predicate with_clue(Predicate predicate, Clue clue) {
  return PredicateWithClue{std::move(predicate), std::make_shared<const Clue>(std::move(clue))};
}

}  // namespace api
