#include "client/json.hpp"

#include <fmt/format.h>

namespace client {

namespace {

const boost::json::value& null_value() {
  static const boost::json::value null;
  return null;
}

std::string scalar_text(const boost::json::value& value) {
  if (value.is_null() || value.is_string()) return string_of(value);
  if (value.is_double()) return fmt::format("{}", value.get_double());
  return boost::json::serialize(value);
}

}  // namespace

boost::json::value parse_or_null(std::string_view text) {
  boost::system::error_code ignored;
  return boost::json::parse(text, ignored);
}

const boost::json::value& member(const boost::json::object& object, std::string_view key) {
  const boost::json::value* const found = object.if_contains(key);
  return found != nullptr ? *found : null_value();
}

const boost::json::value& member(const boost::json::value& object, std::string_view key) {
  return object.is_object() ? member(object.get_object(), key) : null_value();
}

std::string_view view_of(const boost::json::value& value) {
  return value.is_string() ? std::string_view(value.get_string()) : std::string_view();
}

const boost::json::array& elements_of(const boost::json::value& value) {
  static const boost::json::array none;
  return value.is_array() ? value.get_array() : none;
}

const boost::json::object& object_of(const boost::json::value& value) {
  static const boost::json::object none;
  return value.is_object() ? value.get_object() : none;
}

boost::json::array objects_of(const boost::json::value& value) {
  boost::json::array objects;
  for (const boost::json::value& element : elements_of(value))
    if (element.is_object()) objects.push_back(element);
  return objects;
}

std::optional<std::uint64_t> whole_number_of(const boost::json::value& value) {
  if (value.is_uint64()) return value.get_uint64();
  if (!value.is_int64() || value.get_int64() < 0) return std::nullopt;
  return static_cast<std::uint64_t>(value.get_int64());
}

std::string text_of(const boost::json::object& object, std::string_view key) {
  const boost::json::value& value = member(object, key);
  if (!value.is_array()) return scalar_text(value);
  std::string joined;
  for (const boost::json::value& element : value.get_array()) {
    if (!joined.empty()) joined.push_back(',');
    joined += scalar_text(element);
  }
  return joined;
}

}  // namespace client
