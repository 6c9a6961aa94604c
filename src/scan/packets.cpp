#include "scan/packets.hpp"

#include <algorithm>

namespace scan {
namespace {

using namespace std::string_view_literals;

// The fixed headers of ARP packets. Their fields are the hardware type (Ethernet), the protocol
// (IPv4), both address sizes, and the operation.
constexpr std::string_view arp_request_header = "\x00\x01\x08\x00\x06\x04\x00\x01"sv;
constexpr std::string_view arp_reply_header = "\x00\x01\x08\x00\x06\x04\x00\x02"sv;
// Some devices use the hardware type of IEEE 802 networks on Ethernet (RFC 1042).
constexpr std::string_view ieee802_reply_header = "\x00\x06\x08\x00\x06\x04\x00\x02"sv;
constexpr std::size_t arp_bytes = 28;
constexpr std::size_t echo_header_bytes = 8;
constexpr std::size_t ip_header_bytes_min = 20;

std::uint8_t byte_at(std::string_view bytes, std::size_t at) {
  return static_cast<std::uint8_t>(bytes[at]);
}

std::string big_endian(std::uint32_t value) {
  return {static_cast<char>(value >> 24), static_cast<char>(value >> 16),
          static_cast<char>(value >> 8), static_cast<char>(value)};
}

}  // namespace

std::string arp_request(const Mac& sender_mac, Ipv4 sender, Ipv4 target) {
  return std::string(arp_request_header) + std::string(sender_mac.begin(), sender_mac.end()) +
         big_endian(sender) + std::string(sender_mac.size(), '\0') + big_endian(target);
}

std::optional<ArpReply> parse_arp_reply(std::string_view packet) {
  if (packet.size() < arp_bytes) return std::nullopt;
  if (!packet.starts_with(arp_reply_header) && !packet.starts_with(ieee802_reply_header))
    return std::nullopt;
  ArpReply reply;
  std::size_t at = arp_reply_header.size();
  for (std::uint8_t& byte : reply.mac) byte = byte_at(packet, at++);
  for (std::size_t i = 0; i < sizeof(Ipv4); ++i)
    reply.sender = reply.sender << 8 | byte_at(packet, at++);
  const bool is_multicast = (reply.mac[0] & 1) != 0;
  if (is_multicast || reply.mac == Mac{}) return std::nullopt;
  return reply;
}

std::string echo_request(Ipv4 target, std::uint32_t token) {
  // The identifier is constant within a scan, because NAT devices match replies by it. The sequence
  // number depends on the target, because some firewalls drop a repeated sequence number.
  const std::uint32_t identifier_and_sequence = (token & 0xffff'0000) | (target & 0xffff);
  std::string message = std::string("\x08\x00\x00\x00"sv) + big_endian(identifier_and_sequence) +
                        big_endian(token) + big_endian(target);
  const std::uint16_t checksum = internet_checksum(message);
  message[2] = static_cast<char>(checksum >> 8);
  message[3] = static_cast<char>(checksum);
  return message;
}

bool is_echo_reply(std::string_view message, Ipv4 sender, std::uint32_t token) {
  return message.size() >= echo_header_bytes && message.starts_with("\x00\x00"sv) &&
         message.substr(echo_header_bytes) == big_endian(token) + big_endian(sender) &&
         internet_checksum(message) == 0;
}

std::string_view ip_payload(std::string_view packet) {
  if (packet.empty() || byte_at(packet, 0) >> 4 != 4) return {};
  const std::size_t header_bytes = (byte_at(packet, 0) & 0xfU) * std::size_t{4};
  if (header_bytes < ip_header_bytes_min || header_bytes > packet.size()) return {};
  return packet.substr(header_bytes);
}

std::uint16_t internet_checksum(std::string_view bytes) {
  std::uint64_t sum = 0;
  for (std::size_t at = 0; at < bytes.size(); ++at)
    sum += std::uint64_t{byte_at(bytes, at)} << (at % 2 == 0 ? 8 : 0);
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >> 16);
  return static_cast<std::uint16_t>(~sum);
}

}  // namespace scan
