#include "cli/common/masking.hpp"

#include <algorithm>

#include "api/core/token_secret.hpp"
#include "base/character_set.hpp"
#include "base/url_password.hpp"

namespace cli {
namespace {

constexpr std::string_view masked_part = "…";

void mask_invitations(std::string& text) {
  constexpr std::string_view prefix = "ipam_invitation_";
  static constexpr auto encoded = base::letters_and_digits.with("-_.");
  for (std::size_t at = text.find(prefix); at != text.npos; at = text.find(prefix, at)) {
    at += prefix.size();
    const std::size_t size = encoded.span(std::string_view(text).substr(at));
    if (size >= api::secret_digits_min) text.replace(at, size, masked_part);
  }
}

// Errors quote an argument in single quotes. Only there can a URL have spaces or lack its scheme.
void mask_url_passwords(std::string& text) {
  constexpr std::string_view scheme_end = "://";
  bool is_quoted = false;
  for (std::size_t at = 1; at < text.size(); ++at) {
    const std::string_view before = std::string_view(text).substr(0, at);
    const bool opens_quote = before == "'" || before.ends_with(" '");
    is_quoted = opens_quote || (is_quoted && !before.ends_with("' "));
    if (!opens_quote && !before.ends_with(scheme_end)) continue;
    std::string_view url = std::string_view(text).substr(at);
    url = url.substr(
        0, std::min({url.find(is_quoted ? "' " : " "), url.find('\n'), url.find(scheme_end)}));
    const std::string_view password = base::password_in_url(url);
    // A URL without a scheme needs a port, unlike "owner:bob@example.com".
    if (password.empty() || (opens_quote && url.rfind(':') < url.rfind('@'))) continue;
    text.replace(at + url.find(':') + 1, password.size(), masked_part);
  }
}

}  // namespace

std::string without_credentials(std::string_view text) {
  std::string masked = api::without_secrets(text);
  mask_invitations(masked);
  if (masked.contains('@')) mask_url_passwords(masked);
  return masked;
}

}  // namespace cli
