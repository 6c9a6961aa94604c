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
// These have the type, the code, the checksum and the reserved field of an ICMPv6 message, and the
// type and length of an option with a MAC address.
constexpr std::string_view solicitation_header = "\x87\x00\x00\x00\x00\x00\x00\x00"sv;
constexpr std::string_view source_mac_option = "\x01\x01"sv;
constexpr std::string_view target_mac_option = "\x02\x01"sv;
constexpr std::size_t advertisement_bytes = 24;  // The options follow.
constexpr std::size_t option_unit_bytes = 8;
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

std::optional<NeighborReply> neighbor_reply(std::string_view ip, std::string_view mac) {
  NeighborReply reply{address_from(ip)};
  for (std::size_t at = 0; at < reply.mac.size(); ++at) reply.mac.at(at) = byte_at(mac, at);
  const bool is_multicast = (reply.mac[0] & 1) != 0;
  if (is_multicast || reply.mac == Mac{}) return std::nullopt;
  return reply;
}

}  // namespace

std::string bytes_of(const Address& address) {
  std::string bytes;
  for (int shift = ipam::bits_of(address.family) - 8; shift >= 0; shift -= 8)
    bytes += static_cast<char>(address.value >> shift);
  return bytes;
}

Address address_from(std::string_view bytes) {
  Address address{bytes.size() == 4 ? ipam::Family::ipv4 : ipam::Family::ipv6, 0};
  for (const char byte : bytes)
    address.value = address.value << 8 | static_cast<std::uint8_t>(byte);
  return address;
}

std::string arp_request(const Mac& sender_mac, const Address& sender, const Address& target) {
  return std::string(arp_request_header) + std::string(sender_mac.begin(), sender_mac.end()) +
         bytes_of(sender) + std::string(sender_mac.size(), '\0') + bytes_of(target);
}

std::optional<NeighborReply> parse_arp_reply(std::string_view packet) {
  if (packet.size() < arp_bytes) return std::nullopt;
  if (!packet.starts_with(arp_reply_header) && !packet.starts_with(ieee802_reply_header))
    return std::nullopt;
  return neighbor_reply(packet.substr(14, 4), packet.substr(arp_reply_header.size()));
}

std::string neighbor_solicitation(const Mac& sender_mac, const Address& target) {
  return std::string(solicitation_header) + bytes_of(target) + std::string(source_mac_option) +
         std::string(sender_mac.begin(), sender_mac.end());
}

Address solicited_node_group(const Address& target) {  // RFC 4291 §2.7.1
  const ipam::U128 groups = ipam::U128{0xff02} << 112 | 0x1'ff00'0000U;
  return {ipam::Family::ipv6, groups | (target.value & 0xff'ffffU)};
}

std::optional<NeighborReply> parse_neighbor_advertisement(std::string_view message) {
  if (!message.starts_with("\x88\x00"sv)) return std::nullopt;
  for (std::size_t at = advertisement_bytes; at + option_unit_bytes <= message.size();
       at += byte_at(message, at + 1) * option_unit_bytes) {
    if (byte_at(message, at + 1) == 0) break;
    if (message.substr(at).starts_with(target_mac_option))
      return neighbor_reply(message.substr(8, 16), message.substr(at + target_mac_option.size()));
  }
  return std::nullopt;
}

std::string echo_request(const Address& target, std::uint32_t token) {
  // The identifier is constant within a scan, because NAT devices match replies by it. The sequence
  // number depends on the target, because some firewalls drop a repeated sequence number.
  const std::uint32_t identifier_and_sequence =
      (token & 0xffff'0000) | static_cast<std::uint16_t>(target.value);
  std::string message = std::string(is_ipv6(target) ? "\x80\x00\x00\x00"sv : "\x08\x00\x00\x00"sv) +
                        big_endian(identifier_and_sequence) + big_endian(token) + bytes_of(target);
  if (is_ipv6(target)) return message;
  const std::uint16_t checksum = internet_checksum(message);
  message[2] = static_cast<char>(checksum >> 8);
  message[3] = static_cast<char>(checksum);
  return message;
}

bool is_echo_reply(std::string_view message, const Address& target, std::uint32_t token) {
  if (message.size() < echo_header_bytes ||
      message.substr(echo_header_bytes) != big_endian(token) + bytes_of(target))
    return false;
  if (is_ipv6(target)) return message.starts_with("\x81\x00"sv);
  return message.starts_with("\x00\x00"sv) && internet_checksum(message) == 0;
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
