// Helpers that read JSON with an unknown schema, such as a response from another ipam version or
// another program. No function throws. A missing member or a value of the wrong type gives an empty
// result. Returned references and views point into the argument. These functions do no I/O.
#pragma once

#include <boost/json.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace client {

// Parses the text. Returns a JSON null if the text is not valid JSON.
boost::json::value parse_or_null(std::string_view text);

// Returns the member `key` of the object. Returns a JSON null if the value is not an object or
// lacks the key.
const boost::json::value& member(const boost::json::object& object, std::string_view key);
const boost::json::value& member(const boost::json::value& object, std::string_view key);

std::string_view view_of(const boost::json::value& value);
inline std::string string_of(const boost::json::value& value) {
  return std::string(view_of(value));
}
const boost::json::object& object_of(const boost::json::value& value);
const boost::json::array& elements_of(const boost::json::value& value);
// Returns a copy of those elements that are objects.
boost::json::array objects_of(const boost::json::value& value);
// Returns the value if it is a non-negative integer, and otherwise nullopt.
std::optional<std::uint64_t> whole_number_of(const boost::json::value& value);

// Formats a member of any type as human-readable text. A JSON null becomes an empty string, and the
// elements of an array are joined with commas.
std::string text_of(const boost::json::object& object, std::string_view key);
inline std::string text_of(const boost::json::value& object, std::string_view key) {
  return text_of(object_of(object), key);
}

}  // namespace client
