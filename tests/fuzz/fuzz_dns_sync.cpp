// Fuzzes the parsers of `ipam dns sync`. An accepted key or bookmark record must survive a round
// trip. Every accepted event must be applicable to an address plan. No DNS response may pass
// verification without the key.
#include <cstdint>
#include <string>
#include <string_view>

#include "base/assert.hpp"
#include "syncer/dns/bookmark.hpp"
#include "syncer/dns/key_file.hpp"
#include "syncer/dns/plan_json.hpp"
#include "syncer/dns/signed_message.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace syncer::dns;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  if (const auto key = parse_key_file(text)) {
    const auto again = parse_key_file(key->algorithm + ":" + key->name + ":" + key->secret);
    ASSERT(again.ok() && again->name == key->name && again->secret == key->secret);
  }
  for (const std::string& rdata : {std::string(text), static_cast<char>(size) + std::string(text)})
    if (const auto bookmark = parse_bookmark(rdata))
      ASSERT(parse_bookmark(to_rdata(*bookmark)) == bookmark);
  if (const auto event = read_event(text)) Plan(1, "example.test", 0, 0).apply(*event);
  if (const auto response = parse_response(text)) {
    const Key key = *parse_key_file("hmac-sha256:ipam:c2VjcmV0");
    ASSERT(!SignatureChain().take(text, response->signature, key));
  }
  return 0;
}
