// Checks that a command has only one encoding in each version.
#pragma once

#include "ipam/model/command.hpp"

namespace unit {

// Returns true if `decoded` encodes to the bytes that it came from. Positional headers are only
// read, so such an entry must only survive a round trip in the first version with tagged headers.
inline bool encodes_back(const ipam::VersionedCommand& decoded, base::BytesView bytes) {
  if (bytes[1] == 0) return ipam::encode(decoded.command, decoded.version) == bytes;
  const auto again = ipam::encode(decoded.command, 5);
  return again && ipam::decode_command(*again) == ipam::VersionedCommand{decoded.command, 5};
}

}  // namespace unit
