// The text of a search: words and `key=value` terms, all of which an object must match. Double
// quotes keep spaces in a word or a value. Words such as `VLAN 120` are read both as words and as a
// term. An object also matches if it contains the complete text, so text that happens to contain a
// quote or an equals sign can still be found. Pure.
#pragma once

#include <algorithm>
#include <string_view>
#include <vector>

#include "api/filter/filter.hpp"
#include "api/filter/matching.hpp"
#include "ipam/pinned_view.hpp"

namespace api {

class SearchTerms {
 public:
  // Holds one interpretation of the search text.
  struct Meaning {
    std::vector<TextMatch> words;
    Filter filter;
  };

  // With `is_broad`, the values of terms ignore letter case, and `key!=value` is a term too.
  SearchTerms(std::string_view text, bool is_broad);

  // Call it once before matches().
  void resolve(const ipam::StateMachine& state) {
    for (Meaning& meaning : meanings_) meaning.filter.resolve(state);
  }

  template <class Object>
  bool matches(const ipam::PinnedView& plan, const Object& object) const {
    const auto is_in = [&object](const TextMatch& word) { return word.in(object); };
    const auto fits = [&](const Meaning& meaning) {
      return meaning.filter.admits_in(plan, object) && std::ranges::all_of(meaning.words, is_in);
    };
    return whole_.in(object) || std::ranges::any_of(meanings_, fits);
  }

 private:
  TextMatch whole_;
  std::vector<Meaning> meanings_;  // Without any, only the complete text can match.
};

}  // namespace api
