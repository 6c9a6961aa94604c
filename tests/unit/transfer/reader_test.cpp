#include <doctest/doctest.h>
#include <fmt/format.h>

#include <string>

#include "read.hpp"
#include "tests/unit/rounds.hpp"
#include "transfer/documents/document_reader.hpp"
#include "transfer/rows/plan.hpp"
#include "transfer/rows/tag_lists.hpp"

namespace {

using namespace transfer;

ipam::Prefix prefix(std::string_view text) { return *ipam::parse_prefix(text); }
ipam::Address address(std::string_view text) { return *ipam::parse_address(text); }

NetworkRow network(std::string_view cidr) {
  NetworkRow row;
  row.prefix = prefix(cidr);
  return row;
}

TEST_CASE("a list of networks: comments, empty lines, descriptions, none at the end") {
  const Read result =
      read(Format::prefixes,
           "# routes\n10.0.0.0/8\n\n  192.168.0.0/16 # here\n; x\n2001:db8::/32 - Six");
  CHECK(result.errors.empty());
  NetworkRow six = network("2001:db8::/32");
  six.description = "Six";
  CHECK(result.rows == std::vector<Row>{{2, network("10.0.0.0/8")},
                                        {4, network("192.168.0.0/16")},
                                        {6, six}});
}

TEST_CASE("all errors are told at once, each with its line") {
  CHECK(errors_of(Format::prefixes, "10.0.0.0/8\n10.0.0.5/16\nten\n") ==
        "2: invalid CIDR 10.0.0.5/16: host bits are set; this is the address 10.0.0.5 in the "
        "network 10.0.0.0/16\n"
        "3: invalid CIDR: 'ten' has no prefix length; expected an address and a length such as "
        "10.0.0.0/24\n");
  CHECK(errors_of(Format::csv, "cidr,gateway\n10.0.0.0/33,x\n10.0.0.0/8,\n10.0.0.0/8,y\n") ==
        "2: cidr: \"33\" is neither a prefix length from 0 to 32 nor a mask\n"
        "2: gateway: \"x\" is not an IP address\n"
        "4: gateway: \"y\" is not an IP address\n");
  CHECK(
      errors_of(Format::prefixes, std::string(100'000, '1')).starts_with("1: the line is longer"));
}

TEST_CASE("json: one object a line, or an array of them; both give the same rows") {
  const std::string first = R"({"type":"network","cidr":"10.0.0.0/8","tags":["a","b"],"id":"net-1",
"metadata":{"site":"X"},"vrf":null})";
  const std::string second = R"({"ip":"10.0.0.5/24","hostname":"web"})";
  const Read array = read(Format::json, " [" + first + "," + second + ",]\n");
  REQUIRE(array.errors.empty());
  REQUIRE(array.rows.size() == 2);
  for (const std::string& text : {first + "\n\n" + second + "\n", first + second,
                                  "// exported\n" + first + ",\n# x\n" + second + ",\n"}) {
    const Read lines = read(Format::json, text);
    REQUIRE(lines.errors.empty());
    REQUIRE(lines.rows.size() == 2);
    for (int i = 0; i < 2; ++i) CHECK(lines.rows[i].object == array.rows[i].object);
  }
  const NetworkRow& row = std::get<NetworkRow>(array.rows[0].object);
  CHECK(row.tags == std::vector<std::string>{"a", "b"});
  CHECK(row.metadata == ipam::Metadata{{"site", "X"}});
  CHECK(std::get<AllocationRow>(array.rows[1].object).network == prefix("10.0.0.0/24"));
}

TEST_CASE("json: objects are taken as they come, however many there are") {
  Reader reader(Format::json);
  const std::string line = "{\"cidr\":\"11.0.0.0/8\"}\n" + std::string(1 << 20, ' ') + "\n";
  std::size_t rows = 0;
  for (std::size_t bytes = 0; bytes <= unit::rounds(document_bytes_max); bytes += line.size()) {
    reader.feed(line);
    rows += reader.take_rows().size();
  }
  reader.finish();
  CHECK(reader.findings().errors().empty());
  CHECK(rows + reader.take_rows().size() == unit::rounds(document_bytes_max) / line.size() + 1);
}

TEST_CASE("what a json must not be") {
  CHECK(errors_of(Format::json, R"({"ip":"10.0.0.1","status":"released"})") ==
        "1: status: an allocation with the status \"released\" has ended and cannot be imported: "
        "remove this row\n");
  CHECK(
      errors_of(Format::json, "{\"cidr\":\"10.0.0.0/8\"}\n{\n").starts_with("2: invalid JSON at"));
  CHECK(errors_of(Format::json, R"({"tags":)" + std::string(40, '[') + std::string(40, ']') + '}')
            .contains("nested at most 32 levels deep"));
  CHECK(errors_of(Format::json, "[1]") == "1: the row is not a JSON object\n");
  CHECK(
      errors_of(Format::json, "[{\"cidr\":\"10.0.0.0/8\"}").starts_with("0: the file ends inside"));
  CHECK(errors_of(Format::json, "{\"x\":" + std::string(100, '['))
            .starts_with("1: the JSON exceeds a limit"));
  CHECK(errors_of(Format::json, "{\"type\":\"host\"}") ==
        "1: an allocation needs an address in the column ip\n");
  CHECK(
      errors_of(Format::json, "{\"colour\":\"red\"}").starts_with("1: the row needs a network"));
}

TEST_CASE("a hosts file and dnsmasq's hosts") {
  const Read hosts = read(Format::hosts,
                          "127.0.0.1\tlocalhost\n10.0.0.5\tweb.example.com web www # rack 7\n");
  const AllocationRow& web = hosts.only<AllocationRow>();
  CHECK(web.hostname == "web.example.com");
  CHECK(web.description == "rack 7");
  CHECK(web.metadata == ipam::Metadata{{"aliases", "web www"}});
  CHECK(hosts.ignored == std::vector<Ignored>{{"address of the local machine", 1}});
  const Read dnsmasq = read(Format::dnsmasq,
                            "domain-needed\ndhcp-range=10.0.0.100,10.0.0.199,12h\n"
                            "dhcp-host=00:1C:C4:78:EC:46,set:lab,printer,10.0.0.9,infinite\n");
  REQUIRE(dnsmasq.rows.size() == 2);
  CHECK(std::get<ReservationRow>(dnsmasq.rows[0].object).last == address("10.0.0.199"));
  const AllocationRow& printer = std::get<AllocationRow>(dnsmasq.rows[1].object);
  CHECK(printer.hostname == "printer");
  CHECK(printer.metadata == ipam::Metadata{{"dnsmasq", "set:lab,infinite"},
                                             {"mac", "00:1c:c4:78:ec:46"}});
  CHECK(dnsmasq.ignored == std::vector<Ignored>{{"domain-needed", 1}});
}

TEST_CASE("dhcpd's and Kea's subnets, ranges and hosts are the same rows") {
  const std::string dhcpd =
      "option domain-name \"example.com\";\n# x\n"
      "subnet 10.0.0.0 netmask 255.255.255.0 {\n  range 10.0.0.100 10.0.0.199;\n"
      "  option routers 10.0.0.1;\n}\n"
      "host printer {\n  hardware ethernet 00:1C:C4:78:EC:46;\n  fixed-address 10.0.0.9;\n}\n";
  const std::string kea = R"({"Dhcp4":{"subnet4":[{"subnet":"10.0.0.0/24",
      "option-data":[{"name":"routers","data":"10.0.0.1"}],
      "pools":[{"pool":"10.0.0.100 - 10.0.0.199"}]}],
      "reservations":[{"hw-address":"00:1c:c4:78:ec:46","ip-address":"10.0.0.9",
                       "hostname":"printer"}]}})";
  CHECK(recognise(dhcpd) == Format::dhcpd);
  CHECK(recognise(kea) == Format::kea);
  for (const auto& [format, text] :
       {std::pair(Format::dhcpd, dhcpd), std::pair(Format::kea, kea)}) {
    Read result = read(format, text);
    REQUIRE(result.errors.empty());
    arrange(result.rows);
    REQUIRE(result.rows.size() == 3);
    CHECK(std::get<NetworkRow>(result.rows[0].object).gateway == address("10.0.0.1"));
    CHECK(std::get<ReservationRow>(result.rows[1].object).last == address("10.0.0.199"));
    const AllocationRow& printer = std::get<AllocationRow>(result.rows[2].object);
    CHECK(printer.hostname == "printer");
    CHECK(printer.metadata == ipam::Metadata{{"mac", "00:1c:c4:78:ec:46"}});
  }
  CHECK(errors_of(Format::dhcpd, "host a {\n fixed-address 10.0.0.1;\n")
            .starts_with("1: a block that begins here is not closed"));
}

