#include "client/secrets.hpp"

#include <algorithm>

#include "client/endpoint.hpp"
#include "http/message.hpp"

namespace client {

namespace {

constexpr std::size_t quoted_bytes_max = 300;
// A text counts as revealing a secret if it contains this many consecutive bytes of the secret.
// Partial matches count because a provider may truncate a secret.
constexpr std::size_t secret_part_bytes = 8;
// The Base64 encoding of `{"`, with which the header and the payload of a JWT begin.
constexpr std::string_view jwt_beginning = "eyJ";

}  // namespace

void Secrets::add(std::string_view secret) {
  if (secret.empty()) return;
  forms_.emplace_back(secret);
  if (std::string encoded = percent_encode(secret); encoded != secret)
    forms_.push_back(std::move(encoded));
}

bool Secrets::are_in(std::string_view text) const {
  if (text.contains(jwt_beginning)) return true;
  for (const std::string& form : forms_) {
    const std::size_t part = std::min(form.size(), secret_part_bytes);
    for (std::size_t at = 0; at + part <= text.size(); ++at)
      if (form.contains(text.substr(at, part))) return true;
  }
  return false;
}

std::string Secrets::quote(std::string_view text) const {
  const std::string_view examined = text.substr(0, quoted_bytes_max + secret_part_bytes);
  std::string decoded;
  if (are_in(examined) || (http::percent_decode(examined, decoded) && are_in(decoded)))
    return "(omitted, because it may contain a secret)";
  std::string shown(text.substr(0, quoted_bytes_max));
  std::ranges::replace_if(
      shown, [](char c) { return c < ' ' || c > '~'; }, ' ');
  return "'" + shown + (text.size() > shown.size() ? "...'" : "'");
}

}  // namespace client
