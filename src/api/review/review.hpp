// Warns of a filter that probably does not mean what was typed. It never changes what the filter
// selects, and it uses only what the caller may see. This code does no I/O.
#pragma once

#include <string>
#include <vector>

#include "api/core/route_table.hpp"
#include "api/filter/filter_language.hpp"
#include "api/review/edited_values.hpp"

namespace api {

struct FilterReview {
  Caller caller = {};
  Query::Pairs pairs = {};
  // If `is_past` is set, the list includes history, so only the names of labels are checked.
  FilterScope scope = {};
  // An exclusion of a bulk change must exclude one of the objects that the other terms select.
  bool is_bulk = false;
  bool has_matches = false;
  EditedValues edited = {};
};

// The reason of a warning about an exclusion that, tried alone, matches no object that the caller
// may see, and whose value is not known to be right. A bulk change that selects something with such
// a filter is refused.
inline constexpr std::string_view unknown_exclusion_reason = "UNKNOWN_EXCLUSION";
inline constexpr std::string_view standing_exception_advice =
    "If a script needs an exception that may match nothing, create a tag with `ipam label add tag "
    "keep`, and exclude it with tag!=keep";

Task<std::vector<ipam::Warning>> filter_warnings(Steps& steps, const FilterReview& review);

// Makes the first page of a filtered list carry these warnings. Other reads stay unchanged.
void add_filter_review(const Route& route, const Call& call, Run& run);

}  // namespace api
