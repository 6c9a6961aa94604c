// Reads a TSIG key from the output of tsig-keygen, or from one line ALGORITHM:NAME:SECRET. This
// code does no I/O.
#pragma once

#include <expected>
#include <string>
#include <string_view>

namespace syncer::dns {

struct Key {
  std::string algorithm;  // Either hmac-sha256 or hmac-sha512.
  std::string name;
  std::string secret;  // Encoded in Base64.
};

// Parses the key file. Error messages never quote the file, because any part of a damaged file
// could contain the secret.
std::expected<Key, std::string> parse_key_file(std::string_view text);

}  // namespace syncer::dns
