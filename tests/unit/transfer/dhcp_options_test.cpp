// Tests how the values of the keys dhcp.option.CODE and DUIDs are read.
#include "transfer/export/dhcp_options.hpp"

#include <doctest/doctest.h>

#include "ipam/model/addresses/duid.hpp"

namespace {

// Returns Kea's data, with 0x before bytes, or "!" for a refusal.
std::string served_option(std::uint16_t code, std::string_view text) {
  const transfer::dhcp::OptionSubnet subnet{*ipam::parse_prefix("10.8.0.0/24"),
                                            ipam::parse_address("10.8.0.1")};
  const auto value = transfer::dhcp::parse_option(ipam::Family::ipv4, code, text, &subnet);
  return value ? (value->is_csv ? "" : "0x") + value->data : "!";
}

}  // namespace

TEST_CASE("each notation of an option gives what its writer meant") {
  CHECK(served_option(119, "a.test  b.test,c.test") == "a.test, b.test, c.test");
  CHECK(served_option(66, R"(a,b\c)") == R"(a\,b\\c)");
  CHECK(served_option(150, "10.0.0.5, 10.0.0.6") == "0x0A0000050A000006");
  CHECK(served_option(121, "10.9.128.0/17 gateway 0.0.0.0/0 - 10.8.0.2") ==
        "0x110A09800A080001000A080002");
  CHECK(served_option(43, "0x01ff") == "0x01FF");
  CHECK(served_option(43, "f104.0a00.0007") == "0xF1040A000007");
  CHECK(served_option(43, "f1:04:0a:00:00:07") == "0xF1040A000007");
  CHECK(served_option(43, "10.10.10.10") == "10.10.10.10");
  CHECK(served_option(249, "10.0.0.0/8 via 10.8.0.2") == "0x080A0A080002");
  CHECK(served_option(224, "'a b'") == "0x612062");
  CHECK(served_option(26, "70000") == "70000");
}

TEST_CASE("a value that Kea would misread is refused") {
  for (const char* const text : {"10", "::1", "0x1", "0xzz", "0x", "''", "10.0.0.5\n10.0.0.6"})
    CHECK_MESSAGE(served_option(150, text) == "!", text);
  for (const char* const text : {"10.9.0.0/16", "10.9.0.0/16 10.7.0.1", "::/0 gateway", "-"})
    CHECK_MESSAGE(served_option(249, text) == "!", text);
}

TEST_CASE("a key cannot set an option that has its own key or belongs to the protocol") {
  using transfer::dhcp::parse_option_code;
  for (const char* const code : {"1", "3", "6", "12", "15", "42", "50", "59", "61", "81", "82", "0",
                                 "255", "066", "+66", ""})
    CHECK_FALSE_MESSAGE(parse_option_code(ipam::Family::ipv4, code).has_value(), code);
  for (const char* const code : {"1", "14", "18", "20", "23", "24", "25", "26", "31", "39"})
    CHECK_FALSE_MESSAGE(parse_option_code(ipam::Family::ipv6, code).has_value(), code);
  CHECK(parse_option_code(ipam::Family::ipv6, "59") == 59);
}

TEST_CASE("a DUID is read in the notations of Kea, dhclient and Windows") {
  for (const char* const text : {"00:03:00:01:0A:BC", "0:3:0:1:a:bc", "00-03-00-01-0A-BC",
                                 "0x000300010abc", " 0003.0001.0abc "})
    CHECK_MESSAGE(ipam::parse_duid(text) == "00:03:00:01:0a:bc", text);
  for (const std::string& text : {std::string("00:03"), std::string("000300010"),
                                  std::string("00:03:zz"), std::string(258, '1')})
    CHECK_FALSE_MESSAGE(ipam::parse_duid(text).has_value(), text);
}
