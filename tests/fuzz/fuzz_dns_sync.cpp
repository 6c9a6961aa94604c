// Fuzzes the parsers of `ipam dns sync`. An accepted key or bookmark record must survive a round
// trip. Every accepted event must be applicable to an address plan. No DNS response may pass
// verification or complete a negotiation without the key.
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "base/assert.hpp"
#include "syncer/dns/bookmark.hpp"
#include "syncer/dns/key_file.hpp"
#include "syncer/dns/key_negotiation.hpp"
#include "syncer/dns/keytab.hpp"
#include "syncer/dns/plan_json.hpp"
#include "syncer/dns/signed_message.hpp"

namespace {

// Accepts the token "ok", returns any other token to the server, and accepts no signature.
class DistrustfulContext : public syncer::dns::SecurityContext {
 public:
  DistrustfulContext() : SecurityContext("key") {}
  std::expected<Step, std::string> step(std::string_view token) override {
    return token == "ok" ? Step{"", true} : Step{std::string(token)};
  }
  std::expected<std::string, std::string> sign(std::string_view) override { return std::string(); }
  bool verify(std::string_view, std::string_view) override { return false; }
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace syncer::dns;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  if (const auto key = parse_key_file(text)) {
    const auto again = parse_key_file(key->algorithm + ":" + key->name + ":" + key->secret);
    ASSERT(again.has_value() && again->name == key->name && again->secret == key->secret);
  }
  if (const auto account = principal_in_keytab(text))
    ASSERT(!account->name.empty() && !account->text().contains('\0'));
  for (const std::string& rdata : {std::string(text), static_cast<char>(size) + std::string(text)})
    if (const auto bookmark = parse_bookmark(rdata))
      ASSERT(parse_bookmark(to_rdata(*bookmark)) == bookmark);
  if (const auto event = read_event(text)) Plan(1, "example.test", 0, 0).apply(*event);
  if (const auto response = parse_response(text)) {
    HmacSigner key(*parse_key_file("hmac-sha256:ipam:c2VjcmV0"));
    ASSERT(!SignatureChain().take(text, response->signature, key));
    KeyNegotiation negotiation = *KeyNegotiation::begin(std::make_unique<DistrustfulContext>());
    if (const auto signer = negotiation.take(text, *response))
      ASSERT(*signer == nullptr && negotiation.query(0, 0).size() <= UINT16_MAX);
  }
  return 0;
}
