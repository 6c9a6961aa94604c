#include "cli/support/imports/import_source.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "base/file.hpp"
#include "base/text.hpp"
#include "base/try.hpp"
#include "client/http_connection.hpp"
#include "transfer/text/limits.hpp"

namespace cli {
namespace {

constexpr std::size_t source_secret_bytes_max = 4096;
constexpr std::size_t source_detail_bytes_max = 300;
constexpr std::uint64_t source_progress_objects = 5000;
// A busy source sends nothing until it has built a complete page.
constexpr client::Timeouts source_timeouts{.idle = std::chrono::minutes(2)};
constexpr client::TlsSettingNames source_tls_names{
    "--source-ca-file FILE", "a local proxy, because an import sends none to its source"};

std::expected<SourceCredentials, std::string> read_source_credentials(
    const Arguments& arguments, const Environment& environment) {
  std::string secret = environment.get("IPAM_SOURCE_SECRET").value_or("");
  if (const auto file = arguments.get("source-secret-file")) {
    const auto content = base::read_file(*file, source_secret_bytes_max);
    // The name is not quoted, because the user may have given the secret in its place.
    if (!content)
      return std::unexpected("cannot read --source-secret-file: " + content.error().message());
    secret = *content;
  }
  constexpr std::string_view utf8_mark = "\xef\xbb\xbf";
  if (secret.starts_with(utf8_mark)) secret.erase(0, utf8_mark.size());
  SourceCredentials credentials{arguments.get("source-user").value_or(""),
                                std::string(base::trim(secret, "\r\n"))};
  if (std::ranges::any_of(credentials.user + credentials.secret,
                          [](unsigned char c) { return c < ' ' || c == 0x7f; }))
    return std::unexpected(
        std::string("the source's user and secret must each be one line of UTF-8 "
                    "without control characters"));
  return credentials;
}

}  // namespace

std::expected<client::ServerUrl, std::string> parse_source_url(std::string_view text) {
  if (text.contains('@'))
    return std::unexpected(std::string("must not contain credentials: use --source-secret-file"));
  auto url = client::parse_server_url(text);
  // Without a scheme, the secret would be sent unencrypted by default.
  if (!url || !text.contains("://"))
    return std::unexpected(std::string("must be a URL of the form https://HOST[:PORT][/PATH]"));
  return url;
}

std::expected<std::unique_ptr<ImportSource>, std::string> ImportSource::open(
    const client::ServerUrl& url, const Arguments& arguments, const Environment& environment,
    std::ostream& progress) {
  TRY(auto credentials, read_source_credentials(arguments, environment));
  net::TlsContext::Pointer context;
  if (url.tls) {
    net::ClientTls tls;
    tls.ca_file = arguments.get("source-ca-file").value_or("");
    tls.protocol = "http/1.1";
    TRY(context, net::TlsContext::client(tls));
  }
  auto connection =
      std::make_unique<client::HttpConnection>(url, context, source_timeouts, source_tls_names);
  connection->limit_response(transfer::document_bytes_max);
  return std::make_unique<ImportSource>(url, std::move(connection), std::move(credentials),
                                        progress);
}

std::expected<http::Response, std::string> ImportSource::perform(http::Request request) {
  request.headers.push_back({"Accept", "application/json"});
  // Behind nginx, phpIPAM before 1.8 refuses even a GET request without this header.
  request.headers.push_back({"Content-Type", "application/json"});
  auto response = connection_->perform(request);
  if (!response)
    return std::unexpected(fmt::format("{} {}{} failed: {}", http::to_string(request.method),
                                       url_.prefix, request.path, response.error().message));
  if (response->status / 100 != 3) return *std::move(response);
  const std::string* const location = response->header("Location");
  return std::unexpected(failure(request, *response, location != nullptr ? *location : "") +
                         ". Redirects are not followed, so that the secret reaches no other host: "
                         "give the part of the final URL before " +
                         request.path);
}

std::string ImportSource::failure(const http::Request& request, const http::Response& response,
                                  std::string_view detail) const {
  constexpr std::string_view hidden = "***";
  std::string shown(detail);
  for (const std::string& secret : secrets_) {
    if (secret.empty()) continue;
    for (std::size_t at = shown.find(secret); at != std::string::npos;
         at = shown.find(secret, at + hidden.size()))
      shown.replace(at, secret.size(), hidden);
  }
  return fmt::format(
      "{} {}{} returned status {}{}", http::to_string(request.method), url_.prefix, request.path,
      response.status,
      shown.empty() ? "" : fmt::format(": {:?}", shown.substr(0, source_detail_bytes_max)));
}

void ImportSource::note_progress(std::uint64_t count) {
  const std::uint64_t before = std::exchange(object_count_, object_count_ + count);
  if (before / source_progress_objects != object_count_ / source_progress_objects)
    progress_ << fmt::format("{} objects downloaded so far\n", object_count_);
}

}  // namespace cli
