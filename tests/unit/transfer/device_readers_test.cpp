#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "device_samples.hpp"
#include "transfer/export/zone.hpp"
#include "transfer/formats.hpp"

namespace device_tests {
namespace {

using namespace device_samples;
using transfer::Format;
using transfer::Match;

const transfer::FormatEntry& device_entry_of(Format format) {
  const auto table = transfer::formats();
  return *std::ranges::find(table, format, &transfer::FormatEntry::format);
}

// Writes a row as one line, with the fields that are set.
template <class Row>
std::string line_of(const Row& row) {
  std::string line;
  const auto add = [&line](std::string_view name, const std::string& value) {
    if (!value.empty()) line += fmt::format(" {}={}", name, value);
  };
  if constexpr (requires { row.prefix; }) {
    line = to_string(row.prefix);
    if (row.gateway) add("gateway", to_string(*row.gateway));
    add("status", row.status);
  } else if constexpr (requires { row.reason; }) {
    line = to_string(row.first) + "-" + to_string(row.last);
  } else if constexpr (requires { row.hostname; }) {
    line = to_string(row.first);
    add("hostname", row.hostname);
    add("name", row.name);
    if (row.expires_at) add("until", ipam::to_rfc3339(*row.expires_at));
  }
  if constexpr (requires { row.vrf; }) {
    add("vrf", row.vrf);
    if constexpr (requires { row.description; }) add("text", row.description);
    for (const std::string key : {"vlan", "mac", "more_macs", "aliases", "scope_state"})
      if (row.metadata.contains(key)) add(key, row.metadata.at(key));
  }
  return line + "\n";
}

struct Result {
  std::string rows = "\n", errors = {}, warnings = {};
  // All text that is shown to the user or stored in the address plan.
  std::string everything = {};
};

Result read_device(Format format, std::string_view text, transfer::ReadOptions options = {}) {
  transfer::Findings findings(1'000'000);
  findings.options() = std::move(options);
  const auto reader = device_entry_of(format).make(text);
  reader->feed(text, findings);
  reader->finish(findings);
  findings.warn_about_skipped();
  Result result;
  for (const transfer::Row& row : findings.rows())
    std::visit(
        [&result](const auto& object) {
          result.rows += line_of(object);
          if constexpr (requires { object.name; }) result.everything += object.name;
          if constexpr (requires { object.reason; }) result.everything += object.reason;
          if constexpr (requires { object.metadata; })
            for (const auto& entry : object.metadata)
              result.everything += entry.first + entry.second;
        },
        row.object);
  for (const auto& error : findings.errors())
    result.errors += fmt::format("{}: {}\n", error.position, error.text);
  for (const auto& warning : findings.warnings()) result.warnings += warning.text + "\n";
  for (const auto& ignored : findings.ignored()) result.everything += ignored.kind;
  result.everything += result.rows + result.errors + result.warnings;
  return result;
}

std::string rows_of(Format format, std::string_view text, transfer::ReadOptions options = {}) {
  const Result result = read_device(format, text, std::move(options));
  return result.errors + result.rows;
}

bool mentions(const std::string& text, std::string_view part) {
  return text.contains(part);
}

const std::vector<std::pair<Format, std::string_view>> all_samples = {
    {Format::windows_dhcp, windows_export}, {Format::windows_dhcp, netsh_dump},
    {Format::zone, forward_zone},           {Format::aws, aws_lists},
    {Format::azure, azure_lists},           {Format::gcp, gcp_list},
    {Format::pfsense, pfsense_config},      {Format::pfsense, opnsense_config},
    {Format::mikrotik, mikrotik_export},    {Format::openwrt, openwrt_config},
    {Format::openwrt, uci_show},            {Format::neighbors, ip_neigh}};

TEST_CASE("each device file matches its own format and no other device format") {
  for (const auto& own : all_samples)
    for (const auto& other : all_samples) {
      CAPTURE(own.second);
      CHECK(device_entry_of(other.first).match(own.second) ==
            (own.first == other.first ? Match::certain : Match::none));
    }
}

TEST_CASE("tables, hosts files and DHCP configurations match no device format") {
  for (const std::string_view text :
       {"ip,hostname\n10.0.0.1,a\n", "10.0.0.1 dev\n10.0.0.2 a b\n", "10.0.0.0/24 A\n",
        "option domain-name \"a\";\nsubnet 10.0.0.0 netmask 255.0.0.0 {\n}\n",
        "dhcp-range=10.0.0.5,10.0.0.9\n",
        R"({"cidr":"10.0.0.0/8","metadata":{"VpcId":"a","CidrBlock":"b","addressPrefix":"c"}})"})
    for (const auto& sample : all_samples)
      CHECK(device_entry_of(sample.first).match(text) == Match::none);
}

TEST_CASE("a Windows DHCP export has pools without exclusions, routers and current leases") {
  CHECK(rows_of(Format::windows_dhcp, windows_export,
                {.now = ipam::parse_rfc3339("2030-01-01T00:00:00Z")}) == R"(
10.0.1.0/24 gateway=10.0.1.1 text=Office
10.0.2.0/24 gateway=10.0.2.254 text=Lab scope_state=inactive
2001:db8::/64 text=Six
10.0.1.20-10.0.1.49
10.0.1.51-10.0.1.200
2001:db8::1-2001:db8::ffff:ffff:ffff:ffff
10.0.1.2 text=Router
10.0.1.20 hostname=prn mac=00:00:5e:00:53:01
10.0.1.21 hostname=new until=2031-01-01T00:00:00Z
)");
}

TEST_CASE("in a netsh dump, the router of a scope wins over those of the server and of a class") {
  CHECK(rows_of(Format::windows_dhcp, netsh_dump) == R"(
10.0.1.0/24 gateway=10.0.1.1 text=Main office scope_state=inactive
2001:db8::/64 text=Six
10.0.1.10-10.0.1.99
2001:db8::1-2001:db8::ffff:ffff:ffff:ffff
10.0.1.3 text=Router
10.0.1.20 hostname=prn mac=00:00:5e:00:53:01
10.0.1.254 text=Router
2001:db8::5 hostname=six text=Lab
10.0.0.9-10.0.0.9
)");
}

TEST_CASE("a zone gives one allocation for each address") {
  CHECK(rows_of(Format::zone, forward_zone) == R"(
10.0.0.5 hostname=web.example.com aliases=*.apps.example.com app.example.org
10.0.0.6 name=*.dev.example.com
10.0.0.7 hostname=lab.example.com
10.0.0.10 hostname=pc-01.example.com
10.0.0.12 hostname=pc-03.example.com
10.0.0.70 hostname=prn.example.com
2001:db8::5 hostname=web.example.com
)");
}

TEST_CASE("exported zones can be imported") {
  for (const auto& [zone, address] : {std::pair("example.com", "10.0.0.70"),
                                      std::pair("0.10.in-addr.arpa", "10.0.0.70"),
                                      std::pair("64-26.0.0.10.in-addr.arpa", "10.0.0.70"),
                                      std::pair("8.b.d.0.1.0.0.2.ip6.arpa", "2001:db8::7")}) {
    const transfer::dns::Host host{ipam::parse_address(address).value_or(ipam::Address()),
                                   "web.example.com"};
    transfer::ZoneOptions options;
    options.name = zone;
    transfer::ZoneWriter writer(options);
    std::string text;
    writer.begin(text);
    writer.survey(host);
    REQUIRE(writer.decide(1));
    writer.write(text, host, host.name);
    writer.end(text);
    CHECK(rows_of(Format::zone, text) == fmt::format("\n{} hostname=web.example.com\n", address));
  }
}

TEST_CASE("the name of a zone without $ORIGIN is never guessed") {
  const Result forward = read_device(Format::zone, "@ SOA ns.a.test. b 1 2 3 4 5\nw A 10.0.0.5\n");
  CHECK(forward.rows == "\n10.0.0.5 hostname=w\n");
  CHECK(mentions(forward.warnings, "$ORIGIN"));
  CHECK(mentions(read_device(Format::zone, "5 IN PTR w.a.test.\n").errors, "$ORIGIN"));
  CHECK(rows_of(Format::zone, "; <<>> DiG <<>> axfr\na.test.\t60\tIN\tSOA\tn. h. 1 2 3 4 5\n"
                              "w A 10.0.0.5\n") == "\n10.0.0.5 hostname=w.a.test\n");
  CHECK(rows_of(Format::zone, ";  Database file a.test.dns for a.test zone.\n"
                              "w [AGE:36] 1200 A 10.0.0.5\n") == "\n10.0.0.5 hostname=w.a.test\n");
}

TEST_CASE("a zone without $ORIGIN is refused if a host's relative name has a dot") {
  for (const std::string record :
       {"ipmi.node1 A 10.0.0.5\n", "ipmi.node1 TXT x\n AAAA fd00::5\n",
        "$GENERATE 5-6 ipmi.node$ A 10.0.0.$\n", "5.0.0.10.in-addr.arpa. PTR ipmi.node1\n"}) {
    CAPTURE(record);
    CHECK(mentions(read_device(Format::zone, record).errors, "relative name with a dot"));
    for (const std::string start : {"$ORIGIN a.test.\n", "a.test. SOA n h 1 2 3 4 5\n"})
      CHECK(read_device(Format::zone, start + record).errors.empty());
  }
  CHECK(rows_of(Format::zone, "_sip._tcp SRV 0 0 5060 w\nw.a.test. A 10.0.0.5\n") ==
        "\n10.0.0.5 hostname=w.a.test\n");
}

TEST_CASE("a zone includes files only through the caller") {
  const std::string_view zone = "$ORIGIN a.test.\n$INCLUDE \"more\" lab\nw A 10.0.0.5\n";
  CHECK(mentions(read_device(Format::zone, zone).warnings, "\"more\" are not imported"));
  std::string included = "x A 10.0.0.6\n";
  transfer::ReadOptions options;
  options.read_include = [&included](std::string_view) {
    return std::expected<std::string, std::string>(included);
  };
  CHECK(rows_of(Format::zone, zone, options) ==
        "\n10.0.0.5 hostname=w.a.test\n10.0.0.6 hostname=x.lab.a.test\n");
  included = "$INCLUDE more\n";
  CHECK(mentions(read_device(Format::zone, zone, options).errors, "includes itself"));
}

TEST_CASE("each invalid record of a zone is reported with its line") {
  const std::string errors =
      read_device(Format::zone, "a A 10.0.0.256\nb 10.0.0.1\nc A\n@ SOA a b (\n").errors;
  for (const std::string_view error :
       {"1: the A record", "2: the line", "3: an A", "4: a parenthesis"})
    CHECK(mentions(errors, error));
}

TEST_CASE("cloud subnets have the addresses that their provider reserves") {
  CHECK(rows_of(Format::aws, aws_lists) == R"(
10.0.0.0/16 status=container text=vpc-0a
10.0.1.0/24 gateway=10.0.1.1 text=web
10.0.1.1-10.0.1.3
2001:db8::/64 text=web
2001:db8::1-2001:db8::3
2001:db8::ffff:ffff:ffff:ffff-2001:db8::ffff:ffff:ffff:ffff
)");
  CHECK(rows_of(Format::azure, azure_lists) == R"(
10.0.0.0/24 gateway=10.0.0.1 text=all
10.0.0.1-10.0.0.3
10.1.0.0/24 gateway=10.1.0.1 text=app
10.1.0.1-10.1.0.3
)");
  CHECK(rows_of(Format::gcp, gcp_list) == R"(
10.0.1.0/24 gateway=10.0.1.1 text=web
10.0.1.254-10.0.1.254
10.4.0.0/14 text=pods
fd20::/64 text=web
fd20::1-fd20::ffff:ffff
fd20::ffff:ffff:0:0-fd20::ffff:ffff:ffff:ffff
)");
}

TEST_CASE("VPCs that overlap get a VRF each") {
  const Result result = read_device(Format::aws, R"({"NextToken": "x", "Vpcs": [
      {"VpcId": "a", "CidrBlock": "10.0.0.0/16"}, {"VpcId": "b", "CidrBlock": "10.0.4.0/22"},
      {"VpcId": "c", "CidrBlock": "10.1.0.0/16"}]})");
  CHECK(result.rows == R"(
10.0.0.0/16 status=container vrf=a text=a
10.0.4.0/22 status=container vrf=b text=b
10.1.0.0/16 status=container text=c
)");
  CHECK(mentions(result.warnings, "into the VRF \"b\""));
  CHECK(mentions(result.warnings, "further page"));
}

