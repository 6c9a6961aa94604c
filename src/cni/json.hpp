// Reads the members of JSON objects whose form is not known in advance. Pure.
#pragma once

#include <boost/json.hpp>
#include <string>
#include <string_view>

namespace cni {

namespace json = boost::json;

// Returns null if the value is not an object or lacks the key.
inline const json::value& member(const json::value& object, std::string_view key) {
  static const json::value null;
  const json::value* const found =
      object.is_object() ? object.get_object().if_contains(key) : nullptr;
  return found != nullptr ? *found : null;
}

// These two return an empty result for a value of another type.
inline std::string string_of(const json::value& value) {
  return value.is_string() ? std::string(value.get_string()) : std::string();
}
inline const json::array& elements_of(const json::value& value) {
  static const json::array none;
  return value.is_array() ? value.get_array() : none;
}

// Returns null if the text is not JSON.
inline json::value parse_or_null(std::string_view text) {
  boost::system::error_code ignored;
  return json::parse(text, ignored);
}

}  // namespace cni
