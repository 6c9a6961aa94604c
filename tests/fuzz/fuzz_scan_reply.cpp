// The packet parsers of `ipam scan`. Any host on a scanned network can send these bytes.
#include <cstdint>
#include <string_view>

#include "base/assert.hpp"
#include "scan/packets.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace scan;
  const std::string_view packet(reinterpret_cast<const char*>(data), size);
  if (const auto reply = parse_arp_reply(packet)) {
    // The sender's two addresses have the same position in a request.
    ASSERT(arp_request(reply->mac, reply->sender, 0).substr(8, 10) == packet.substr(8, 10));
    ASSERT((reply->mac[0] & 1) == 0);
  }
  ASSERT(packet.ends_with(ip_payload(packet)));
  constexpr Ipv4 sender = 0x0a00'0002;
  constexpr std::uint32_t token = 7;
  for (const std::string_view message : {packet, ip_payload(packet)})
    if (is_echo_reply(message, sender, token))
      ASSERT(message.substr(8) == echo_request(sender, token).substr(8));
  return 0;
}
