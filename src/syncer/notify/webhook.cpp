#include "syncer/notify/webhook.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <functional>
#include <utility>

#include "base/sha256.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "http/fields.hpp"
#include "net/base64.hpp"

namespace syncer::notify {
namespace {

constexpr std::string_view secret_prefix = "whsec_";
constexpr std::size_t key_bytes_min = 24;
constexpr std::size_t key_bytes_max = 64;
// Two keys allow the old and the new secret to be used together during a rotation.
constexpr std::size_t keys_max = 2;
// The minimum length of a URL part or header value that is redacted from a logged response. A
// shorter string is not treated as a secret, because redacting it would garble the response.
constexpr std::size_t secret_part_bytes_min = 8;

constexpr std::array<std::string_view, 8> own_headers = {
    "host",       "content-length", "transfer-encoding", "connection",
    "user-agent", "webhook-id",     "webhook-timestamp", "webhook-signature"};

std::string_view without_padding(std::string_view text) {
  return base::trim(base::without_byte_order_mark(text), base::white_space);
}

std::optional<std::string> decode_secret(std::string_view line) {
  if (!line.starts_with(secret_prefix)) return std::nullopt;
  std::string text(line.substr(secret_prefix.size()));
  if (text.find_first_of("-_") != std::string::npos) return std::nullopt;
  std::ranges::replace(text, '+', '-');
  std::ranges::replace(text, '/', '_');
  auto key = net::decode_base64url(text);
  if (!key || key->size() < key_bytes_min || key->size() > key_bytes_max) return std::nullopt;
  return key;
}

std::string signatures_of(const std::vector<std::string>& keys, std::string_view content) {
  std::string signatures;
  for (const std::string& key : keys) {
    const base::Sha256 hash = base::hmac_sha256(key, content);
    signatures += signatures.empty() ? "v1," : " v1,";
    signatures += net::encode_base64(std::string(hash.begin(), hash.end()));
  }
  return signatures;
}

// Returns the strings that a log must not show, with the longest first.
std::vector<std::string> confidential_parts(const Webhook& webhook) {
  std::vector<std::string> wholes = {webhook.url.server.prefix, webhook.url.query};
  for (std::size_t i = 0; i < 2; ++i)
    if (std::string decoded; http::percent_decode(wholes[i], decoded)) wholes.push_back(decoded);
  for (const http::Header& header : webhook.headers) wholes.push_back(header.value);
  std::vector<std::string> parts;
  for (const std::string& whole : wholes) {
    if (whole.size() > 3) parts.push_back(whole);
    for (const std::string_view part : base::split(whole, "/&= "))
      if (part.size() >= secret_part_bytes_min) parts.emplace_back(part);
  }
  std::ranges::sort(parts, std::greater(), [](const std::string& part) { return part.size(); });
  return parts;
}

// Parses a date such as "Sun, 06 Nov 1994 08:49:37 GMT".
std::optional<ipam::TimeMs> parse_http_date(std::string_view text) {
  constexpr std::array<std::string_view, 12> months = {"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                                                       "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};
  const std::vector<std::string_view> words = base::split(text, " ");
  if (words.size() != 6 || words[5] != "GMT") return std::nullopt;
  const auto month = std::ranges::find(months, words[2]) - months.begin() + 1;
  return ipam::parse_rfc3339(fmt::format("{}-{:02}-{}T{}Z", words[3], month, words[1], words[4]));
}

}  // namespace

std::expected<client::Url, std::string> parse_receiver_url(std::string_view text) {
  text = without_padding(text);
  if (!text.starts_with("http://") && !text.starts_with("https://"))
    return std::unexpected(std::string("does not begin with https:// or http://"));
  return client::parse_url(text);
}

std::expected<std::vector<std::string>, std::string> parse_secrets(std::string_view text) {
  std::vector<std::string> keys;
  for (const std::string_view line : base::split_list(without_padding(text), "\r\n")) {
    auto key = decode_secret(line);
    if (!key)
      return std::unexpected(fmt::format("has a line that is not {} and {} to {} bytes in Base64",
                                         secret_prefix, key_bytes_min, key_bytes_max));
    keys.push_back(*std::move(key));
  }
  if (keys.empty()) return std::unexpected(std::string("has no secret"));
  if (keys.size() > keys_max) return std::unexpected(std::string("has more than two secrets"));
  return keys;
}

std::expected<std::vector<http::Header>, std::string> parse_headers(std::string_view text) {
  std::vector<http::Header> headers;
  text = base::without_byte_order_mark(text);
  for (std::size_t number = 1; !text.empty(); ++number) {
    const std::string_view line = base::trim(base::take_until(text, '\n'), base::white_space);
    if (line.empty() || line.starts_with('#')) continue;
    http::FieldLine field;
    if (http::parse_field_line(line, field) != nullptr)
      return std::unexpected(
          fmt::format("does not have the form 'Name: value' in line {}", number));
    if (std::ranges::contains(own_headers, base::lower_case(field.name)))
      return std::unexpected(fmt::format("has the header {}, which ipam sets itself", field.name));
    headers.push_back({std::string(field.name), std::string(field.value)});
  }
  // Treat a file without headers as an error. Another process is probably rewriting the file, and a
  // request without these headers would lack its credentials.
  if (headers.empty()) return std::unexpected(std::string("has no header"));
  return headers;
}

http::Request webhook_request(const Webhook& webhook, const Batch& batch, ipam::TimeMs now) {
  http::Request request;
  request.method = http::Method::post;
  request.query = webhook.url.query;
  request.body = batch.body();
  request.headers = webhook.headers;
  if (request.header("Content-Type") == nullptr)
    request.headers.push_back({"Content-Type", std::string(batch.content_type())});
  const std::string timestamp = std::to_string(now / 1000);
  request.headers.push_back({"webhook-id", batch.last_id()});
  request.headers.push_back({"webhook-timestamp", timestamp});
  if (webhook.keys.empty()) return request;
  const std::string content = fmt::format("{}.{}.{}", batch.last_id(), timestamp, request.body);
  request.headers.push_back({"webhook-signature", signatures_of(webhook.keys, content)});
  return request;
}

std::string response_excerpt(const Webhook& webhook, std::string body, std::size_t bytes_max) {
  constexpr std::string_view mask = "[hidden]";
  for (const std::string& part : confidential_parts(webhook))
    for (std::size_t at = body.find(part); at != std::string::npos;
         at = body.find(part, at + mask.size()))
      body.replace(at, part.size(), mask);
  const std::string_view text = base::trim(body, base::white_space);
  return as_one_line(text.substr(0, bytes_max)) + (text.size() > bytes_max ? "..." : "");
}

std::chrono::seconds parse_retry_after(std::string_view value, ipam::TimeMs now) {
  std::int64_t seconds = 0;
  if (!value.empty() && std::ranges::all_of(value, base::is_digit))
    seconds = base::parse_integer<std::int64_t>(value).value_or(retry_after_max.count());
  else if (const auto time = parse_http_date(value))
    seconds = (*time - now + 999) / 1000;
  return std::clamp(std::chrono::seconds(seconds), std::chrono::seconds(0), retry_after_max);
}

}  // namespace syncer::notify
