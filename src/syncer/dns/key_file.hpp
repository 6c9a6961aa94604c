// Reads a TSIG key from the output of tsig-keygen, or from one line ALGORITHM:NAME:SECRET. Pure.
#pragma once

#include <string>
#include <string_view>

#include "base/result.hpp"

namespace syncer::dns {

struct Key {
  std::string algorithm;  // It is hmac-sha256 or hmac-sha512.
  std::string name;
  std::string secret;  // It is encoded in Base64.
};

// The error never quotes the file, because any part of a damaged file can be the secret.
base::Result<Key, std::string> parse_key_file(std::string_view text);

}  // namespace syncer::dns
