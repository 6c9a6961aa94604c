#include "api/review/edited_values.hpp"

#include <algorithm>
#include <boost/json/serialize.hpp>

#include "api/filter/filter_keys.hpp"
#include "api/filter/pattern.hpp"
#include "base/unicode.hpp"

namespace api {
namespace {

// Returns one name for `tag` and `tags`, and for `site` and `metadata.site`.
std::string plain_key_of(std::string_view key) {
  key = metadata_key_of(key).value_or(key);
  const FilterKey* const known = find_filter_key(key);
  return known != nullptr ? std::string(known->name) : base::fold_case(key);
}

}  // namespace

EditedValues::EditedValues(const boost::json::object& set,
                           const std::vector<std::string>& added_tags) {
  for (const auto& member : set) add({member.key().data(), member.key().size()}, member.value());
  for (const std::string& tag : added_tags) add("tag", boost::json::string(tag));
}

void EditedValues::add(std::string_view key, const boost::json::value& value) {
  if (const auto* const metadata = value.if_object()) {
    for (const auto& one : *metadata) add({one.key().data(), one.key().size()}, one.value());
  } else if (const auto* const elements = value.if_array()) {
    for (const boost::json::value& one : *elements) add(key, one);
  } else if (!value.is_null()) {
    const std::string text =
        value.is_string() ? std::string(value.get_string()) : boost::json::serialize(value);
    values_.emplace_back(plain_key_of(key), base::fold_case(text));
  }
}

bool EditedValues::are_excluded_by(const FilterTerm& term) const {
  if (!term.is_exclusion() || values_.empty()) return false;
  const std::string key = plain_key_of(term.key);
  const std::string text = base::fold_case(term.value);
  const auto pattern = term.is_pattern() ? TextPattern::parse(term.value) : std::nullopt;
  return std::ranges::any_of(values_, [&](const auto& one) {
    return one.first == key && (pattern ? pattern->matches(one.second) : one.second == text);
  });
}

}  // namespace api
