// Base64 and its form for URLs (RFC 4648), computed by OpenSSL. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace net {

std::string encode_base64(std::string_view bytes);

// The result has no padding.
std::string encode_base64url(std::string_view bytes);

// Accepts the text with or without padding, and refuses all characters outside the alphabet.
std::optional<std::string> decode_base64url(std::string_view text);

}  // namespace net