TEST_CASE("a pfSense configuration has interfaces, virtual addresses, pools and hosts") {
  CHECK(rows_of(Format::pfsense, pfsense_config) == R"(
10.0.1.0/24 gateway=10.0.1.1 text=R&D vlan=10
192.0.2.0/29 gateway=192.0.2.1 text=wan
2001:db8::/64 gateway=2001:db8::1 text=R&D vlan=10
10.0.1.100-10.0.1.150
10.0.1.200-10.0.1.210
2001:db8::1000-2001:db8::2000
10.0.1.1 text=Virtual IP
10.0.1.2 text=Router
10.0.1.20 hostname=prn text=Printer mac=00:00:5e:00:53:01
192.0.2.2 text=Router
)");
}

TEST_CASE("the Kea and dnsmasq sections of OPNsense are merged") {
  const Result result = read_device(Format::pfsense, opnsense_config);
  CHECK(result.rows == R"(
10.0.1.0/24 gateway=10.0.1.1 text=lan vlan=20
10.0.1.100-10.0.1.160
10.0.1.192-10.0.1.207
10.0.1.20 hostname=prn mac=00:00:5e:00:53:01
10.0.1.21 hostname=nas.lan
)");
  CHECK(mentions(result.warnings, "192.0.2.9"));
}

