// Tests format detection, binary input, sources, encodings and the limits that stop a reader.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include <array>
#include <string>

#include "read.hpp"
#include "transfer/text/limits.hpp"

namespace {

using namespace transfer;

// A fake reader that returns its whole input as the name of a VRF, in the sheet "Plan".
class EchoReader final : public FormatReader {
 public:
  void feed(std::string_view text, Findings& /*findings*/) override { text_ += text; }
  void finish(Findings& findings) override {
    findings.set_source("Plan");
    findings.add(2, VrfRow{text_, {}});
    findings.warn(3, "check this");
  }

 private:
  std::string text_;
};

std::unique_ptr<FormatReader> make_echo(std::string_view /*head*/) {
  return std::make_unique<EchoReader>();
}

template <char first, Match match>
Match match_first(std::string_view head) {
  return head.starts_with(first) ? match : Match::none;
}

const auto echo_formats = std::to_array<FormatEntry>({
    {Format::csv, "csv", match_first<'a', Match::likely>, make_echo},
    {Format::hosts, "hosts", match_first<'a', Match::likely>, make_echo},
    {Format::json, "json", match_first<'a', Match::possible>, make_echo},
    {Format::kea, "kea", match_first<'b', Match::possible>, make_echo},
    {Format::zone, "zone", match_first<'b', Match::certain>, make_echo},
    {Format::xlsx, "xlsx", match_first<'P', Match::certain>, make_echo, true},
    {Format::xls, "xls", match_first<'\xd0', Match::certain>, make_echo, true},
});

std::unique_ptr<Reader> echoed(Format format, std::string_view bytes, bool is_upload = false) {
  auto reader = std::make_unique<Reader>(format, 10, nullptr, false, echo_formats);
  reader->options().is_upload = is_upload;
  reader->feed(bytes);
  reader->finish();
  return reader;
}

// Decodes a CSV file with the encoding `name`. Returns the description of its only row, or the
// first error.
std::string description_in(const std::string& name, const std::string& bytes) {
  const Encoding encoding = find_encoding(name).value_or(Encoding{"unknown"});
  Reader reader(Format::csv, 10, &encoding);
  // Pad the input, so that the first piece ends in the middle of the description's first character.
  const std::string start = "cidr,description\n10.0.0.0/8,";
  reader.feed(start.substr(0, start.find('\n')) +
              std::string(FormatReader::head_bytes - start.size(), '\n') + "10.0.0.0/8," + bytes);
  reader.finish();
  if (!reader.findings().errors().empty()) return reader.findings().errors().front().text;
  return std::get<NetworkRow>(reader.findings().rows().at(0).object).description;
}

TEST_CASE("the best score wins, and a tie names the candidates") {
  CHECK(echoed(Format::automatic, "b\n")->format() == Format::zone);
  CHECK(echoed(Format::automatic, "a\n")->findings().errors().at(0).text.starts_with(
      "the format of the file could be csv or hosts: specify"));
  CHECK(echoed(Format::hosts, "a\n")->findings().errors().empty());
  CHECK(errors_of(Format::automatic, "Dear colleagues,\nthe plan is attached.\n")
            .starts_with("0: the format of the file was not recognized"));
}

TEST_CASE("comments and metadata do not decide the format") {
  CHECK(recognise("10.40.1.5  web1  # vlan=10\n10.40.1.6  web2\n") == Format::hosts);
  CHECK(recognise("10.0.0.0/24 Office vlan=10\n") == Format::prefixes);
  CHECK(recognise("10.0.0.0/24,Network\n10.0.1.0/24,Lab\n") == Format::prefixes);
  CHECK(recognise("10.0.0.5/16\n") == Format::prefixes);
  CHECK(recognise(R"({"cidr":"10.0.0.0/8","metadata":{"prefix":"x"}})") == Format::json);
  CHECK(recognise(R"([{"type":"network","prefix":"10.0.0.0/8"}])") == Format::netbox);
  CHECK(recognise("[database]\nhost=db\n") == Format::automatic);
}

TEST_CASE("a binary format gets the unchanged bytes, and its rows have their source") {
  const std::string bytes = "PK\x03\x04\r\n\xff" + std::string(100'000, '\0');
  for (const Format format : {Format::automatic, Format::xlsx, Format::json}) {
    const auto reader = echoed(format, bytes);
    CHECK(reader->format() == Format::xlsx);
    CHECK(reader->findings().rows() == std::vector<Row>{{2, VrfRow{bytes, {}}, {}, "Plan"}});
    CHECK(reader->findings().warnings() == std::vector<ReadError>{{3, "check this", "Plan"}});
  }
  CHECK(echoed(Format::automatic, "\xd0\xcf\x11\xe0")->findings().errors().empty());
  CHECK(echoed(Format::automatic, "\xd0\xcf\x11\xe0", true)->findings().errors().at(0).text
            .starts_with("the server does not read .xls workbooks"));
}

TEST_CASE("files that cannot be imported are named") {
  std::string encrypted = "\xd0\xcf\x11\xe0";
  for (const char c : std::string_view("EncryptedPackage")) encrypted += {c, '\0'};
  const std::vector<std::pair<std::string, std::string>> files = {
      {"%PDF-1.7\n", "this is a PDF"},
      {"\x1f\x8b\x08 and more", "this file is compressed with gzip"},
      {encrypted, "this workbook is encrypted"},
      {"PK\x03\x04word/document.xml", "this is a Word document"},
      {"\x7f\x01\x02\x03\x04", "this is a binary file"},
      {"<!DOCTYPE html>\n<html><pre>\ncidr\n10.0.0.0/8\n</pre></html>\n", "this is an HTML page"},
      {"<?xml version=\"1.0\"?>\n<stock><pc at=\"10.0.0.5\"/></stock>\n", "this is an XML"}};
  for (const auto& file : files)
    CHECK(errors_of(Format::automatic, file.first).substr(3, file.second.size()) == file.second);
}

TEST_CASE("a file of which nothing was understood is an error, but an empty plan is not") {
  CHECK(errors_of(Format::dnsmasq, "colour=red\n") != "");
  CHECK(errors_of(Format::netbox, R"({"results":[{"serial":"7"}]})")
            .starts_with("0: the file was read as netbox, but nothing in it can be imported"));
  for (const char* text : {"", "\n", "# none yet\n", "[]\n", "type,cidr\n", "::1 localhost\n"})
    CHECK(errors_of(Format::automatic, text) == "");
}

TEST_CASE("invisible characters do not invalidate a value, and free text keeps them") {
  for (const std::string mark : {"\u200b", "\u200e", "\u202c", "\u2060", "\u00ad", "\u2009"}) {
    CAPTURE(mark);
    const Read table = read(Format::automatic,
                            fmt::format("{0}ip,hostname,description\n{0}10.0.0.5{0},web{0},a{0}b\n",
                                        mark));
    CHECK(ipam::to_string(table.only<AllocationRow>().first) == "10.0.0.5");
    CHECK(table.only<AllocationRow>().hostname == "web");
    CHECK(table.only<AllocationRow>().description == "a" + mark + "b");
    const Read hosts = read(Format::automatic, fmt::format("{0}10.0.0.5\u00a0web{0}\n", mark));
    CHECK(hosts.only<AllocationRow>().hostname == "web");
  }
  CHECK(read(Format::prefixes, "10.0.0.0/8 می\u200cشود\n").only<NetworkRow>().description ==
        "می\u200cشود");
  CHECK(read(Format::json, "{\"ip\":\"::2\"}\n\ufeff{\"ip\":\"::3\"}\n").rows.size() == 2);
}

TEST_CASE("an encoding can have any name that iconv knows") {
  CHECK(description_in("GBK", "\xb4\xf2\xd3\xa1\xbb\xfa") == "打印机");
  CHECK(description_in("shift_jis", "\x8c\x6f\x97\x9d\\~") == "経理\\~");
  CHECK(description_in("windows-1255", "\xf9\xf8\xfa \xf7\xe1\xf6\xe9\xed") == "שרת קבצים");
  CHECK(description_in("koi8-r", "\xd3\xc5\xd4\xd8") == "сеть");
  CHECK(description_in("utf-8", "B\xfcro").starts_with("this line is not utf-8 text"));
  CHECK(description_in("gbk", "\xb4").starts_with("this line is not gbk text"));
  for (const char* name : {"", "-", "utf-9", "gbk//IGNORE"}) CHECK_FALSE(find_encoding(name));
}

TEST_CASE("the limit on a record applies to JSON") {
  const auto row = [](const std::string& text) {
    return R"({"cidr":"10.0.0.0/8","comments":")" + text + "\"}\n";
  };
  std::string strings = "[";
  while (strings.size() < 4 * record_bytes_max) strings += "\"10.0.0.0/8\",";
  for (const std::string& text : {row(std::string(record_bytes_max, 'x')), strings}) {
    Reader reader(Format::json);
    reader.feed(text + std::string(record_bytes_max * 2, ' '));
    REQUIRE(reader.findings().is_over());
    CHECK(reader.findings().errors().at(0).text.starts_with("the row is longer than 64 KiB"));
  }
  // The largest object that can be exported must also be importable, even if every character is
  // escaped.
  CHECK(errors_of(Format::json, row(std::string(record_bytes_max, '\\'))) == "");
}

TEST_CASE("reading stops when the list of errors is full") {
  Reader reader(Format::prefixes);
  for (int i = 0; i < 100'000; ++i) reader.feed("wrong\n");
  CHECK(reader.findings().is_over());
  CHECK(reader.findings().error_count() == Findings::errors_max);
}

}  // namespace
