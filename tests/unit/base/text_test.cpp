// Tests the parsing, trimming and splitting of strings.
#include "base/text.hpp"

#include <doctest/doctest.h>

#include <cstdint>
#include <limits>
#include <string_view>
#include <vector>

#include "base/character_set.hpp"

namespace {

using Parts = std::vector<std::string_view>;

TEST_CASE("a character set has exactly the bytes that it was given") {
  constexpr auto set = base::CharacterSet().with_range(0xf0, 0xff).with("abc").without("b\xf1");
  for (int c = 0; c < 256; ++c)
    CHECK(set.contains(static_cast<char>(c)) == (c == 'a' || c == 'c' || c == 0xf0 || c > 0xf1));
  CHECK(set.span("acacaba") == 5);
  CHECK(set.contains_all(""));
  CHECK(set.contains_all("ca\xff"));
  CHECK_FALSE(set.contains_all("cab"));
}

TEST_CASE("parse_integer accepts only a complete number") {
  CHECK(base::parse_integer<unsigned>("0") == 0U);
  CHECK(base::parse_integer<unsigned>("0042") == 42U);
  CHECK(base::parse_integer<unsigned>("fF", 16) == 255U);
  CHECK(base::parse_integer<int>("-7") == -7);
  CHECK(base::parse_integer<int>(std::string_view("123").substr(0, 2)) == 12);
  for (const std::string_view text : {"", " 1", "1 ", "+1", "-", "--1", "1x", "1.0", "1e3", "a"}) {
    CAPTURE(text);
    CHECK_FALSE(base::parse_integer<int>(text));
  }
  CHECK_FALSE(base::parse_integer<int>(std::string_view()));
  CHECK_FALSE(base::parse_integer<int>(std::string_view("1\0", 2)));
  CHECK_FALSE(base::parse_integer<int>("0x10", 16));
}

TEST_CASE("parse_integer refuses a number that does not fit the type") {
  CHECK(base::parse_integer<std::uint16_t>("65535") == 65535);
  CHECK_FALSE(base::parse_integer<std::uint16_t>("65536"));
  CHECK(base::parse_integer<std::uint64_t>("18446744073709551615") ==
        std::numeric_limits<std::uint64_t>::max());
  CHECK_FALSE(base::parse_integer<std::uint64_t>("18446744073709551616"));
  CHECK_FALSE(base::parse_integer<unsigned>("-1"));
  CHECK_FALSE(base::parse_integer<unsigned>("-0"));
}

TEST_CASE("trim removes the given characters from both ends only") {
  CHECK(base::trim(" \ta b\t ") == "a b");
  CHECK(base::trim(" a\r\n") == "a\r\n");
  CHECK(base::trim(" a\r\n", base::white_space) == "a");
  CHECK(base::trim("\ta ", " ") == "\ta");
  CHECK(base::trim(" \t ").empty());
  CHECK(base::trim("").empty());
  CHECK(base::trim(std::string_view("\0", 1)).size() == 1);
}

TEST_CASE("take_until consumes one part and its separator") {
  std::string_view text = "a,,bc";
  CHECK(base::take_until(text, ',') == "a");
  CHECK(base::take_until(text, ',').empty());
  CHECK(text == "bc");
  CHECK(base::take_until(text, ',') == "bc");
  CHECK(text.empty());
  CHECK(base::take_until(text, ',').empty());
}

TEST_CASE("split keeps empty parts and spaces") {
  CHECK(base::split("a, b;c", ",;") == Parts{"a", " b", "c"});
  CHECK(base::split(",a,,", ",") == Parts{"", "a", "", ""});
  CHECK(base::split("", ",") == Parts{""});
}

TEST_CASE("split_list trims its items and drops the empty ones") {
  CHECK(base::split_list(" a b ,, \t,c,") == Parts{"a b", "c"});
  CHECK(base::split_list("a: b,c", ": ") == Parts{"a", "b,c"});
  CHECK(base::split_list("").empty());
}

TEST_CASE("equal_ignoring_case folds only ASCII letters") {
  CHECK(base::equal_ignoring_case("Content-Type", "content-TYPE"));
  CHECK_FALSE(base::equal_ignoring_case("host", "hosts"));
  CHECK_FALSE(base::equal_ignoring_case("[", "{"));
  CHECK_FALSE(base::equal_ignoring_case("É", "é"));
}

}  // namespace
