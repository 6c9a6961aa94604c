// Parses the text of a search into words and `key=value` terms. An object must match all of them.
// Double quotes keep spaces in a word or a value. `VLAN 120` is tried both as two words and as the
// term `vlan=120`. An object also matches if it contains the complete search text, so users can
// search for a quote or an equals sign. This code does no I/O.
#pragma once

#include <algorithm>
#include <string_view>
#include <vector>

#include "api/filter/filter.hpp"
#include "api/filter/inherited_words.hpp"
#include "api/filter/matching.hpp"
#include "ipam/pinned_view.hpp"

namespace api {

class SearchTerms {
 public:
  // Holds one interpretation of the search text.
  struct Meaning {
    std::vector<TextMatch> words;
    Filter filter;
    bool inherits = false;  // The words also match an inherited site or tenant.
  };

  // If `is_broad` is true, terms have the operators and comparisons of a filter. Otherwise only
  // KEY=VALUE is a term, and it compares as a query parameter does.
  SearchTerms(std::string_view text, bool is_broad, const ipam::Catalog& catalog);

  // Says why the text of a broad search is not a valid filter. It is empty if the text is one.
  const std::string& complaint() const { return complaint_; }
  // Returns true if the site has the words, and not only in its name, which finds its networks.
  bool describes(const ipam::Label& site) const;

  // Looks up the names in the terms. Call this once before matches().
  void resolve(const ipam::StateMachine& state) {
    for (Meaning& meaning : meanings_) meaning.filter.resolve(state);
  }

  // Returns a clue to the allocations that match. REQUIRES: the terms are resolved.
  Clue clue() const;
  // Returns a clue to the observations in which matches_words() finds the words.
  Clue clue_of_observations() const;

  template <class Object>
  bool matches(const ipam::PinnedView& plan, const Object& object) const {
    const auto fits = [&](const Meaning& meaning) {
      const auto is_in = [&](const TextMatch& word) {
        return word.in(object) || (meaning.inherits && is_in_network_of(plan, object, word));
      };
      return meaning.filter.admits_in(plan, object) && std::ranges::all_of(meaning.words, is_in);
    };
    return whole_.in(object) || std::ranges::any_of(meanings_, fits);
  }

  // Like matches(), but for something that only a word of its own can find. `has_word` and
  // `network_has` take a TextMatch, and `passes` takes the Filter of the other terms.
  bool matches_words(const auto& has_word, const auto& network_has, const auto& passes) const {
    const auto fits = [&](const Meaning& meaning) {
      const auto is_in = [&](const TextMatch& word) {
        return has_word(word) || (meaning.inherits && network_has(word));
      };
      return std::ranges::any_of(meaning.words, has_word) &&
             std::ranges::all_of(meaning.words, is_in) && passes(meaning.filter);
    };
    return has_word(whole_) || std::ranges::any_of(meanings_, fits);
  }

 private:
  template <class Object>
  static bool is_in_network_of(const ipam::PinnedView& plan, const Object& object,
                               const TextMatch& word) {
    if constexpr (requires { object.network_id; })
      return inherits_word(Subject{&object, plan.network(object.network_id)}, word);
    else
      return false;
  }

  TextMatch whole_;
  std::string complaint_;
  std::vector<Meaning> meanings_;  // If this is empty, only the complete search text can match.
};

}  // namespace api
