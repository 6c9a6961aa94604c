// Recognizes a token's secret in any text, so that the server and the CLI can refuse it before it
// is stored or repeated. This code does no I/O.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/character_set.hpp"

namespace api {

// A secret is "ipam_" and 64 hexadecimal digits. One that lost its end while it was copied counts
// too, as long as the rest could be guessed. A name that ends with a UUID or a SHA-1 hash does not.
inline constexpr std::size_t secret_digits_min = 48;

// Returns the digits of the first secret in the text, or an empty view.
inline std::string_view find_secret(std::string_view text) {
  constexpr std::string_view prefix = "ipam_";
  static constexpr auto digits = base::CharacterSet().with("0123456789abcdef");
  for (std::size_t at = text.find(prefix); at != std::string_view::npos; at = text.find(prefix)) {
    text.remove_prefix(at + prefix.size());
    if (const std::size_t size = digits.span(text); size >= secret_digits_min)
      return text.substr(0, size);
  }
  return {};
}

inline bool has_secret(std::string_view text) { return !find_secret(text).empty(); }

// Replaces the digits of each secret with an ellipsis.
inline std::string without_secrets(std::string_view text) {
  std::string masked;
  for (std::string_view digits; !(digits = find_secret(text)).empty();) {
    masked.append(text.data(), digits.data()).append("…");
    text = {digits.data() + digits.size(), text.data() + text.size()};
  }
  return masked.append(text);
}

// `whoami` is the request or the command that shows the caller.
inline std::string secret_refusal(bool is_revocation, std::string_view whoami) {
  return std::string(is_revocation ? "nothing was revoked, because " : "") +
         "a token's secret was given in place of a name or ID. To find the token's name, or the "
         "owner of a personal token, use " +
         std::string(whoami) + " with that secret as the token";
}

}  // namespace api
