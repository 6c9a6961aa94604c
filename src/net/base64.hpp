// Encodes and decodes Base64 and base64url (RFC 4648) with OpenSSL. This code does no I/O.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace net {

std::string encode_base64(std::string_view bytes);

// Encodes the bytes as base64url without padding.
std::string encode_base64url(std::string_view bytes);

// Decodes base64url with or without padding. Returns nullopt if the text has any character outside
// the alphabet.
std::optional<std::string> decode_base64url(std::string_view text);

}  // namespace net
