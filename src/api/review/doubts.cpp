#include "api/review/doubts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "api/filter/filter_keys.hpp"
#include "api/filter/filter_names.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "ipam/model/catalog/label.hpp"
#include "transfer/rows/values.hpp"

namespace api {
namespace {

constexpr std::size_t corrected_terms_max = 32;  // A filter cannot have more terms.
constexpr std::string_view wildcard_note = "Wildcards work only after ~ and !~.";

bool has_any_of(std::string_view text, std::string_view characters) {
  return text.find_first_of(characters) != std::string_view::npos;
}

// Returns the term's key as operators other than = need it.
std::string qualified_key_of(const FilterTerm& term) {
  if (find_filter_key(term.key) != nullptr || metadata_key_of(term.key)) return term.key;
  return "metadata." + term.key;
}

std::u32string characters_of_label(std::string_view name) {
  std::u32string characters;
  while (!name.empty()) characters.push_back(base::take_code_point(name));
  return characters;
}

FilterCorrection correction_to(const FilterTerm& term, std::string_view note,
                               bool is_certain = false) {
  return {FilterTerms(1, term), note, is_certain};
}

// Reads 10.0.48.* as 10.0.48.0/24, and 10.0.* or 10.0.*.* as 10.0.0.0/16.
std::optional<std::string> cidr_of_wildcards(std::string_view word) {
  if (!word.ends_with(".*")) return std::nullopt;
  while (word.ends_with(".*")) word.remove_suffix(2);
  const auto octets = std::ranges::count(word, '.') + 1;
  std::string cidr(word);
  for (auto i = octets; i < 4; ++i) cidr += ".0";
  cidr += fmt::format("/{}", 8 * octets);
  return ipam::parse_prefix(cidr) ? std::optional(cidr) : std::nullopt;
}

std::vector<FilterCorrection> corrections_of_word(const std::string& word) {
  std::vector<FilterCorrection> all;
  if (has_any_of(word, "-") && transfer::read_range(word)) {
    all.push_back(correction_to({"ip", "=", word}, "A range needs the field ip.", true));
  } else if (has_any_of(word, "~")) {
    if (const auto terms = split_filter("metadata." + word); terms && terms->front().is_pattern())
      all.push_back({*terms, "A pattern must follow a field or a metadata key.", true});
  } else if (has_any_of(word, "*?")) {
    if (const auto cidr = cidr_of_wildcards(word))
      all.push_back(correction_to({"within", "=", *cidr}, "Addresses take a CIDR.", true));
    for (const bool is_certain : {false, true})
      for (const char* const key : {"hostname", "name", "description"})
        all.push_back(correction_to({key, "~", word}, wildcard_note, is_certain));
  }
  return all;
}

// Adds what the filter language makes of the --where option that became this parameter.
void add_inexact_readings(const FilterTerm& term, std::vector<FilterCorrection>& all) {
  const std::string name(metadata_key_of(term.key).value_or(term.key));
  const FilterKey* const key = find_filter_key(term.key);
  // Programs look up owners such as cni/node/pod all the time, and often expect to find nothing.
  const bool is_identifier = term.key == "owner" && has_any_of(term.value, ":/");
  // The review finds another spelling of a label among the labels, which needs no scan.
  const bool is_label = ipam::parse_label_kind(term.key).has_value();
  if ((key == nullptr || key->type == KeyType::text) && !is_identifier && !is_label)
    all.push_back(correction_to({name, "=", term.value, true}, "It was compared exactly."));
  if (const auto terms = split_filter(fmt::format("{}={}", name, term.value));
      terms && terms->size() > 1)
    all.push_back({with_spoken_terms(*terms), "It was read as one key and one value."});
}

}  // namespace

std::vector<FilterCorrection> FilterDoubt::corrections() const {
  const FilterTerm& own = term();
  if (own.is_word()) return corrections_of_word(own.value);
  std::vector<FilterCorrection> all;
  if (is_exact && own.key != "q") add_inexact_readings(own, all);
  const FilterKey* const key = find_filter_key(own.key);
  const std::string name = is_field ? own.key : qualified_key_of(own);
  const std::string like = own.is_exclusion() ? "!~" : "~";
  if (has_any_of(own.value, ",|")) {
    FilterTerms terms;
    for (const std::string_view value : base::split(own.value, ",|"))
      if (!base::trim(value).empty())
        terms.push_back(
            {name, has_any_of(value, "*?") ? like : own.operation, std::string(base::trim(value))});
    all.push_back({std::move(terms), "Each value needs its own term."});
  }
  if (has_any_of(own.value, "*?") && !own.is_pattern())
    all.push_back(correction_to({name, like, own.value}, wildcard_note, true));
  if (own.is_pattern())
    all.push_back(correction_to(
        {name, like, fmt::format("{}{}{}", own.value.starts_with('*') ? "" : "*", own.value,
                                 own.value.ends_with('*') ? "" : "*")},
        "A pattern must match the complete value."));
  if (own.operation == "=" && own.value.starts_with('!'))
    all.push_back(correction_to({name, "!=", own.value.substr(1)}, "An exclusion needs !=.", true));
  if (key != nullptr && is_field)
    all.push_back(correction_to({"metadata." + own.key, own.operation, own.value},
                                "The custom field of that name has this value."));
  else if (key != nullptr && key->name == "tag")
    all.push_back(correction_to({"metadata.tag", own.operation, own.value},
                                "The metadata key tag has this value."));
  std::erase_if(all, [](const FilterCorrection& one) {
    return one.terms.empty() || one.terms.size() > corrected_terms_max;
  });
  return all;
}

std::string FilterDoubt::corrected(const FilterTerms& replacement) const {
  FilterTerms terms = filter;
  const auto place = terms.erase(terms.begin() + static_cast<std::ptrdiff_t>(index));
  terms.insert(place, replacement.begin(), replacement.end());
  // Quotes keep --where from reading the text as one exact KEY=VALUE.
  const auto first = std::ranges::find(terms, std::string("="), &FilterTerm::operation);
  if (first != terms.end() && (terms.size() > 1 || first->key.starts_with("metadata.")) &&
      parameter_of_where(filter_text_of(terms)).first != filter_parameter)
    first->is_quoted = true;
  return filter_text_of(terms);
}

bool compares_usage(const FilterTerm& term) { return base::fold_case(term.key) == "usage"; }

std::vector<FilterDoubt> doubts_about(const Query::Pairs& pairs, const IsField& is_field) {
  std::vector<FilterDoubt> doubts;
  for (const auto& [name, text] : pairs) {
    if (name == filter_parameter) {
      const auto split = split_filter(text, is_field);
      if (!split || split->size() > 2 * corrected_terms_max) continue;
      const FilterTerms terms = with_spoken_terms(*split);
      for (std::size_t i = 0; i < terms.size(); ++i) {
        const FilterTerm& term = terms[i];
        if (has_any_of(term.operation, "<>") && find_filter_key(term.key) != nullptr &&
            !compares_usage(term))
          continue;
        if (!term.is_word() || !term.is_quoted) doubts.push_back({terms, i});
      }
    } else if (is_filter_name(name) && !text.empty()) {
      const FilterKey* const key = find_filter_key(name);
      if (key == nullptr || key->takes_patterns() || has_any_of(text, " ,") ||
          (is_field && is_field(name)))
        doubts.push_back({FilterTerms(1, FilterTerm{name, "=", text}), 0, true});
    }
  }
  for (FilterDoubt& doubt : doubts) doubt.is_field = is_field && is_field(doubt.term().key);
  return doubts;
}

bool is_one_typo_apart(std::string_view one, std::string_view other) {
  const std::u32string first = characters_of_label(one);
  const std::u32string second = characters_of_label(other);
  std::u32string_view left = first;
  std::u32string_view right = second;
  while (!left.empty() && right.starts_with(left.front())) {
    left.remove_prefix(1);
    right.remove_prefix(1);
  }
  while (!left.empty() && right.ends_with(left.back())) {
    left.remove_suffix(1);
    right.remove_suffix(1);
  }
  return (left.size() <= 1 && right.size() <= 1) ||
         (left.size() == 2 && right.size() == 2 && left[0] == right[1] && left[1] == right[0]);
}

}  // namespace api
