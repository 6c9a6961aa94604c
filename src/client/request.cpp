#include "client/request.hpp"

#include <fmt/format.h>

#include "base/assert.hpp"
#include "client/endpoint.hpp"

namespace client {

std::string encode_query(const Query& query) {
  std::string text;
  for (const auto& [name, value] : query) {
    if (!text.empty()) text += '&';
    text += percent_encode(name) + "=" + percent_encode(value);
  }
  return text;
}

http::Request api_request(http::Method method, std::string_view path, const Query& query) {
  ASSERT(path.starts_with('/'));
  http::Request request;
  request.method = method;
  request.path = fmt::format("/api/v1{}", path);
  request.headers.push_back({"Accept", "application/json"});
  request.query = encode_query(query);
  return request;
}

http::Request with_body(http::Request request, std::string_view content_type, std::string body) {
  ASSERT(request.header("Content-Type") == nullptr);
  request.headers.push_back({"Content-Type", std::string(content_type)});
  request.body = std::move(body);
  return request;
}

void add_token(http::Request& request, std::string_view token) {
  if (!token.empty()) request.headers.push_back({"Authorization", fmt::format("Bearer {}", token)});
}

void add_message(http::Request& request, std::string_view message) {
  if (!message.empty()) request.headers.push_back({"X-Ipam-Message", percent_encode(message)});
}

std::string next_cursor(const http::Response& response) {
  constexpr std::string_view name = "cursor=";
  const std::string* const link = response.header("Link");
  const std::size_t found = link != nullptr ? link->rfind(name) : std::string::npos;
  if (found == std::string::npos) return {};
  const std::size_t begin = found + name.size();
  return link->substr(begin, link->find_first_of("&>", begin) - begin);
}

}  // namespace client
