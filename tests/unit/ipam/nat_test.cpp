#include "ipam/model/addresses/nat.hpp"

#include <doctest/doctest.h>

namespace {

std::string reread_nat(std::string_view text) {
  const auto entries = ipam::parse_nat(text);
  if (!entries) return "invalid";
  std::string result;
  for (const ipam::NatEntry& entry : *entries) result += ipam::to_string(entry) + "|";
  return result;
}

}  // namespace

TEST_CASE("NAT entries are read in any letter case and with any separator") {
  CHECK(reread_nat(" TCP/203.0.113.1:443:8443,203.0.113.2; udp/[2001:DB8::1]:5000-5010 ") ==
        "tcp/203.0.113.1:443:8443|203.0.113.2|udp/[2001:db8::1]:5000-5010|");
}

TEST_CASE("one invalid NAT entry makes its whole value invalid") {
  for (const std::string entry : {"firewall", "203.0.113.1:0", "203.0.113.1:65536",
                                  "203.0.113.1:90-80", "203.0.113.1:", "sctp/203.0.113.1:80",
                                  "tcp/203.0.113.1", "203.0.113.1:80-90:65530", "203.0.113.0/28"})
    CHECK_MESSAGE(reread_nat("203.0.113.9 " + entry) == "invalid", entry);
}
