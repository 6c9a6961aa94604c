// Fuzzes the packet parsers of `ipam scan`. Their input is untrusted, because it comes from any
// host on a scanned network, or from the name server of --resolve.
#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/assert.hpp"
#include "scan/packets.hpp"
#include "scan/ptr_messages.hpp"

namespace {

// Names must be printable and in lower case, whatever bytes their labels contain.
void check_ptr_response(std::string_view message) {
  const scan::PtrQuestion question{0x1234, "1.2.0.192.in-addr.arpa"};
  const auto result = scan::parse_ptr_response(message, question);
  if (!result) return;
  ASSERT(message.starts_with("\x12\x34"));
  ASSERT(!scan::parse_ptr_response(message, {0x1235, question.name}).has_value());
  if (!result->has_value()) {
    ASSERT(!result->error().empty());
    return;
  }
  ASSERT(std::ranges::is_sorted(**result));
  const auto is_allowed = [](char c) { return c > ' ' && c <= '~' && (c < 'A' || c > 'Z'); };
  for (const std::string& name : **result) ASSERT(std::ranges::all_of(name, is_allowed));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace scan;
  const std::string_view packet(reinterpret_cast<const char*>(data), size);
  if (const auto reply = parse_arp_reply(packet)) {
    // The sender's MAC and IP addresses are at the same offset in an ARP request and in a reply.
    ASSERT(arp_request(reply->mac, reply->sender, {}).substr(8, 10) == packet.substr(8, 10));
    ASSERT((reply->mac[0] & 1) == 0);
  }
  if (const auto reply = parse_neighbor_advertisement(packet)) {
    ASSERT(bytes_of(reply->sender) == packet.substr(8, 16));
    ASSERT((reply->mac[0] & 1) == 0);
  }
  ASSERT(packet.ends_with(ip_payload(packet)));
  constexpr Address sender{ipam::Family::ipv4, 0x0a00'0002};
  constexpr std::uint32_t token = 7;
  for (const std::string_view message : {packet, ip_payload(packet)})
    if (is_echo_reply(message, sender, token))
      ASSERT(message.substr(8) == echo_request(sender, token).substr(8));
  check_ptr_response(packet);
  return 0;
}
