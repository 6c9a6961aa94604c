// Tests that files in different encodings are decoded to the same text.
#include <doctest/doctest.h>

#include <string>

#include "read.hpp"

namespace {

using namespace transfer;

std::string utf16(std::string_view ascii, bool is_little, bool has_mark) {
  std::string bytes = has_mark ? (is_little ? "\xff\xfe" : "\xfe\xff") : "";
  for (const char c : ascii)
    bytes += is_little ? std::string{c, '\0'} : std::string{'\0', c};
  return bytes;
}

std::string replaced(std::string text, std::string_view from, std::string_view to) {
  for (std::size_t at = 0; (at = text.find(from, at)) != std::string::npos; at += to.size())
    text.replace(at, from.size(), to);
  return text;
}

TEST_CASE("a byte order mark, UTF-16 and any line ends give the rows of the plain file") {
  const std::string csv = "cidr,description\n10.0.0.0/8,\"a\nb\"\n";
  const std::string prefixes = "10.0.0.0/8\n# x\n2001:db8::/32\n";
  const std::string json = "{\"cidr\":\"10.0.0.0/8\"}\n{\"cidr\":\"11.0.0.0/8\"}\n";
  for (const auto& [format, text] : {std::pair(Format::csv, csv),
                                     std::pair(Format::prefixes, prefixes),
                                     std::pair(Format::json, json),
                                     std::pair(Format::netbox,
                                               std::string("[{\"prefix\":\"10.0.0.0/8\"}]\n"))}) {
    CAPTURE(text);
    const Read plain = read(format, text);
    REQUIRE(plain.errors.empty());
    REQUIRE_FALSE(plain.rows.empty());
    for (const std::string& same :
         {"\xef\xbb\xbf" + text, replaced(text, "\n", "\r\n"), replaced(text, "\n", "\r"),
          utf16(text, true, true), utf16(text, false, true), utf16(text, true, false),
          utf16(text, false, false), "```\n" + text + "```\n"})
      for (const std::size_t piece : {1u, 2u, 3u, 1u << 20}) {
        Read got = read(format, same, piece);
        if (same.starts_with("```"))
          for (Row& row : got.rows) row.position -= format == Format::netbox ? 0 : 1;
        CHECK(got == plain);
      }
  }
}

TEST_CASE("a code page is read where only one text of words comes of it") {
  const Read german = read(Format::csv, "cidr,description\n10.0.0.0/8,B\xfcro K\xf6ln\n");
  CHECK(german.only<NetworkRow>().description == "Büro Köln");
  CHECK(errors_of(Format::csv, "cidr,description\n10.0.0.0/8,Gen\xe8ve\n") ==
        "2: this is not UTF-8, but \"Genève\" by windows-1252 or \"Genčve\" by windows-1250: save "
        "the file as UTF-8 (in Excel: CSV UTF-8), or specify its encoding "
        "(--encoding in the CLI, encoding in the API)\n");
  // The first sample is Polish. The second is Korean, which no supported code page decodes to
  // words.
  CHECK(read(Format::csv,
             "cidr,description\n10.0.0.0/8,\xa3\xf3"
             "d\x9f\n")
            .only<NetworkRow>()
            .description == "Łódź");
  CHECK(errors_of(Format::csv, "cidr,description\n10.0.0.0/8,\xb6\xdd\xb2\xd7\xb2\xbc \xb9\xe9\n")
            .starts_with("2: this is not UTF-8, and its encoding cannot be detected"));
  const Encoding western{"cp1252"};
  Reader reader(Format::csv, 10, &western);
  reader.feed("cidr,description\n10.0.0.0/8,Gen\xe8ve\n");
  reader.finish();
  REQUIRE(reader.findings().rows().size() == 1);
  CHECK(std::get<NetworkRow>(reader.findings().rows()[0].object).description == "Genève");
}

TEST_CASE("an encoding error does not quote a configuration, which can contain passwords") {
  const std::string errors =
      errors_of(Format::automatic, "/ppp secret\nadd name=a password=\\\n    Gen\xe8ve\n");
  CHECK(errors.starts_with("3: this is not UTF-8: save"));
  CHECK(errors.find("Gen") == std::string::npos);
}

TEST_CASE("a file of two encodings, or one that is cut off, is refused by its line") {
  const std::string japanese = "\x83W\x83M\x83Q\x83J";
  CHECK(errors_of(Format::csv, "cidr,description\n10.0.0.0/8," + japanese + "\n")
            .starts_with("2: this is not UTF-8"));
  CHECK(errors_of(Format::csv, "cidr,description\n10.0.0.0/8,Büro\n11.0.0.0/8,B\xfcro\n")
            .starts_with("3: this is not UTF-8"));
  CHECK(errors_of(Format::csv, "cidr,description\n10.0.0.0/8,B\xfcro\n11.0.0.0/8,Büro\n")
            .starts_with("3: this line is UTF-8, but line 2 is not"));
  CHECK(errors_of(Format::prefixes, utf16("10.0.0.0/8", true, true) + "x")
            .starts_with("1: the file ends in the middle of a UTF-16 character"));
}

TEST_CASE("colours of a terminal, NULs at the end and no-break spaces are no part of a text") {
  const Read read_text =
      read(Format::csv, std::string("cidr,description\n10.0.0.0/8,\x1b[32mB\xc2\xa0"
                                    "1\x1b[0m\0\n",
                                    43));
  CHECK(read_text.only<NetworkRow>().description == "B 1");
}

}  // namespace
