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
          utf16(text, true, true), utf16(text, false, true), "```\n" + text + "```\n"})
      for (const std::size_t piece : {1u, 2u, 3u, 1u << 20}) {
        Read got = read(format, same, piece);
        if (same.starts_with("```"))
          for (Row& row : got.rows) row.position -= format == Format::netbox ? 0 : 1;
        CHECK(got == plain);
      }
  }
}

TEST_CASE("a file that is not UTF-8 gets one error, which names its line and quotes nothing") {
  const std::string remedies =
      "save the file as UTF-8 (in Excel: CSV UTF-8), or specify its encoding (--encoding in the "
      "CLI, encoding in the API), such as windows-1252 for Western European languages, cp850 for "
      "the output of a Windows console, windows-1251 for Cyrillic, gbk for Chinese, or utf-16le\n";
  const std::string error = ": this line is not UTF-8 text: " + remedies;
  const std::string start = "cidr,description\n10.0.0.0/8,";
  for (const char* const rest : {"B\xfcro\n", "Gen\xe8ve", "\x83W\x83M\n11.0.0.0/8,B\xfcro\n",
                                 "B\xfcro\n11.0.0.0/8,Büro\n", "\xed\xa0\x80\n"})
    CHECK(errors_of(Format::automatic, start + rest) == "2" + error);
  CHECK(errors_of(Format::csv, start + "Büro\n11.0.0.0/8,B\xfcro\n") ==
        "3: this line is not UTF-8 text, but line 2 is: if the file mixes encodings, correct this "
        "line. Otherwise, " + remedies);
  for (const bool is_little : {true, false})
    CHECK(errors_of(Format::automatic, utf16(start + "a\n", is_little, false)) == "1" + error);
}

TEST_CASE("only a NUL byte in the first line with text suggests UTF-16") {
  const std::string start = "cidr,description\n10.0.0.0/8,";
  CHECK(read(Format::csv, start + 'a' + '\0' + '\n').only<NetworkRow>().description == "a");
  CHECK(errors_of(Format::csv, utf16("\n" + start, true, false))
            .starts_with("2: this line is not UTF-8 text"));
}

// Returns the first error, or else the description of the first network.
std::string decoded_or_error(const std::string& bytes, const char* encoding_name = nullptr) {
  const auto encoding = encoding_name != nullptr ? find_encoding(encoding_name) : std::nullopt;
  Reader reader(Format::automatic, 10, encoding ? &*encoding : nullptr);
  for (const char& byte : bytes) reader.feed({&byte, 1});
  reader.finish();
  if (!reader.findings().errors().empty()) return reader.findings().errors()[0].text;
  return std::get<NetworkRow>(reader.findings().rows().at(0).object).description;
}

TEST_CASE("the advice about encodings omits the one that has failed") {
  for (const char* const name : {"windows-1252", "cp1252", "latin1"}) {
    const std::string error = decoded_or_error("cidr,description\n10.0.0.0/8,B\x81ro\n", name);
    CHECK(error.find("such as cp850 for") != std::string::npos);
  }
}

TEST_CASE("an XML declaration names the encoding of a file that is not UTF-8") {
  const auto file = [](const std::string& encoding, const std::string& text) {
    return "<?xml version='1.0' encoding='" + encoding +
           "'?>\n<pfsense><interfaces><lan><descr>" + text +
           "</descr><ipaddr>10.0.0.1</ipaddr><subnet>24</subnet></lan></interfaces></pfsense>\n";
  };
  CHECK(decoded_or_error(file("ISO-8859-1", "B\xfcro")) == "Büro");
  CHECK(decoded_or_error(file("GB2312", "\xb0\xec\xb9\xab")) == "办公");
  CHECK(decoded_or_error(file("ISO-8859-1", "Büro")) == "Büro");
  CHECK(decoded_or_error(file("ISO-8859-1", "B\x81ro"), "cp850") == "Büro");
  CHECK(decoded_or_error(file("ISO-8859-1", "B\x81ro"))
            .starts_with("this line is not windows-1252"));
  for (const char* const useless : {"UTF-8", "utf-16", "unknown", ""})
    CHECK(decoded_or_error(file(useless, "B\xfcro")).starts_with("this line is not UTF-8"));
}

