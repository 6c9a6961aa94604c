#include "scan/packets.hpp"

#include <doctest/doctest.h>

#include "addresses.hpp"

using namespace scan;

namespace {

std::string from_hex(const std::string& hex) {
  std::string bytes;
  for (std::size_t at = 0; at < hex.size(); at += 2)
    bytes += static_cast<char>(std::stoi(hex.substr(at, 2), nullptr, 16));
  return bytes;
}

std::string arp_packet(const std::string& header, const std::string& mac) {
  return from_hex(header + mac + "0a000082" + "0200000000010a000001");
}

}  // namespace

TEST_CASE("an ARP request has the layout of RFC 826") {
  CHECK(arp_request({2, 0, 0, 0, 0, 0xfe}, lan(1), ip_of("192.168.1.130")) ==
        from_hex("0001080006040001" "0200000000fe0a000001" "000000000000c0a80182"));
}

TEST_CASE("only a complete ARP reply from a unicast MAC address is accepted") {
  const std::string packet = arp_packet("0001080006040002", "0200000000fe");
  const auto reply = parse_arp_reply(packet + std::string(18, '\0')).value_or(NeighborReply{});
  CHECK(reply.sender == lan(130));
  CHECK(reply.mac == Mac{2, 0, 0, 0, 0, 0xfe});
  CHECK(parse_arp_reply(arp_packet("0006080006040002", "0200000000fe")));
  for (std::size_t size = 0; size < packet.size(); ++size)
    CHECK_FALSE(parse_arp_reply(packet.substr(0, size)));
  for (const char* header : {"0001080006040001", "000186dd06040002", "0001080008040002"})
    CHECK_FALSE(parse_arp_reply(arp_packet(header, "0200000000fe")));
  for (const char* mac : {"000000000000", "ffffffffffff", "01005e000001"})
    CHECK_FALSE(parse_arp_reply(arp_packet("0001080006040002", mac)));
}

TEST_CASE("the checksum matches the example of RFC 1071") {
  CHECK(internet_checksum(from_hex("0001f203f4f5f6f7")) == 0x220d);
  CHECK(internet_checksum(from_hex("01")) == 0xfeff);
}

TEST_CASE("an echo reply counts only if it comes from the probed address in this scan") {
  const std::string request = echo_request(lan(2), 7);
  CHECK(request == from_hex("0800edf400000002000000070a000002"));
  const std::string reply = from_hex("0000f5f400000002000000070a000002");
  CHECK(is_echo_reply(reply, lan(2), 7));
  CHECK_FALSE(is_echo_reply(reply, lan(3), 7));
  CHECK_FALSE(is_echo_reply(reply, lan(2), 8));
  CHECK_FALSE(is_echo_reply(request, lan(2), 7));
  CHECK_FALSE(is_echo_reply(from_hex("0000f5f500000002000000070a000002"), lan(2), 7));
  for (std::size_t size = 0; size < reply.size(); ++size)
    CHECK_FALSE(is_echo_reply(reply.substr(0, size), lan(2), 7));
}

TEST_CASE("an IPv4 header is removed together with its options") {
  const auto payload = [](const char* first_byte, std::size_t more) {
    return std::string(ip_payload(from_hex(first_byte) + std::string(more, '\0') + "icmp"));
  };
  CHECK(payload("45", 19) == "icmp");
  CHECK(payload("46", 23) == "icmp");
  for (const char* invalid : {"44", "4f", "65"}) CHECK(payload(invalid, 19).empty());
  CHECK(ip_payload("").empty());
}

TEST_CASE("neighbor discovery has the layout of RFC 4861") {
  const Address target = ip_of("2001:db8::1234:5678");
  const std::string hex = "20010db8000000000000000012345678";
  CHECK(solicited_node_group(target) == ip_of("ff02::1:ff34:5678"));
  CHECK(neighbor_solicitation({2, 0, 0, 0, 0, 1}, target) ==
        from_hex("8700000000000000" + hex + "0101020000000001"));
  const std::string head = "8800000060000000" + hex;
  const std::string message = from_hex(head + "0e01000000000000" "0201020000000009");
  const auto reply = parse_neighbor_advertisement(message).value_or(NeighborReply{});
  CHECK(reply.sender == target);
  CHECK(reply.mac == Mac{2, 0, 0, 0, 0, 9});
  for (std::size_t size = 0; size < message.size(); ++size)
    CHECK_FALSE(parse_neighbor_advertisement(message.substr(0, size)));
  for (const char* option : {"0200020000000009", "0201333300000001", "0eff000000000000"})
    CHECK_FALSE(parse_neighbor_advertisement(from_hex(head + option)));
  CHECK(is_echo_reply(from_hex("810000000000000000000007" + hex), target, 7));
  CHECK_FALSE(is_echo_reply(echo_request(target, 7), target, 7));
}
