// The text of a search: words and `key=value` terms, all of which an object must match. Double
// quotes keep spaces in a word or a value. An object also matches if it contains the complete text,
// so text that happens to contain a quote or an equals sign can still be found. Pure.
#pragma once

#include <algorithm>
#include <optional>
#include <string_view>
#include <vector>

#include "api/filter/filter.hpp"
#include "api/filter/matching.hpp"
#include "ipam/pinned_view.hpp"

namespace api {

class SearchTerms {
 public:
  explicit SearchTerms(std::string_view text);

  // Call it once before matches().
  void resolve(const ipam::StateMachine& state) {
    if (filter_) filter_->resolve(state);
  }

  template <class Object>
  bool matches(const ipam::PinnedView& plan, const Object& object) const {
    const auto is_in = [&object](const TextMatch& word) { return word.in(object); };
    return whole_.in(object) ||
           (filter_ && filter_->admits_in(plan, object) && std::ranges::all_of(words_, is_in));
  }

 private:
  TextMatch whole_;
  std::vector<TextMatch> words_;
  std::optional<Filter> filter_;  // Without it, only the complete text can match.
};

}  // namespace api
