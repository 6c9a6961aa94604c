#include "api/query/search_terms.hpp"

#include <optional>
#include <string>

#include "api/filter/clue.hpp"
#include "api/filter/field_terms.hpp"
#include "api/filter/filter_language.hpp"
#include "api/filter/filter_parameters.hpp"
#include "base/text.hpp"
#include "base/try.hpp"

namespace api {
namespace {

// On failure, returns an error message, which only a broad search has.
std::expected<SearchTerms::Meaning, std::string> meaning_of(const FilterTerms& terms, bool is_broad,
                                                            const FilterScope& scope) {
  SearchTerms::Meaning meaning;
  FilterTerms comparisons;
  for (const FilterTerm& term : terms) {
    if (term.is_word() && terms.size() > 1 && ipam::parse_prefix(term.value))
      comparisons.push_back({"within", "=", term.value});
    else if (!term.is_word() && (term.key != "q" || term.operation != "="))
      comparisons.push_back(term);
    else if (!term.value.empty())
      meaning.words.emplace_back(term.value);
  }
  if (is_broad) {
    // A search for only a site finds its networks, because their hosts would bury other results.
    meaning.inherits = terms.size() > 1;
    TRY_VOID(add_filter_terms(comparisons, scope, meaning.filter));
    return meaning;
  }
  Query::Pairs pairs;
  pairs.reserve(comparisons.size());
  for (const FilterTerm& term : comparisons)
    if (is_misfit_term(scope, term)) pairs.emplace_back(filter_parameter, filter_text_of({term}));
    else pairs.emplace_back(filter_name_of_term(term.key), term.value);
  auto filter = read_filter(pairs, scope.catalog);
  if (!filter) return std::unexpected(std::string());
  meaning.filter = *std::move(filter);
  return meaning;
}

// Reads the addresses among the words as a filter does, so that an object needs only one of them.
// Returns nothing if there are none.
FilterTerms with_address_terms(const FilterTerms& terms) {
  FilterTerms read;
  bool has_address = false;
  for (const FilterTerm& term : terms) {
    FilterTerms parts;
    for (const std::string_view part : base::split(term.value, ",;\r\n"))
      if (!part.empty()) parts.push_back({"contains", "=", std::string(part)});
    const auto is_address = [](const FilterTerm& part) {
      return ipam::parse_address(part.value).has_value();
    };
    if (term.is_word() && !term.is_quoted && std::ranges::all_of(parts, is_address)) {
      has_address = has_address || !parts.empty();
      read.append_range(parts);
    } else {
      read.push_back(term);
    }
  }
  // The search for a single address has its own rules.
  if (!has_address || read.size() == 1) read.clear();
  return read;
}

}  // namespace

SearchTerms::SearchTerms(std::string_view text, bool is_broad, const ipam::Catalog& catalog)
    : whole_(text) {
  const FilterScope scope{.is_search = true, .catalog = &catalog};
  const auto add_meanings = [&](const FilterTerms& terms, bool is_language) -> std::string {
    auto literal = meaning_of(terms, is_language, scope);
    if (!literal) return literal.error();
    if (!literal->filter.is_empty() || (!literal->words.empty() && terms.front().value != text))
      meanings_.push_back(*std::move(literal));
    const FilterTerms joined = with_spoken_terms(terms);
    if (joined.size() == terms.size()) return "";
    if (auto spoken = meaning_of(joined, is_language, scope))
      meanings_.push_back(*std::move(spoken));
    return "";
  };
  if (is_broad) {
    const auto terms = split_filter(text, field_names_in(scope));
    complaint_ = terms ? add_meanings(*terms, true) : terms.error();
    if (complaint_.empty()) add_meanings(with_address_terms(*terms), true);
  }
  if (!is_broad || !complaint_.empty()) add_meanings(split_exact_search(text), false);
}

Clue SearchTerms::clue() const {
  std::vector<Clue> readings(1, whole_.clue());
  for (const Meaning& meaning : meanings_) {
    std::vector<Clue> terms(1, Clue::of_places(meaning.filter.conditions()));
    for (const Condition& one : meaning.filter.conditions())
      terms.push_back(Clue::of_condition(one));
    for (const TextMatch& word : meaning.words)
      terms.push_back(meaning.inherits ? clue_with_inherited(word) : word.clue());
    readings.push_back(Clue::all_of(std::move(terms)));
  }
  return Clue::any_of(std::move(readings));
}

Clue SearchTerms::clue_of_observations() const {
  std::vector<Clue> readings(1, whole_.clue_of_observations());
  for (const Meaning& meaning : meanings_) {
    std::vector<Clue> words;
    words.reserve(meaning.words.size());
    for (const TextMatch& word : meaning.words) words.push_back(word.clue_of_observations());
    const auto join = meaning.inherits ? Clue::any_of : Clue::all_of;
    if (!words.empty()) readings.push_back(join(std::move(words)));
  }
  return Clue::any_of(std::move(readings));
}

bool SearchTerms::describes(const ipam::Label& site) const {
  const auto has_words = [this](const auto& object) {
    const auto is_in = [&object](const TextMatch& word) { return word.in(object); };
    return is_in(whole_) || std::ranges::any_of(meanings_, [&](const Meaning& meaning) {
             return meaning.filter.is_empty() && std::ranges::all_of(meaning.words, is_in);
           });
  };
  return has_words(site) && !has_words(std::string_view(site.name));
}

}  // namespace api
