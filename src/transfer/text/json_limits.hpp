// Tells a limit of Boost.JSON's parser from a syntax error, so that valid JSON is never called
// invalid. Every reader of JSON from a user words its limits here.
#pragma once

#include <fmt/format.h>

#include <boost/json/array.hpp>
#include <boost/json/error.hpp>
#include <boost/json/object.hpp>
#include <boost/json/parse_options.hpp>
#include <boost/json/string.hpp>
#include <cstddef>
#include <optional>
#include <string>

namespace transfer {

// The defaults are those of boost::json::parse().
struct JsonLimits {
  std::size_t depth = boost::json::parse_options().max_depth;
  std::size_t elements = boost::json::array::max_size();
  std::size_t members = boost::json::object::max_size();
  std::size_t string_bytes = boost::json::string::max_size();
};

// Returns the rule that the text has broken, or nullopt if the text is not JSON.
inline std::optional<std::string> broken_json_limit(const boost::system::error_code& ec,
                                                    const JsonLimits& limits = {}) {
  using boost::json::error;
  if (ec == error::too_deep)
    return fmt::format("arrays and objects must be nested at most {} levels deep", limits.depth);
  if (ec == error::array_too_large)
    return fmt::format("an array must have at most {} elements", limits.elements);
  if (ec == error::object_too_large)
    return fmt::format("an object must have at most {} fields", limits.members);
  if (ec == error::key_too_large)
    return fmt::format("a field name must be at most {} bytes long", limits.string_bytes);
  if (ec == error::string_too_large)
    return fmt::format("a string must be at most {} bytes long", limits.string_bytes);
  if (ec == error::exponent_overflow) return "a number must be between -1.7e308 and 1.7e308";
  return std::nullopt;
}

}  // namespace transfer
