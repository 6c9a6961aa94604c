#include "transfer/rows/tag_lists.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>

#include "base/text.hpp"
#include "ipam/model/plan_limits.hpp"
#include "transfer/text/json_text.hpp"

namespace transfer {

std::string join_tags(const std::vector<std::string>& tags) {
  const bool is_plain = std::ranges::none_of(tags, [](std::string_view tag) {
    return tag.find_first_of(",;") != std::string_view::npos || tag.starts_with('[') ||
           base::trim(tag) != tag;
  });
  if (is_plain) return fmt::format("{}", fmt::join(tags, ";"));
  boost::json::array array;
  for (const std::string& tag : tags) array.emplace_back(boost::json::string_view(tag));
  return boost::json::serialize(array);
}

std::vector<std::string> split_tags(std::string_view text) {
  std::vector<std::string> tags;
  if (text.starts_with('[')) {
    const auto document = parse_document(text);
    if (document && document->is_array()) {
      for (const boost::json::value& element : document->get_array())
        if (!add_tag(tags, text_of(element))) break;
      return tags;
    }
  }
  for (const std::string_view tag : base::split_list(text, ",;"))
    if (!add_tag(tags, tag)) break;
  return tags;
}

bool add_tag(std::vector<std::string>& tags, std::string_view tag) {
  if (!tag.empty() && !std::ranges::contains(tags, tag)) tags.emplace_back(tag);
  return tags.size() <= ipam::tags_max;
}

}  // namespace transfer
