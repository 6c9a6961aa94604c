// Reads the JSON object or the error in a provider's response. This code does no I/O.
#pragma once

#include <boost/json.hpp>
#include <cstdint>
#include <expected>
#include <string>
#include <string_view>

#include "client/secrets.hpp"
#include "http/message.hpp"
#include "oidc/outcome.hpp"
#include "oidc/url.hpp"

namespace oidc {

using client::Secrets;

template <class T>
using Outcome = std::expected<T, Failure>;

std::unexpected<Failure> provider_failed(std::string detail);
std::unexpected<Failure> refused(std::string detail);

// The kind of resource that was requested, which determines how an error response is classified. An
// error for `tokens` or other `personal` data can mean that the provider refuses the sign-in. An
// error for a public `document` always counts as a provider failure.
enum class Resource : std::uint8_t { document, tokens, personal };

Outcome<boost::json::object> read_object(const http::Response& response, const Url& url,
                                         Resource resource, const Secrets& secrets);

// Returns whether `list` is an array that contains the string.
bool lists(const boost::json::value& list, std::string_view item);

}  // namespace oidc
