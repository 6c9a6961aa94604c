// Builds ARP requests and ICMP echo requests, and parses the replies. This code does no I/O.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace scan {

using Ipv4 = std::uint32_t;  // An IPv4 address in host byte order.
using Mac = std::array<std::uint8_t, 6>;

// Builds an ARP request (RFC 826) without the Ethernet header, which the kernel adds.
std::string arp_request(const Mac& sender_mac, Ipv4 sender, Ipv4 target);

struct ArpReply {
  Ipv4 sender = 0;
  Mac mac = {};
};
// Parses an ARP reply. Returns nullopt for any other packet, and if the sender's MAC address is not
// valid for an interface.
std::optional<ArpReply> parse_arp_reply(std::string_view packet);

// Builds an ICMP echo request (RFC 792). The payload holds the target address and a token that
// identifies the scan. The ICMP identifier field cannot identify the scan, because a datagram
// socket overwrites that field.
std::string echo_request(Ipv4 target, std::uint32_t token);
// Returns whether the ICMP message is the reply to echo_request(sender, token).
bool is_echo_reply(std::string_view message, Ipv4 sender, std::uint32_t token);

// Removes the IPv4 header that a raw socket delivers. The result is empty for an invalid header.
std::string_view ip_payload(std::string_view packet);

// Computes the checksum of RFC 1071. The result is 0 for a message that contains its correct
// checksum.
std::uint16_t internet_checksum(std::string_view bytes);

}  // namespace scan
