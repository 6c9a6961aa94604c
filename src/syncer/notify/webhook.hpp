// Builds the signed request of a webhook (Standard Webhooks 1.0), reads the files that configure
// it, and decides when a failed delivery is repeated. No error quotes a file's content. This code
// does no I/O.
#pragma once

#include <chrono>
#include <cstddef>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "client/endpoint.hpp"
#include "http/message.hpp"
#include "syncer/notify/batch.hpp"

namespace syncer::notify {

inline constexpr std::chrono::seconds retry_delay_max{300};
inline constexpr std::chrono::seconds retry_after_max{3600};

struct Webhook {
  client::Url url;
  std::vector<std::string> keys = {};  // The decoded signing secrets.
  std::vector<http::Header> headers = {};
};

// These functions parse the webhook's settings. On failure, they return a phrase such as "has no
// secret". The caller puts the name of the file or the option before that phrase.
std::expected<client::Url, std::string> parse_receiver_url(std::string_view text);
std::expected<std::vector<std::string>, std::string> parse_secrets(std::string_view text);
std::expected<std::vector<http::Header>, std::string> parse_headers(std::string_view text);

// Builds the signed request. It has no path, because the connection adds the path of the URL. Its
// webhook-id header is the ID of the batch's last event.
http::Request webhook_request(const Webhook& webhook, const Batch& batch, ipam::TimeMs now);

// Returns the start of a response's body as one line for the log. The URL's path and query and the
// values of the headers are removed, because error pages often repeat them.
std::string response_excerpt(const Webhook& webhook, std::string body, std::size_t bytes_max);

// Returns the delay that a Retry-After header requests (RFC 9110 §10.2.3), up to retry_after_max.
// It is zero if the value is invalid.
std::chrono::seconds parse_retry_after(std::string_view value, ipam::TimeMs now);

}  // namespace syncer::notify