TEST_CASE("the format is told by the beginning of a file") {
  const auto recognised = [](std::string_view text) {
    return std::string(to_string(recognise(text)));
  };
  CHECK(recognised("# x\n10.0.0.0/8\n") == "prefixes");
  CHECK(recognised("10.0.0.0 255.0.0.0\n") == "prefixes");
  CHECK(recognised("Plan\n\nSubnet;Description\n10.0.0.0/8;x\n") == "csv");
  CHECK(recognised("10.0.0.0/8,Office\n") == "prefixes");
  CHECK(recognised("{\"type\":\"network\",\"cidr\":\"10.0.0.0/8\"}\n") == "json");
  CHECK(recognised(R"({"count":1,"results":[{"prefix":"10.0.0.0/8"}]})") == "netbox");
  CHECK(recognised(R"([{"model":"ipam.prefix","pk":1,"fields":{}}])") == "netbox");
  CHECK(recognised("127.0.0.1 localhost\n") == "hosts");
  CHECK(recognised("10.0.0.5\tweb # x\n") == "hosts");
  CHECK(recognised("dhcp-host=00:1c:c4:78:ec:46,10.0.0.9\n") == "dnsmasq");
}

TEST_CASE("of tags beyond what an object may have, one is enough to be refused") {
  std::string many, array = "[";
  for (int i = 0; i < 300'000; ++i) {
    many += fmt::format("t{};", i);
    array += fmt::format("{}\"t{}\"", i == 0 ? "" : ",", i);
  }
  for (const std::string& text : {many, array + "]"}) {
    const std::vector<std::string> tags = split_tags(text);
    REQUIRE(tags.size() == ipam::tags_max + 1);
    CHECK(tags.front() == "t0");
    CHECK(tags.back() == "t64");
  }
  CHECK(split_tags("a;b,a;;c") == std::vector<std::string>{"a", "b", "c"});
}