TEST_CASE("a MikroTik export is read with continuations and terse lines, but no disabled entry") {
  const Result result = read_device(Format::mikrotik, mikrotik_export);
  CHECK(result.errors + result.rows == R"(
10.0.1.0/24 gateway=10.0.1.1 text=v 10 vlan=10
10.255.0.1/32
2001:db8::/64 gateway=2001:db8::1 text=bridge
10.0.1.100-10.0.1.150
10.0.1.200-10.0.1.200
10.0.1.2 text=Router
10.0.1.20 text=Büro "2" mac=00:00:5e:00:53:01
10.255.0.1 text=Router
)");
  CHECK(mentions(result.warnings, "10.9.0.2-10.9.0.9"));
}

TEST_CASE("a RouterOS property needs no value") {
  CHECK(rows_of(Format::mikrotik,
                "/ip dhcp-server network add address=10.0.0.0/24 !next-server gateway=10.0.0.1\n"
                "/ip route add dst-address=198.51.100.0/24 blackhole\n") ==
        "\n10.0.0.0/24 gateway=10.0.0.1\n");
  CHECK(mentions(read_device(Format::mikrotik, "/ip arp add address 10.0.0.5\n").errors, "pairs"));
}

TEST_CASE("OpenWrt pools are offsets in the network of their interface") {
  CHECK(rows_of(Format::openwrt, openwrt_config) == R"(
10.0.1.0/24 gateway=10.0.1.254 text=lan vlan=10
10.0.1.200-10.0.1.254
10.0.1.1 text=Router
10.0.1.20 hostname=prn mac=00:00:5e:00:53:01 more_macs=00:00:5e:00:53:02
)");
  CHECK(rows_of(Format::openwrt, uci_show) == R"(
10.0.0.0/23 gateway=10.0.1.1 text=lan
10.0.0.100-10.0.0.249
10.0.1.20 hostname=prn
)");
  const Result dhcp_only =
      read_device(Format::openwrt, openwrt_config.substr(0, openwrt_config.find("config interf")));
  CHECK(dhcp_only.rows.starts_with("\n10.0.1.20 hostname=prn"));
  CHECK(mentions(dhcp_only.warnings, "uci export network"));
}

