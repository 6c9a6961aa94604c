// Tests UTF-8 and case folding.
#include "base/unicode.hpp"

#include <doctest/doctest.h>

#include <string>
#include <string_view>

namespace {

TEST_CASE("is_utf8 checks every position of a long ASCII string") {
  for (std::size_t at = 0; at <= 20; ++at) {
    CAPTURE(at);
    CHECK(base::is_utf8(std::string(20, 'a').insert(at, "\xc3\xbc")));
    CHECK_FALSE(base::is_utf8(std::string(20, 'a').insert(at, "\x80")));
  }
}

TEST_CASE("code points at the limits of each UTF-8 length are written and read back") {
  std::size_t index = 0;
  for (const char32_t c :
       {U'\0', U'\x7f', U'\x80', U'\x7ff', U'\x800', U'\xffff', U'\x10000', U'\x10ffff'}) {
    std::string text;
    base::append_utf8(text, c);
    CHECK(text.size() == index++ / 2 + 1);
    CHECK(base::is_utf8(text));
    std::string_view rest = text;
    CHECK((base::take_code_point(rest) == c));
    CHECK(rest.empty());
  }
}

TEST_CASE("an invalid UTF-8 sequence is consumed one byte at a time") {
  for (const std::string_view text : {"\x80", "\xc0\xaf", "\xe0\x9f\xbf", "\xed\xa0\x80",
                                      "\xf0\x8f\xbf\xbf", "\xf4\x90\x80\x80", "\xe2\x82"}) {
    CHECK_FALSE(base::is_utf8(text));
    std::string_view rest = text;
    CHECK((base::take_code_point(rest) == U'\ufffd'));
    CHECK(rest.size() == text.size() - 1);
  }
}

TEST_CASE("fold_case ignores the letter case of every script") {
  CHECK(base::fold_case("Évry-1") == "évry-1");
  CHECK(base::fold_case("МОСКВА") == "москва");
  CHECK(base::fold_case("ΟΔΟΣ") == base::fold_case("οδος"));
  CHECK(base::fold_case("Łódź Āā") == "łódź āā");
  CHECK(base::fold_case("Straße ẞ") == "strasse ss");
  CHECK(base::fold_case("İı") == "ii");
  CHECK(base::fold_case("\U00010400") == "\U00010428");
  CHECK(base::fold_case("東京 ×") == "東京 ×");
}

TEST_CASE("fold_case removes invisible characters and replaces invalid bytes") {
  CHECK(base::fold_case("\ufeffx\u200by\u00adz") == "xyz");
  CHECK(base::fold_case("x\u00a0y") == "x y");
  CHECK(base::fold_case("x\xff") == "x\ufffd");
}

}  // namespace
