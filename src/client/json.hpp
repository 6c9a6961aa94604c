// Reads JSON whose form is not known in advance, such as the response of another version or of
// another program. A missing member or a value of the wrong type gives an empty result, so no
// function throws. References and views point into the argument. These functions do no I/O.
#pragma once

#include <boost/json.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace client {

// Returns null if the text is not JSON.
boost::json::value parse_or_null(std::string_view text);

// Returns null if the value is not an object or lacks the key.
const boost::json::value& member(const boost::json::object& object, std::string_view key);
const boost::json::value& member(const boost::json::value& object, std::string_view key);

std::string_view view_of(const boost::json::value& value);
inline std::string string_of(const boost::json::value& value) {
  return std::string(view_of(value));
}
const boost::json::array& elements_of(const boost::json::value& value);
// Returns nothing unless the value is a whole number that is not negative.
std::optional<std::uint64_t> whole_number_of(const boost::json::value& value);

// Returns a member of any type as text for people. Null is empty, and the elements of an array are
// joined with commas.
std::string text_of(const boost::json::object& object, std::string_view key);

}  // namespace client