TEST_CASE("failed, incomplete and broadcast entries of a neighbor table are not hosts") {
  for (const std::string_view table :
       {ip_neigh,
        std::string_view("? (10.0.1.1) at 0:0:5e:0:53:1 on en0\n? (10.0.1.9) at (incomplete)\n"),
        std::string_view("Protocol  Address  Age (min)  Hardware Addr   Type   Interface\n"
                         "Internet  10.0.1.1  -  0000.5e00.5301  ARPA  Vlan1\n"
                         "Internet  10.0.1.9  0  Incomplete  ARPA\n"),
        std::string_view("Interface: 127.0.0.1 --- 0x1\n  10.0.1.1  00-00-5e-00-53-01  dynamic\n"
                         "  10.0.1.255  ff-ff-ff-ff-ff-ff  static\n")}) {
    CHECK(device_entry_of(Format::neighbors).match(table) == Match::certain);
    CHECK(rows_of(Format::neighbors, table) == "\n10.0.1.1 mac=00:00:5e:00:53:01\n");
  }
}

TEST_CASE("no secret of a router appears anywhere, even if its file is truncated or damaged") {
  for (const auto& sample : all_samples) {
    const std::string text(sample.second);
    if (!mentions(text, "SECRET")) continue;
    std::string leaks;
    for (std::size_t at = 0; at <= text.size(); ++at) {
      const std::string before = text.substr(0, at), after = text.substr(at);
      const std::string next_line = after.substr(std::min(after.find('\n'), after.size()));
      for (const std::string& damaged :
           {before, after, before + after.substr(after.empty() ? 0 : 1), before + next_line,
            before + "\"" + after, before + "'" + after, before + "\n" + after})
        if (mentions(read_device(sample.first, damaged).everything, "SECRET")) leaks = damaged;
    }
    CHECK(leaks == "");
  }
}

