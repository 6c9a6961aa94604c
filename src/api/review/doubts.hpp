// Finds the terms of a filter that could be mistakes, and what the user may have meant by each. It
// looks only at the text, and review.hpp tries the results on the data. This code does no I/O.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "api/core/query.hpp"
#include "api/filter/filter_syntax.hpp"

namespace api {

struct FilterCorrection {
  FilterTerms terms;           // These replace the doubtful term.
  std::string_view note = {};  // a sentence that explains the difference
  bool is_certain = false;     // It is suggested even if it finds nothing.
};

struct FilterDoubt {
  FilterTerms filter;
  std::size_t index = 0;
  bool is_exact = false;  // The term is a query parameter.
  bool is_field = false;  // A custom field has the term's name, which may also be a built-in one.

  const FilterTerm& term() const { return filter.at(index); }
  // Returns the other readings of the term. The most likely one comes first.
  std::vector<FilterCorrection> corrections() const;
  // Returns the corrected filter, in a form that --where reads as the filter language.
  std::string corrected(const FilterTerms& replacement) const;
};

// The key `usage` is an alias of `used`, whereas the column of that name shows the capacity.
bool compares_usage(const FilterTerm& term);

std::vector<FilterDoubt> doubts_about(const Query::Pairs& pairs, const IsField& is_field = {});

// Returns true if adding, removing, replacing or swapping a character makes the names equal.
bool is_one_typo_apart(std::string_view one, std::string_view other);

}  // namespace api