TEST_CASE("a reader stops at its limit of rows, whatever the format") {
  for (const auto& [format, text] :
       {std::pair(Format::prefixes, "1::/16\n2::/16\n3::/16\n"),
        std::pair(Format::csv, "cidr\n1::/16\n2::/16\n3::/16\n"),
        std::pair(Format::phpipam, "Subnet\n1::/16\n2::/16\n3::/16\n"),
        std::pair(Format::json, R"([{"cidr":"1::/16"},{"cidr":"2::/16"},{"cidr":"3::/16"}])"),
        std::pair(Format::netbox,
                  R"([{"prefix":"1::/16"},{"prefix":"2::/16"},{"prefix":"3::/16"}])")}) {
    CAPTURE(text);
    Reader reader(format, 2);
    reader.feed(text);
    reader.finish();
    REQUIRE(reader.findings().errors().size() == 1);
    CHECK(reader.findings().errors()[0].text == "the file has more than 2 rows: split the file");
    CHECK(reader.findings().rows().size() == 2);
    CHECK(read(format, text).errors.empty());
  }
}

TEST_CASE("the size of the pieces changes nothing") {
  const std::string csv = "cidr,description\r\n10.0.0.0/8,\"a\r\n\"\"b\"\"\"\r\n\n11.0.0.0/8,c";
  const std::string lines = "10.0.0.0/8\r\n#\n11.0.0.0/8\nx";
  const std::string json = "\n {\"cidr\":\"10.0.0.0/8\"}\r\n\n{\"cidr\":\"11.0.0.0/8\"}\nx";
  std::string long_csv = "cidr,description\n";
  for (int i = 0; i < 4000; ++i)
    long_csv += fmt::format("10.{}.{}.0/24,\"Büro {}\"\n", i / 256, i % 256, i);
  for (const std::size_t piece : {1u, 2u, 3u, 7u}) {
    CHECK(read(Format::csv, csv, piece) == read(Format::csv, csv));
    CHECK(read(Format::csv, long_csv, piece) == read(Format::csv, long_csv));
    CHECK(read(Format::prefixes, lines, piece) == read(Format::prefixes, lines));
    CHECK(read(Format::json, json, piece) == read(Format::json, json));
  }
}

}  // namespace