TEST_CASE("a router's file without addresses is recognized, and refused without quoting it") {
  for (const auto& [format, text] :
       {std::pair(Format::openwrt, "config wifi-iface\n\toption key SECRET\n"),
        std::pair(Format::mikrotik, "add name=a password=SECRET\n"),
        std::pair(Format::pfsense, "SECRET</a>\n<bcrypt-hash>SECRET</bcrypt-hash>\n"),
        std::pair(Format::pfsense, "---- BEGIN config.xml ----\nSECRET\n")}) {
    CHECK(device_entry_of(format).match(text) == Match::certain);
    const Result result = read_device(format, text);
    CHECK(!result.errors.empty());
    CHECK(!mentions(result.everything, "SECRET"));
  }
}

TEST_CASE("oversized and deeply nested device files are refused") {
  const auto repeated = [](std::string_view part, std::size_t count) {
    std::string text;
    for (std::size_t i = 0; i < count; ++i) text += part;
    return text;
  };
  const auto errors = [](Format format, const std::string& text) {
    return read_device(format, text).errors;
  };
  const std::string long_word(2 << 20, 'a');
  CHECK(mentions(errors(Format::pfsense, repeated("<a>", 200)), "nested"));
  CHECK(mentions(errors(Format::pfsense, "<a b='" + long_word), "longer than"));
  CHECK(mentions(errors(Format::mikrotik, repeated("add a=b \\\n", 200'000)), "longer than"));
  CHECK(mentions(errors(Format::openwrt, "option a '" + long_word), "longer than"));
  CHECK(mentions(errors(Format::zone, "$GENERATE 0-4000000000 a A 10.0.0.$\n"), "more than"));
  CHECK(mentions(errors(Format::zone, "$ORIGIN a.\n" + repeated("$ORIGIN a\n", 1000)), "too long"));
  CHECK(!errors(Format::aws, repeated("[", 1000)).empty());
}

}  // namespace
}  // namespace device_tests