TEST_CASE("the escapes of RouterOS are read in the named encoding") {
  const auto file = [](const std::string& comment) {
    return "/ip address\nadd address=10.0.0.1/24 interface=lan comment=\"" + comment + "\"\n";
  };
  CHECK(decoded_or_error(file("Recep\\E7\\E3o"), "windows-1252") == "Recepção");
  CHECK(decoded_or_error(file("Recep\\E7\\E3o")) == "Recep\\E7\\E3o");
  CHECK(decoded_or_error(file("B\\C3\\BCro"), "windows-1252") == "Büro");
  CHECK(decoded_or_error(utf16(file("B\\FCro"), true, false), "utf-16le") == "B\\FCro");
}

TEST_CASE("a byte order mark wins over the named encoding") {
  const std::string start = "cidr,description\n10.0.0.0/8,";
  const std::pair<Encoding, std::string> files[] = {
      {{"cp1252"}, start + "Gen\xe8ve\n"},
      {{"cp1252"}, "\xef\xbb\xbf" + start + "Genève\n"},
      {{"cp1251"}, utf16(start + "Gen\xe8ve\n", false, true)},
      {{"utf-16le"}, utf16(start + "Gen\xe8ve\n", true, false)}};
  for (const auto& [encoding, bytes] : files) {
    Reader reader(Format::csv, 10, &encoding);
    reader.feed(bytes);
    reader.finish();
    REQUIRE(reader.findings().rows().size() == 1);
    CHECK(std::get<NetworkRow>(reader.findings().rows()[0].object).description == "Genève");
  }
  CHECK(errors_of(Format::prefixes, utf16("10.0.0.0/8", true, true) + "x")
            .starts_with("1: this line is not valid utf-16le, which the file's byte order mark"));
}

TEST_CASE("a named encoding is refused if the file is UTF-8 but not ASCII") {
  const auto first_error = [](const char* name, std::string_view bytes, std::size_t piece) {
    const Encoding encoding = find_encoding(name).value();
    Reader reader(Format::csv, 10, &encoding);
    for (; !bytes.empty(); bytes.remove_prefix(std::min(piece, bytes.size())))
      reader.feed(bytes.substr(0, piece));
    reader.finish();
    const auto& errors = reader.findings().errors();
    return errors.empty() ? "" : std::to_string(errors[0].position) + ": " + errors[0].text;
  };
  const std::string start = "cidr,description\r\n10.0.0.0/8,";
  const std::string gap(FormatReader::head_bytes, '\n');
  for (const std::size_t piece : {1u, 1u << 20}) {
    // "Á" has a byte that windows-1252 lacks.
    for (const char* name : {"windows-1252", "koi8-r", "gbk"})
      for (const std::string& rest : {std::string("Zürich"), "Ávila" + gap, "сеть" + gap})
        CHECK(first_error(name, start + rest, piece).starts_with("2: the file is valid UTF-8"));
    CHECK(first_error("windows-1252", start + "a" + gap + "11.0.0.0/8,ü", piece)
              .starts_with(std::to_string(gap.size() + 2) + ": the file is valid UTF-8"));
    CHECK(first_error("windows-1252", start + "Ávila" + gap + "\xfc", piece)
              .starts_with("2: this line is not windows-1252 text: "));
    for (const std::string& rest :
         {std::string("plain"), std::string("caf\xe9"), "Ã©" + gap + "11.0.0.0/8,B\xfcro"})
      CHECK(first_error("windows-1252", start + rest, piece) == "");
    CHECK(first_error("UTF8", start + "Zürich", piece) == "");
  }
}

TEST_CASE("colours of a terminal, NULs at the end and no-break spaces are no part of a text") {
  const Read read_text =
      read(Format::csv, std::string("\ufeffcidr,description\n10.0.0.0/8,\x1b[32mB\xc2\xa0"
                                    "1\x1b[0m\0\n",
                                    46));
  CHECK(read_text.only<NetworkRow>().description == "B 1");
}

}  // namespace
