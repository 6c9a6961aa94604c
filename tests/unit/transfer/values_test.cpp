#include <doctest/doctest.h>

#include <string>

#include "transfer/rows/values.hpp"

namespace {

using namespace transfer;

std::string network_text(std::string_view text, std::string_view mask = {}) {
  const auto prefix = read_network(text, mask);
  return prefix ? ipam::to_string(*prefix) : prefix.error();
}
std::string range_text(std::string_view first, std::string_view last = {}) {
  const auto found = read_range(first, last);
  return found ? ipam::to_string(found->first) + "-" + ipam::to_string(found->last)
               : found.error();
}

TEST_CASE("a network in any notation") {
  for (const std::string_view text :
       {"10.40.1.0/24", " 10.40.1.0 / 24 ", "10.40.1.0/255.255.255.0", "10.40.1.0 255.255.255.0",
        "10.40.1.0 0.0.0.255", "10.40.1.0/0.0.0.255", "10.40.1.0-10.40.1.255",
        "10.40.1.0 – 10.40.1.255", "10.40.1.0-255", "10.40.001.000/24", "１０.40.1.0/24"}) {
    CAPTURE(text);
    CHECK(network_text(text) == "10.40.1.0/24");
  }
  for (const std::string_view mask : {"24", "/24", "24.0", "255.255.255.0", "0.0.0.255"})
    CHECK(network_text("10.40.1.0", mask) == "10.40.1.0/24");
  CHECK(network_text("10.40.1.0/24", "255.255.255.0") == "10.40.1.0/24");
  CHECK(network_text("2001:DB8:0::/48") == "2001:db8::/48");
  CHECK(network_text("2001:db8::", "48") == "2001:db8::/48");
  CHECK(network_text("10.0.0.1 255.255.255.255") == "10.0.0.1/32");
}

TEST_CASE("what can be read in two ways names both") {
  CHECK(network_text("0.0.0.0 0.0.0.0") == "\"0.0.0.0 0.0.0.0\" means 0.0.0.0/0 if the mask is a "
                                           "netmask, but 0.0.0.0/32 if it is a wildcard mask: "
                                           "write the prefix length instead");
  CHECK(network_text("10.040.1.0/24").find("10.40.1.0, or 10.32.1.0 if leading zeros mean "
                                           "octal") != std::string::npos);
  CHECK(network_text("10.40.1.0/24", "25") ==
        "\"10.40.1.0/24\" has two masks, /24 and \"25\": leave one of them out");
}

TEST_CASE("what is no network") {
  CHECK(network_text("10.40.1.5/24").find("the network 10.40.1.0/24") != std::string::npos);
  CHECK(network_text("10.40.1.5 255.255.255.0").find("the network 10.40.1.0/24") !=
        std::string::npos);
  CHECK(network_text("10.40.1.0/244").find("244") != std::string::npos);
  CHECK(network_text("10.40.1.0/255.0.255.0").find("neither a prefix length") != std::string::npos);
  CHECK(network_text("10.40.1.0-10.40.1.9").find("no mask covers exactly") != std::string::npos);
  CHECK(network_text("Office").find("Office") != std::string::npos);
}

TEST_CASE("a range in any notation") {
  for (const std::string_view text :
       {"10.40.1.10-10.40.1.20", "10.40.1.10-20", "10.40.1.10 – 10.40.1.20", "10.40.1.10 - 1.20",
        "10.40.1.10 to 10.40.1.20", "10.40.1.10..20"})
    CHECK(range_text(text) == "10.40.1.10-10.40.1.20");
  CHECK(range_text("10.40.1.10", "20") == "10.40.1.10-10.40.1.20");
  CHECK(range_text("10.40.1.10/24", "10.40.1.20/24") == "10.40.1.10-10.40.1.20");
  CHECK(range_text("2001:db8::1-2001:db8::9") == "2001:db8::1-2001:db8::9");
  CHECK(range_text("10.40.1.10") == "10.40.1.10-10.40.1.10");
  CHECK(range_text("10.40.1.20-10") == "10.40.1.20 to 10.40.1.10 is not a valid address range");
}

TEST_CASE("MAC addresses, host names and cells that say nothing") {
  for (const std::string_view text : {"00:1c:c4:78:ec:46", "00-1C-C4-78-EC-46", "001c.c478.ec46",
                                      "001CC478EC46"})
    CHECK(read_mac(text) == "00:1c:c4:78:ec:46");
  CHECK_FALSE(read_mac("00:1c:c4:78:ec"));
  CHECK(read_hostname("web01.example.com.") == "web01.example.com");
  CHECK_FALSE(read_hostname("*.apps.example.com"));
  CHECK_FALSE(read_hostname("Printer 2nd floor"));
  for (const std::string_view text : {"", "-", "N/A", "NA", "none", "–"}) CHECK(says_nothing(text));
  CHECK_FALSE(says_nothing("0"));
  for (const std::string_view text : {"[N/A].", "   none   ", "ｎｏｎｅ"})
    CHECK(says_nothing(text));
}

TEST_CASE("a name with marks or line ends is one for people") {
  for (const std::string_view name : {"•web", "web\n", "web server"})
    CHECK_FALSE(read_hostname(name));
}

}  // namespace
