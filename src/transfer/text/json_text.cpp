#include "transfer/text/json_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/json/parser.hpp>
#include <boost/json/serialize.hpp>
#include <charconv>

#include "transfer/text/json_limits.hpp"

namespace transfer {

namespace json = boost::json;

namespace {

constexpr std::size_t invalid_bytes_shown = 20;
constexpr std::size_t plain_number_bytes_max = 32;  // A longer number gets an exponent.

}  // namespace

// Boost.JSON's own comment support is not used, because version 1.81 reads beyond its input at a
// slash that does not begin a comment.
void blank_comments(std::string& text) {
  bool in_string = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '"') in_string = !in_string;
    if (in_string) {
      if (text[at] == '\\') ++at;
      continue;
    }
    const bool is_long = text.compare(at, 2, "/*") == 0;
    if (!is_long && text[at] != '#' && text.compare(at, 2, "//") != 0) continue;
    std::size_t end = is_long ? text.find("*/", at + 2) : text.find('\n', at);
    if (end == std::string::npos) end = text.size();
    if (is_long) end = std::min(end + 2, text.size());
    std::fill(text.begin() + static_cast<std::ptrdiff_t>(at),
              text.begin() + static_cast<std::ptrdiff_t>(end), ' ');
    at = end - 1;
  }
}

std::expected<json::value, std::string> parse_next_document(std::string_view text,
                                                            std::size_t& begin) {
  json::parse_options options;
  options.max_depth = nesting_max;
  options.allow_trailing_commas = true;
  json::parser parser({}, options);
  boost::system::error_code ec;
  const std::string_view rest = text.substr(begin);
  begin += parser.write_some(rest.data(), rest.size(), ec);
  if (const auto limit = broken_json_limit(ec, {.depth = nesting_max}))
    return std::unexpected(fmt::format("the JSON exceeds a limit at byte {}: {}", begin, *limit));
  if (ec)
    return std::unexpected(fmt::format("invalid JSON at byte {}, {:?}: {}", begin,
                                       text.substr(begin, invalid_bytes_shown), ec.message()));
  begin = std::min(text.find_first_not_of(" \t\r\n", begin), text.size());
  return parser.release();
}

std::expected<json::value, std::string> parse_document(std::string_view text) {
  std::size_t begin = 0;
  auto parsed = parse_next_document(text, begin);
  if (!parsed || begin < text.size()) {
    std::string plain(text);
    blank_comments(plain);
    begin = 0;
    parsed = parse_next_document(plain, begin);
  }
  if (parsed && begin < text.size())
    return std::unexpected(
        fmt::format("invalid JSON at byte {}: unexpected data follows the end of the "
                    "document",
                    begin));
  return parsed;
}

std::string text_of(const json::value& value) {
  if (const json::string* text = value.if_string()) return {text->data(), text->size()};
  if (value.is_null() || value.is_object() || value.is_array()) return {};
  return readable_json(value);
}

// The JSON parser limits the depth of this recursion.
std::string readable_json(const json::value& value) {
  if (value.is_double()) {
    std::array<char, plain_number_bytes_max> digits{};
    const auto [end, ec] = std::to_chars(digits.data(), digits.data() + digits.size(),
                                         value.get_double(), std::chars_format::fixed);
    if (ec == std::errc()) return {digits.data(), end};
  }
  if (!value.is_structured()) return json::serialize(value);
  std::string parts;
  const auto add = [&](const std::string& part) { parts += (parts.empty() ? "" : ",") + part; };
  if (const json::array* array = value.if_array()) {
    for (const json::value& element : *array) add(readable_json(element));
    return fmt::format("[{}]", parts);
  }
  for (const auto& member : value.get_object())
    add(json::serialize(member.key()) + ":" + readable_json(member.value()));
  return fmt::format("{{{}}}", parts);
}

}  // namespace transfer
