// Turns the terms of a filter into conditions. docs/reference/filters.md defines their meaning.
// This code does no I/O.
#pragma once

#include <expected>
#include <optional>
#include <string>

#include "api/filter/filter.hpp"
#include "api/filter/filter_scope.hpp"
#include "api/filter/filter_syntax.hpp"

namespace api {

// Adds the conditions of the terms to the filter. On failure, the error is a message for the
// client, and the filter must not be used.
std::expected<void, std::string> add_filter_terms(const FilterTerms& terms,
                                                  const FilterScope& scope, Filter& filter);

}  // namespace api
