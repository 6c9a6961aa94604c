#include "http/message.hpp"

#include <algorithm>
#include <boost/url/pct_string_view.hpp>
#include <array>

#include "base/text.hpp"

namespace http {
namespace {

constexpr std::size_t query_pairs_max = 64;  // no route knows more than 16

struct NamedMethod {
  Method method;
  std::string_view name;
};
constexpr std::array<NamedMethod, 7> methods{{{Method::get, "GET"},
                                              {Method::head, "HEAD"},
                                              {Method::post, "POST"},
                                              {Method::put, "PUT"},
                                              {Method::patch, "PATCH"},
                                              {Method::delete_, "DELETE"},
                                              {Method::options, "OPTIONS"}}};

struct Reason {
  int status;
  std::string_view phrase;
};
// RFC 9110 §15, RFC 6585. Sorted by status.
constexpr std::array<Reason, 39> reasons{{{100, "Continue"},
                                          {101, "Switching Protocols"},
                                          {200, "OK"},
                                          {201, "Created"},
                                          {202, "Accepted"},
                                          {204, "No Content"},
                                          {206, "Partial Content"},
                                          {301, "Moved Permanently"},
                                          {302, "Found"},
                                          {303, "See Other"},
                                          {304, "Not Modified"},
                                          {307, "Temporary Redirect"},
                                          {308, "Permanent Redirect"},
                                          {400, "Bad Request"},
                                          {401, "Unauthorized"},
                                          {403, "Forbidden"},
                                          {404, "Not Found"},
                                          {405, "Method Not Allowed"},
                                          {406, "Not Acceptable"},
                                          {408, "Request Timeout"},
                                          {409, "Conflict"},
                                          {410, "Gone"},
                                          {411, "Length Required"},
                                          {412, "Precondition Failed"},
                                          {413, "Content Too Large"},
                                          {414, "URI Too Long"},
                                          {415, "Unsupported Media Type"},
                                          {417, "Expectation Failed"},
                                          {421, "Misdirected Request"},
                                          {422, "Unprocessable Content"},
                                          {428, "Precondition Required"},
                                          {429, "Too Many Requests"},
                                          {431, "Request Header Fields Too Large"},
                                          {500, "Internal Server Error"},
                                          {501, "Not Implemented"},
                                          {503, "Service Unavailable"},
                                          {504, "Gateway Timeout"},
                                          {505, "HTTP Version Not Supported"},
                                          {507, "Insufficient Storage"}}};

const std::string* find_header(const std::vector<Header>& headers, std::string_view name) {
  for (const Header& header : headers)
    if (header.name.size() == name.size() && base::equal_ignoring_case(header.name, name))
      return &header.value;
  return nullptr;
}

bool append_decoded(std::string_view text, std::string& out, bool is_plus_a_space) {
  if (text.find('%') == std::string_view::npos && !is_plus_a_space) {
    out += text;  // This is the path of nearly every request.
    return true;
  }
  const auto encoded = boost::urls::make_pct_string_view({text.data(), text.size()});
  if (!encoded || text.find("%00") != std::string_view::npos) return false;
  boost::urls::encoding_opts options;
  options.space_as_plus = is_plus_a_space;
  encoded->decode(options, boost::urls::string_token::append_to(out));
  return true;
}

}  // namespace

const std::string* Request::header(std::string_view name) const {
  return find_header(headers, name);
}

const std::string* Response::header(std::string_view name) const {
  return find_header(headers, name);
}

void Response::add_header(std::string_view name, std::string_view value) {
  headers.emplace_back(HeaderView{name, value});
}

Response with_rendered_body(Response response) {
  if (response.deferred_body && response.body.empty())
    response.body = response.deferred_body->render();
  return response;
}

std::string_view to_string(Method method) {
  for (const NamedMethod& row : methods)
    if (row.method == method) return row.name;
  return "OTHER";
}

Method parse_method(std::string_view token) {
  for (const NamedMethod& row : methods)
    if (row.name == token) return row.method;  // methods are case-sensitive (RFC 9110 §9.1)
  return Method::other;
}

std::string_view reason_phrase(int status) {
  const auto found =
      std::lower_bound(reasons.begin(), reasons.end(), status,
                       [](const Reason& row, int wanted) { return row.status < wanted; });
  return found != reasons.end() && found->status == status ? found->phrase : std::string_view{};
}

bool percent_decode(std::string_view text, std::string& out) {
  return append_decoded(text, out, false);
}

std::optional<std::vector<std::pair<std::string, std::string>>> parse_query(
    std::string_view query) {
  std::vector<std::pair<std::string, std::string>> pairs;
  while (!query.empty()) {
    const std::string_view pair = base::take_until(query, '&');
    if (pair.empty()) continue;
    if (pairs.size() == query_pairs_max) return std::nullopt;
    const std::size_t equals = std::min(pair.find('='), pair.size());
    auto& [key, value] = pairs.emplace_back();
    if (!append_decoded(pair.substr(0, equals), key, true)) return std::nullopt;
    if (equals < pair.size() && !append_decoded(pair.substr(equals + 1), value, true))
      return std::nullopt;
  }
  return pairs;
}

}  // namespace http
