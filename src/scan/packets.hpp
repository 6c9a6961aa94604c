// Builds ARP requests, neighbor solicitations and echo requests, and parses the replies. The kernel
// computes and verifies the checksums of ICMPv6. This code does no I/O.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "ipam/model/address.hpp"

namespace scan {

using ipam::Address;
using Mac = std::array<std::uint8_t, 6>;

inline constexpr Address all_nodes{ipam::Family::ipv6, ipam::U128{0xff02} << 112 | 1};

inline bool is_ipv6(const Address& address) { return address.family == ipam::Family::ipv6; }

// These convert between an address and its 4 or 16 bytes in network byte order.
std::string bytes_of(const Address& address);
Address address_from(std::string_view bytes);
// Reads an in_addr or an in6_addr.
Address address_in(const auto& field) {
  return address_from({reinterpret_cast<const char*>(&field), sizeof field});
}

// Builds an ARP request (RFC 826) without the Ethernet header, which the kernel adds.
std::string arp_request(const Mac& sender_mac, const Address& sender, const Address& target);

struct NeighborReply {
  Address sender = {};
  Mac mac = {};
};
// Parses an ARP reply. Returns nullopt for any other packet, and if the sender's MAC address is not
// valid for an interface.
std::optional<NeighborReply> parse_arp_reply(std::string_view packet);

// Builds a neighbor solicitation (RFC 4861 §4.3), which is sent to solicited_node_group(target).
std::string neighbor_solicitation(const Mac& sender_mac, const Address& target);
Address solicited_node_group(const Address& target);
// Parses a neighbor advertisement (RFC 4861 §4.4). Returns nullopt for any other message, and if it
// has no valid MAC address.
std::optional<NeighborReply> parse_neighbor_advertisement(std::string_view message);

// Builds an echo request (RFC 792 or RFC 4443). The payload holds the target address and a token
// that identifies the scan. The ICMP identifier field cannot identify the scan, because a datagram
// socket overwrites that field.
std::string echo_request(const Address& target, std::uint32_t token);
// Returns whether the ICMP message is the reply to echo_request(target, token).
bool is_echo_reply(std::string_view message, const Address& target, std::uint32_t token);

// Removes the IPv4 header that a raw socket delivers. The result is empty for an invalid header.
std::string_view ip_payload(std::string_view packet);

// Computes the checksum of RFC 1071. The result is 0 for a message that contains its correct
// checksum.
std::uint16_t internet_checksum(std::string_view bytes);

}  // namespace scan
