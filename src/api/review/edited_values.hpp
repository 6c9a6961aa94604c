// The values that a bulk edit sets. Its filter may exclude them although no object has them yet.
// This code does no I/O.
#pragma once

#include <boost/json/object.hpp>
#include <string>
#include <utility>
#include <vector>

#include "api/filter/filter_syntax.hpp"

namespace api {

class EditedValues {
 public:
  EditedValues() = default;
  // `set` is the member of that name in POST /bulk.
  EditedValues(const boost::json::object& set, const std::vector<std::string>& added_tags);

  // Returns true if the term is an exclusion of one of the values.
  bool are_excluded_by(const FilterTerm& term) const;

 private:
  void add(std::string_view key, const boost::json::value& value);

  std::vector<std::pair<std::string, std::string>> values_;  // with case-folded keys and values
};

}  // namespace api
