#include "http/target.hpp"

#include <algorithm>

#include "base/character_set.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"

namespace http {
namespace {

bool starts_with_ignoring_case(std::string_view text, std::string_view prefix) {
  return base::equal_ignoring_case(text.substr(0, prefix.size()), prefix);
}

// What is visible but '#': more than RFC 3986 allows ("|" and "ü", which curl sends as typed), and
// nothing that could end a line or be read in two ways.
constexpr auto target_characters = base::printable_ascii.without(" #").with_range(0x80, 0xff);

// Of the name of a host: visible ASCII but what ends it, or what some readers take for its end.
constexpr auto host_characters = base::printable_ascii.without(" :/?#@,[]\"\\<>^`{|}");

}  // namespace

bool is_host(std::string_view text) {
  std::string_view port;
  if (!text.empty() && text.front() == '[') {
    const std::size_t close = text.find(']');
    if (close == std::string_view::npos) return false;
    const std::string_view address = text.substr(1, close - 1);
    if (address.empty() || address.find_first_of("/?#@,[ \t\"\\") != std::string_view::npos)
      return false;
    port = text.substr(close + 1);
  } else {
    const std::size_t name_bytes = host_characters.span(text);
    if (name_bytes == 0 && !text.empty()) return false;
    port = text.substr(name_bytes);
  }
  if (port.empty()) return true;
  return port.front() == ':' && port.size() <= 6 &&
         std::all_of(port.begin() + 1, port.end(), [](char c) { return base::is_digit(c); });
}

const char* parse_target(std::string_view target, Request& request) {
  request.path.clear();
  request.query.clear();
  if (target == "*") {
    if (request.method != Method::options) return "only OPTIONS requests may have the target *";
    request.path = "*";
    return nullptr;
  }
  if (!target_characters.contains_all(target))
    return "the request target contains an invalid character";
  if (!base::is_utf8(target)) return "the request target is not UTF-8: percent-encode it as UTF-8";
  if (target.empty() || target.front() != '/') {
    const bool plain = starts_with_ignoring_case(target, "http://");
    if (!plain && !starts_with_ignoring_case(target, "https://"))
      return "the request target is neither a path nor a URL";
    target.remove_prefix(plain ? 7 : 8);
    const std::size_t end = std::min(target.find_first_of("/?"), target.size());
    if (end == 0 || !is_host(target.substr(0, end)))
      return "the host in the request target is malformed";
    target.remove_prefix(end);
  }
  const std::size_t question = std::min(target.find('?'), target.size());
  if (question == 0) request.path = "/";  // http://host or http://host?query
  if (!percent_decode(target.substr(0, question), request.path))
    return "the path contains invalid percent-encoding";
  // A base URL that ends with a slash, and a path that begins with one.
  const auto are_slashes = [](char a, char b) { return a == '/' && b == '/'; };
  std::string& path = request.path;
  path.erase(std::unique(path.begin(), path.end(), are_slashes), path.end());
  if (question < target.size()) request.query.assign(target.substr(question + 1));
  return nullptr;
}

}  // namespace http
