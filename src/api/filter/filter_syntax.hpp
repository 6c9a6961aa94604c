// Splits the text of a filter into terms. docs/reference/filters.md defines the syntax. This code
// does no I/O.
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "api/filter/filter_names.hpp"

namespace api {

// A comparison such as `used>=80`, or a word, which has only a value.
struct FilterTerm {
  std::string key = {};
  std::string operation = {};  // =, !=, ~, !~, <, <=, > or >=
  std::string value = {};      // without its quotes
  bool is_quoted = false;      // This describes the value.

  bool is_word() const { return operation.empty(); }
  bool is_pattern() const { return operation.ends_with('~'); }
  bool is_exclusion() const { return operation.starts_with('!'); }
};
using FilterTerms = std::vector<FilterTerm>;

// On failure, returns an error message for the client.
std::expected<FilterTerms, std::string> split_filter(std::string_view text,
                                                     const IsField& is_field = {});

// Returns the text of a filter with these terms.
std::string filter_text_of(const FilterTerms& terms);

// Recognizes only KEY=VALUE and treats everything else as words, as a search without `broad` does.
FilterTerms split_exact_search(std::string_view text);

// Converts pairs of words such as `VLAN 120` or `site London` into comparisons.
FilterTerms with_spoken_terms(const FilterTerms& terms);

}  // namespace api
