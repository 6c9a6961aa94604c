// An invitation is read or refused, and one that is read names no file outside its directory.
#include <cstdint>
#include <string>

#include "base/assert.hpp"
#include "base/sha256.hpp"
#include "server/config/invitation.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text(reinterpret_cast<const char*>(data), size);
  // The fuzzer cannot find a checksum, so the second attempt has the right one.
  for (const std::string& line : {text, text + "." + base::to_hex(base::sha256(text))}) {
    const auto read = server::decode_invitation(line);
    if (!read) continue;
    ASSERT(read->config.join && !read->config.initial_members.contains(read->config.node_id));
    for (const auto& file : read->files) ASSERT(!file.first.contains('/'));
    const auto again = server::decode_invitation(server::encode_invitation(*read));
    ASSERT(again.has_value() && again->config == read->config && again->files == read->files);
  }
  return 0;
}
