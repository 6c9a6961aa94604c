#include "page/page.hpp"

#include <algorithm>

namespace page {
namespace {

constexpr std::string_view folder = "/ui/";
// The browser loads and runs only content from this server, and no other site may put the page in a
// frame.
constexpr const char* security_policy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; "
    "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

bool has(const http::Request& request, std::string_view header, std::string_view word) {
  const std::string* const value = request.header(header);
  return value != nullptr && value->contains(word);
}

http::Response response_of(const http::Request& request, const File& file) {
  http::Response response;
  response.content_type = file.content_type;
  response.headers = {{"X-Content-Type-Options", "nosniff"}, {"Referrer-Policy", "no-referrer"}};
  const bool is_gzipped = has(request, "Accept-Encoding", "gzip");
  if (is_gzipped) response.headers.push_back({"Content-Encoding", "gzip"});
  response.body = is_gzipped ? file.gzipped : file.bytes;
  return response;
}

const File* find(std::string_view name) {
  const auto all = files();
  const auto found = std::ranges::find(all, name, &File::name);
  return found == all.end() ? nullptr : &*found;
}

http::Response first_file(const http::Request& request) {
  const std::string tag = '"' + std::string(version()) + '"';
  http::Response response;
  if (has(request, "If-None-Match", tag))
    response.status = 304;
  else
    response = response_of(request, *find("index.html"));
  response.headers.push_back({"ETag", tag});
  // After a sign-in, the query string contains the identity provider's authorization code, so the
  // response must not be cached.
  response.headers.push_back({"Cache-Control", request.query.empty() ? "no-cache" : "no-store"});
  response.headers.push_back({"Vary", "Accept, Accept-Encoding"});
  response.headers.push_back({"Content-Security-Policy", security_policy});
  return response;
}

// The API would return 401 without a token, but a load balancer needs a 404 to try another node. No
// cache may keep the response, because that node has the file.
http::Response other_version() {
  http::Response response;
  response.status = 404;
  response.content_type = "text/plain; charset=utf-8";
  response.headers = {{"Cache-Control", "no-store"}};
  response.body = "This node runs another version of the web UI. Reload the page.\n";
  return response;
}

}  // namespace

std::optional<http::Response> answer(const http::Request& request) {
  if (request.method != http::Method::get && request.method != http::Method::head)
    return std::nullopt;
  if (request.path == "/")
    return has(request, "Accept", "text/html") ? std::optional(first_file(request)) : std::nullopt;
  std::string_view path = request.path;
  if (!path.starts_with(folder)) return std::nullopt;
  path.remove_prefix(folder.size());
  if (!path.starts_with(version())) return other_version();
  path.remove_prefix(version().size());
  const File* const file = path.starts_with('/') ? find(path.substr(1)) : nullptr;
  if (file == nullptr) return std::nullopt;
  http::Response response = response_of(request, *file);
  response.headers.push_back({"Cache-Control", "public, max-age=31536000, immutable"});
  response.headers.push_back({"Vary", "Accept-Encoding"});
  return response;
}

}  // namespace page
