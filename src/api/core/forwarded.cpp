#include "api/core/forwarded.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.hpp"

namespace api {
namespace {

// The maximum length of a value from a proxy header. It is enough for a host and port, and is kept
// small because every object in a response repeats the URL.
constexpr std::size_t url_part_bytes_max = 260;

// Returns the header's first value, which comes from the proxy nearest to the client. The result is
// empty unless that value consists of letters, digits and the characters in `signs`.
std::string_view url_part(const http::Request& request, std::string_view name,
                          std::string_view signs) {
  const std::string* const header = request.header(name);
  if (header == nullptr) return {};
  const std::string_view first = std::string_view(*header).substr(0, header->find(','));
  const bool is_plain = std::all_of(first.begin(), first.end(), [signs](char c) {
    const char letter = base::lower_case(c);
    return (letter >= 'a' && letter <= 'z') || (c >= '0' && c <= '9') || signs.contains(c);
  });
  return is_plain && first.size() <= url_part_bytes_max ? first : std::string_view();
}

}  // namespace

std::string_view forwarded_prefix(const http::Request& request) {
  std::string_view prefix = url_part(request, "X-Forwarded-Prefix", "/-._~%:");
  while (prefix.ends_with('/')) prefix.remove_suffix(1);
  // A prefix that begins with two slashes is refused, because a browser would read it as a host
  // name.
  return prefix.starts_with('/') && !prefix.starts_with("//") ? prefix : std::string_view();
}

void prefix_links(const http::Request& request, http::Response& response) {
  const std::string_view prefix = forwarded_prefix(request);
  for (http::Header& header : response.headers) {
    if (header.name == "Location") header.value.insert(0, prefix);
    if (header.name == "Link") header.value.insert(1, prefix);  // after the "<"
  }
}

std::string base_url(const http::Request& request) {
  std::string_view scheme = url_part(request, "X-Forwarded-Proto", "");
  if (scheme != "http" && scheme != "https") scheme = request.is_over_tls ? "https" : "http";
  std::string_view host;
  for (const std::string_view name : {"X-Forwarded-Host", "Host"})
    if (host.empty()) host = url_part(request, name, "-._:[]");
  return fmt::format("{}://{}{}", scheme, host.empty() ? "localhost" : host,
                     forwarded_prefix(request));
}

std::string query_without(std::string_view query, std::string_view name) {
  std::string rest;
  while (!query.empty()) {
    const std::string_view pair = base::take_until(query, '&');
    if (pair.empty() || pair.substr(0, pair.find('=')) == name) continue;
    for (const char c : pair) {
      const auto byte = static_cast<unsigned char>(c);
      if (c == '<' || c == '>' || c == '"' || byte > '~') rest += fmt::format("%{:02X}", byte);
      else rest += c;
    }
    rest += '&';
  }
  return rest;
}

}  // namespace api
