// Tests the grammars of dhcpd, dnsmasq, Kea and hosts files, with includes, leases and limits.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>

#include "ipam/model/timestamp.hpp"
#include "transfer/formats.hpp"

namespace dhcp_grammar {
namespace {

using transfer::Format;
using transfer::Match;
using Files = std::map<std::string, std::string>;

struct Outcome {
  std::string rows, warnings, errors, ignored;  // Each string has one line per item.

  friend bool operator==(const Outcome&, const Outcome&) = default;
};

bool has(std::string_view text, std::string_view part) { return text.contains(part); }

std::string repeated(std::string_view text, int count) {
  std::string all;
  while (count-- > 0) all += text;
  return all;
}

const transfer::FormatEntry& entry_of(Format format) {
  return *std::ranges::find(transfer::formats(), format, &transfer::FormatEntry::format);
}

std::string summary(const transfer::Object& object) {
  std::string text;
  const auto add_metadata = [&text](const ipam::Metadata& metadata) {
    for (const auto& [key, value] : metadata) text += fmt::format(" {}={}", key, value);
  };
  if (const auto* network = std::get_if<transfer::NetworkRow>(&object)) {
    text = ipam::to_string(network->prefix);
    if (network->gateway) text += " via " + ipam::to_string(*network->gateway);
    add_metadata(network->metadata);
  }
  if (const auto* range = std::get_if<transfer::ReservationRow>(&object))
    text = fmt::format("{}-{} {}", ipam::to_string(range->first), ipam::to_string(range->last),
                       range->reason);
  if (const auto* host = std::get_if<transfer::AllocationRow>(&object)) {
    text = ipam::to_string(host->first);
    if (host->last != host->first) text += "-" + ipam::to_string(host->last);
    if (!host->hostname.empty()) text += " " + host->hostname;
    if (!host->name.empty()) text += " (" + host->name + ")";
    if (host->expires_at) text += " until " + ipam::to_rfc3339(*host->expires_at);
    add_metadata(host->metadata);
  }
  return text + "\n";
}

void offer_files(transfer::ReadOptions& options, const Files& files) {
  options.read_include =
      [&files](std::string_view path) -> std::expected<std::string, std::string> {
    const auto file = files.find(std::string(path));
    if (file == files.end()) return std::unexpected("no such file");
    return file->second;
  };
  using Paths = std::vector<std::string>;
  options.list_include = [&files](std::string_view path) -> std::expected<Paths, std::string> {
    Paths paths;
    for (const auto& file : files)
      if (file.first.starts_with(std::string(path) + "/")) paths.push_back(file.first);
    if (paths.empty()) return std::unexpected("no such directory");
    return paths;
  };
}

Outcome read_in_pieces(Format format, std::string_view text, const Files& files,
                       std::size_t piece) {
  transfer::Findings findings(1'000'000);
  findings.options().now = ipam::parse_rfc3339("2030-01-01T00:00:00Z");
  if (!files.empty()) offer_files(findings.options(), files);
  const auto reader = entry_of(format).make(text);
  for (std::size_t at = 0; at < text.size() && !findings.is_over(); at += piece)
    reader->feed(text.substr(at, piece), findings);
  if (!findings.is_over()) reader->finish(findings);
  findings.warn_about_skipped();
  Outcome outcome;
  for (const transfer::Row& row : findings.rows()) outcome.rows += summary(row.object);
  for (const auto& one : findings.warnings()) outcome.warnings += one.text + "\n";
  for (const auto& one : findings.errors())
    outcome.errors += fmt::format("{}: {}\n", one.position, one.text);
  for (const auto& one : findings.ignored()) outcome.ignored += one.kind + "\n";
  return outcome;
}

// Parses the text both in one piece and in pieces of three bytes, and checks that the results
// agree. If `files` is empty, no includes are available, as on the server.
Outcome parse(Format format, std::string_view text, const Files& files = {}) {
  Outcome outcome = read_in_pieces(format, text, files, text.size() + 1);
  CHECK(outcome == read_in_pieces(format, text, files, 3));
  return outcome;
}

std::string rows_of(Format format, std::string_view text, const Files& files = {}) {
  const Outcome outcome = parse(format, text, files);
  return outcome.errors + outcome.rows;
}

TEST_CASE("dhcpd: a router of any scope is the gateway of the subnet that contains it") {
  CHECK(rows_of(Format::dhcpd, R"(
    subnet 10.0.1.0 netmask 255.255.255.0 { }
    SUBNET 10.0.2.0 NETMASK 255.255.255.0 { Pool { Option Routers 10.0.2.1; } }
    shared-network "a b" { subnet 10.0.3.0 netmask 255.255.255.0 { } option routers 10.0.3.1; }
    group { option routers 10.0.4.9; subnet 10.0.4.0 netmask 255.255.255.0 {
      supersede routers 10.0.4.1, 10.0.4.2; } }
    subnet 10.0.5.0 netmask 255.255.255.0 {
      switch (option user-class) { case "a": option routers 10.0.5.1; break; } }
    option routers 10.0.1.1;)") ==
        "10.0.1.0/24 via 10.0.1.1\n10.0.2.0/24 via 10.0.2.1\n"
        "10.0.3.0/24 via 10.0.3.1 shared network=a b\n"
        "10.0.4.0/24 via 10.0.4.1 more routers=10.0.4.2\n10.0.5.0/24 via 10.0.5.1\n"
        "10.0.4.9-10.0.4.9 router\n10.0.4.2-10.0.4.2 router\n");
}

TEST_CASE("dhcpd: ranges in every notation become reservations that do not overlap") {
  CHECK(rows_of(Format::dhcpd, "range 10.0.0.20 10.0.0.10; range dynamic-bootp 10.0.0.30;"
                               "range 10.0.0.5 10.0.0.40; range 10.0.0.6 10.0.0.7;") ==
        "10.0.0.10-10.0.0.20 DHCP\n10.0.0.30-10.0.0.30 DHCP\n10.0.0.5-10.0.0.9 DHCP\n"
        "10.0.0.21-10.0.0.29 DHCP\n10.0.0.31-10.0.0.40 DHCP\n");
  CHECK(rows_of(Format::dhcpd, "subnet6 1:: / 48 { range6 1:: temporary; range6 1::10/124;"
                               "prefix6 1:0:0:100:: 1:0:0:200:: /56; }") ==
        "1::/48\n1::10-1::1f DHCP\n1::-1::f DHCP\n1::20-1::ffff:ffff:ffff:ffff DHCP\n"
        "1:0:0:100::-1::2ff:ffff:ffff:ffff:ffff DHCP prefix delegation\n");
}

TEST_CASE("dhcpd: hosts keep their names, MAC addresses and client IDs") {
  const Outcome all = parse(Format::dhcpd, R"(
    host nic-1 { hardware ethernet 0:0:5e:0:53:1; fixed-address 10.0.0.5; option host-name "a"; }
    host wifi { hardware ethernet 00:00:5E:00:53:02; fixed-address 10.0.0.5; }
    host b { host-identifier option dhcp6.client-id "\000\x01A"; fixed-address6 1::5; }
    host c { fixed-address c.example.com; })");
  CHECK(all.rows == "10.0.0.5 a (nic-1) aliases=wifi mac=00:00:5e:00:53:01 "
                    "more_macs=00:00:5e:00:53:02\n"
                    "1::5 b client-id=00:01:41\n");
  CHECK(has(all.warnings, "several hosts have the address 10.0.0.5"));
  CHECK(has(all.warnings, "\"c.example.com\" is a name"));
}

TEST_CASE("dhcpd: a host gets its own boot settings, or else those of its groups") {
  const Outcome all = parse(Format::dhcpd, R"(group { filename "outer";
    group { host a { fixed-address 10.0.0.1; fixed-address6 1::1; } FileName "a\\b"; }
    host b { fixed-address 10.0.0.2; next-server 0.0.0.0; filename ""; }
    host c { fixed-address 10.0.0.3; } host c { fixed-address 10.0.0.3; filename "second"; }
    next-server 10.0.0.09; })");
  CHECK(all.rows == "10.0.0.1 a dhcp.boot-file=a\\b dhcp.next-server=10.0.0.9\n1::1 a\n"
                    "10.0.0.2 b dhcp.boot-file=none dhcp.next-server=none\n"
                    "10.0.0.3 c dhcp.boot-file=outer dhcp.next-server=10.0.0.9\n");
  CHECK(all.ignored == "");
}

TEST_CASE("dhcpd: a boot setting that metadata cannot express hides that of the group") {
  for (const std::string own :
       {R"(filename "none";)", R"(filename " a";)", R"(filename "a\"b";)", R"(filename "\001";)",
        R"(filename "\boot";)", R"(filename = "a";)", R"(if known { filename "a"; })",
        "next-server tftp.example.com;", "next-server 255.255.255.255;"}) {
    CAPTURE(own);
    const std::string group = has(own, "filename") ? R"(filename "a";)" : "next-server 10.0.0.9;";
    const Outcome all =
        parse(Format::dhcpd, "group {" + group + "host a { fixed-address 10.0.0.1;" + own + "}}");
    const std::string server = "10.0.0.9-10.0.0.9 server in the DHCP configuration\n";
    CHECK(all.rows == "10.0.0.1 a\n" + (has(own, "filename") ? "" : server));
    CHECK(all.ignored == (has(own, "filename")
                              ? "filename\n"
                              : "next-server, apart from reserving its addresses\n"));
  }
}

TEST_CASE("dhcpd: boot settings that a class could override are not copied to hosts") {
  CHECK(rows_of(Format::dhcpd, R"(filename "top"; host a { fixed-address 10.0.0.1; }
    group { filename "group"; host b { fixed-address 10.0.0.2; }
      subnet 10.0.0.0 netmask 255.0.0.0 { filename "subnet"; host c { fixed-address 10.0.0.3; } }
    })") == "10.0.0.0/8\n10.0.0.1 a\n10.0.0.2 b\n10.0.0.3 c\n");
}

TEST_CASE("dhcpd: an address in a subnet that is named but not recorded is reserved") {
  const Outcome all = parse(Format::dhcpd, R"(subnet 10.0.0.0 netmask 255.255.255.0 {
    option domain-name-servers 10.0.0.1, 10.0.0.2, 192.0.2.1; option routers 10.0.0.1;
    option broadcast-address 10.0.0.255; })");
  CHECK(all.rows ==
        "10.0.0.0/24 via 10.0.0.1\n10.0.0.2-10.0.0.2 server in the DHCP configuration\n"
        "192.0.2.1-192.0.2.1 server in the DHCP configuration\n");  // if ipam has its network
  CHECK(all.warnings == "");
}

TEST_CASE("the report says of which ignored settings the addresses are reserved") {
  const std::string reserved = ", apart from reserving its addresses\n";
  CHECK(parse(Format::dhcpd, R"(subnet 10.0.0.0 netmask 255.255.255.0 {
    option domain-name-servers 10.0.0.2; option log-servers 192.0.2.1;
    option ntp-servers 10.0.0.2; })")
            .ignored == "option domain-name-servers" + reserved +
                            "option log-servers\noption ntp-servers" + reserved);
  CHECK(parse(Format::kea, R"({"Dhcp4": {"subnet4": [{"subnet": "10.0.0.0/24",
    "option-data": [{"name": "log-servers", "data": "10.0.0.2"}]}]}})")
            .ignored == "option-data of a subnet" + reserved);
  CHECK(parse(Format::dnsmasq,
              "dhcp-range=10.0.0.100,10.0.0.200,255.255.255.0\n"
              "dhcp-option=6,10.0.0.2\n")
            .ignored == "dhcp-option" + reserved);
}

TEST_CASE("dhcpd: syntax errors are refused, because they would hide declarations") {
  for (const auto& [text, error] : std::map<std::string, std::string>{
           {"host a { hardware ethernet 1:2:3:4:5:6\nfixed-address 10.0.0.5; }", "semicolon"},
           {"authoritative\nsubnet 10.0.0.0 netmask 255.0.0.0 { }", "semicolon"},
           {"option domain-name \"a;\nrange 10.0.0.5;", "not terminated"},
           {"range 10.0.0.5", "not terminated"},
           {"range 10.0.0.5 1::5;", "one IPv4 address and one IPv6"},
           {"}", "no matching"},
           {"lease { fixed-address 10.0.0.5; }", "DHCP client"},
           {repeated("group {", 100), "nested more than"},
           {repeated("a ", 70'000), "not terminated"}}) {
    CAPTURE(text.substr(0, 80));
    CHECK(has(parse(Format::dhcpd, text).errors, error));
  }
}

TEST_CASE("dhcpd: the last record of a lease counts, and ended leases are not allocations") {
  CHECK(rows_of(Format::dhcpd, R"(authoring-byte-order little-endian;
    lease 10.0.0.1 { ends 4 2031/01/02 03:04:05; binding state active; next binding state free;
      hardware ethernet 00:00:5e:00:53:01; uid "\001\"}"; client-hostname "a"; }
    lease 10.0.0.2 { ends never; binding state active; }
    lease 10.0.0.2 { ends never; binding state free; }
    lease 10.0.0.3 { ends 1 2029/12/31 23:59:59; binding state active; }
    ia-na "\001" { cltt 1 2029/12/31 00:00:00; iaaddr 1::5 { ends epoch 2000000000; } }
    host gone { dynamic; fixed-address 10.0.0.4; } host gone { dynamic; deleted; }
    host kept { dynamic; fixed-address 10.0.0.5; })") ==
        "10.0.0.1 a until 2031-01-02T03:04:05Z mac=00:00:5e:00:53:01\n"
        "1::5 until 2033-05-18T03:33:20Z\n10.0.0.5 kept\n");
}

TEST_CASE("dnsmasq: ranges name networks, and only dynamic ones are reserved") {
  CHECK(rows_of(Format::dnsmasq, "dhcp-range=10.0.1.0,static,255.255.255.0,12h\n"
                                 "dhcp-range = lan, 10.0.2.99, 10.0.2.50, 255.255.255.0, "
                                 "10.0.2.255 # guests\n"
                                 "dhcp-range=10.0.3.0,proxy,255.255.255.0\n"
                                 "dhcp-range=set:x,10.0.4.5,10.0.4.9,3600\n"
                                 "dhcp-option=tag:x,option:netmask,255.255.254.0\n"
                                 "dhcp-range=1::2,1::500,slaac,3600\ndhcp-range=2::,ra-only\n"
                                 "dhcp-range=::1,::400,constructor:eth0") ==
        "10.0.1.0/24\n10.0.2.0/24\n10.0.3.0/24\n1::/64\n2::/64\n10.0.4.0/23\n"
        "10.0.2.50-10.0.2.99 guests\n10.0.4.5-10.0.4.9 DHCP\n1::2-1::500 DHCP\n");
}

TEST_CASE("dnsmasq: routers by tag, number and name") {
  CHECK(rows_of(Format::dnsmasq, "dhcp-range=set:a,10.0.1.0,static,255.255.255.0\n"
                                 "dhcp-range=b,10.0.2.0,static,255.255.255.0\n"
                                 "dhcp-range=10.0.3.0,static,255.255.255.0\n"
                                 "dhcp-option=3,10.0.1.2\ndhcp-option=tag:a,3,10.0.1.1\n"
                                 "dhcp-option-force=b, option:Router, 10.0.2.1\n"
                                 "dhcp-option=vendor:x,3,10.0.3.7\ndhcp-option=option6:3,[1::1]\n"
                                 "listen-address=10.0.2.2,10.0.3.1\n") ==
        "10.0.1.0/24 via 10.0.1.1\n10.0.2.0/24 via 10.0.2.1\n10.0.3.0/24 via 10.0.3.1\n"
        "10.0.1.2-10.0.1.2 router\n10.0.2.2-10.0.2.2 server in the DHCP configuration\n"
        "10.0.3.7-10.0.3.7 server in the DHCP configuration\n"
        "1::1-1::1 server in the DHCP configuration\n");
  const Outcome without_mask =
      parse(Format::dnsmasq, "dhcp-range=10.0.0.50,10.0.0.99\ndhcp-option=3,10.0.0.1\n");
  CHECK(without_mask.rows == "10.0.0.50-10.0.0.99 DHCP\n10.0.0.1-10.0.0.1 router\n");
  CHECK(has(without_mask.warnings, "only reserved"));
}

TEST_CASE("dnsmasq: hosts, files of hosts and leases") {
  CHECK(rows_of(Format::dnsmasq, "laptop,10.0.0.9\n0:0:5e:0:53:1,\"a\",10.0.0.8,tag:#x\n"
                                 "dhcp-host=00:11:22:33:44:55:66:77,b,[1::50/126],[::56]\n") ==
        "10.0.0.9 laptop\n10.0.0.8 a dnsmasq=tag:#x mac=00:00:5e:00:53:01\n"
        "1::50-1::53 b dnsmasq=00:11:22:33:44:55:66:77\n");
  CHECK(has(rows_of(Format::dnsmasq, "dhcp-host=a,10.0.0.010"), "1: \"10.0.0.010\" is ambiguous"));
  CHECK(has(rows_of(Format::dnsmasq, "dhcp-host=192.168.100.300,a"), "is not an IP address"));
  CHECK(rows_of(Format::dnsmasq, "2000000000 00:00:5e:00:53:01 10.0.0.1 a *\n"
                                 "1000000000 00:00:5e:00:53:02 10.0.0.2 b *\n"
                                 "duid 00:01\n0 1234 1::5 * 00:03\n") ==
        "10.0.0.1 a until 2033-05-18T03:33:20Z mac=00:00:5e:00:53:01\n1::5 client-id=00:03\n");
}

TEST_CASE("Kea: its own notation, and routers by name, code and hexadecimal data") {
  CHECK(rows_of(Format::kea, R"([{"result": 0, "arguments": {"Dhcp4": { "t1-percent": .5,,
    "option-data": [{"name": "routers", "data": "10.0.1.1"}],
    "subnet4": [
      {"subnet": "10.0.1.7/24", "option-data": [{"code": 3, "space": "x", "data": "10.0.1.9"}]},
      {"subnet": "10.0.2.0/24", "pools": [{"pool": "10.0.2.64/26",
        "option-data": [{"code": 3, "csv-format": false, "data": "0A000201"}]}]}],
    "subnet4": [{"subnet": "10.0.3.0/24", "reservations": [
      {"ip-address": "10.0.3.5", "option-data": [{"name": "host-name", "data": "\u0061"}]},
      {"ip-address": "0.0.0.0"}],
      "option-data": [{"name": "routers", "data": "10.0.3.1", "never-send": true}]}]}}}])") ==
        "10.0.1.0/24 via 10.0.1.1\n10.0.2.0/24 via 10.0.2.1\n10.0.3.0/24\n"
        "10.0.2.64-10.0.2.127 DHCP\n10.0.3.5 a\n"
        "10.0.1.9-10.0.1.9 server in the DHCP configuration\n"
        "10.0.3.1-10.0.3.1 server in the DHCP configuration\n");
  CHECK(rows_of(Format::kea, "{\"Dhcp4\":\n{\"subnet4\": {\"subnet\": \"10.0.0.0/8\"}}}") ==
        "2: subnet4 must be a list of objects\n");
  CHECK(has(rows_of(Format::kea, "{\"Dhcp4\": {"), "is not closed"));
  CHECK(has(rows_of(Format::kea, repeated("[", 100)), "nested more than"));
}

TEST_CASE("Kea: an accent can be escaped as its bytes, as Kea does, or as one character") {
  const auto room = [](const std::string& text) {
    return rows_of(Format::kea, R"({"Dhcp4": {"subnet4": [{"subnet": "10.0.0.0/24",
        "user-context": {"room": ")" + text + "\"}}]}}");
  };
  CHECK(has(room("K\\u00c3\\u00BCche"), "Küche"));
  CHECK(has(room("K\\u00fcche"), "Küche"));
  CHECK(has(room("K\\\\u00c3\\\\u00bcche"), "K\\u00c3\\u00bcche"));
  CHECK(has(room("K\\u00c"), "invalid escape sequence"));
}

TEST_CASE("includes are read in place, and the server names those that it does not read") {
  const Files files = {{"router", "option routers 10.0.0.1;"},
                       {"d/a.conf", "dhcp-range=10.0.0.0,static,255.0.0.0\ndhcp-hostsfile=h"},
                       {"d/b.bak", "dhcp-host=old,10.0.0.6"},
                       {"d/.c.conf", "dhcp-host=hidden,10.0.0.7"},
                       {"h/one", "a,10.0.0.5"},
                       {"options", "lan,3,10.0.0.1"},
                       {"subnets", R"([{"subnet": "10.0.0.0/8"}] // all)"}};
  const std::string dhcpd = "subnet 10.0.0.0 netmask 255.0.0.0 { include \"router\"; }";
  CHECK(rows_of(Format::dhcpd, dhcpd, files) == "10.0.0.0/8 via 10.0.0.1\n");
  CHECK(has(parse(Format::dhcpd, dhcpd).warnings, "the include \"router\" was not read"));
  CHECK(has(parse(Format::dhcpd, dhcpd + "include \"x\";", files).warnings, "no such file"));
  for (const std::string filter : {"*.conf", ".bak"})
    CHECK(rows_of(Format::dnsmasq, "dhcp-optsfile=options\nconf-dir=d," + filter, files) ==
          "10.0.0.0/8 via 10.0.0.1\n10.0.0.5 a\n");
  CHECK(has(parse(Format::dnsmasq, "conf-dir=d").errors, "were not read (\"d\")"));
  const std::string kea = R"({"Dhcp4": {"subnet4": <?include "subnets"?>, "a": 1}})";
  CHECK(rows_of(Format::kea, kea, files) == "10.0.0.0/8\n");
  CHECK(has(parse(Format::kea, kea).errors, "were not read (\"subnets\")"));
}

TEST_CASE("includes that are cyclic, too deep or too many are refused") {
  CHECK(has(rows_of(Format::dnsmasq, "conf-file=a", {{"a", "conf-file=b"}, {"b", "conf-file=a"}}),
            "\"a\" includes itself"));
  Files chain;
  for (int i = 0; i < 20; ++i)
    chain[std::to_string(i)] = repeated(fmt::format("include \"{}\";", i + 1), 10);
  chain["20"] = "";
  CHECK(has(rows_of(Format::dhcpd, "include \"0\";", chain), "nested more than 16"));
  CHECK(has(rows_of(Format::dhcpd, "include \"10\";", chain), "more than 20000 files"));
}

TEST_CASE("keys and passwords reach neither the rows nor a message") {
  for (const auto& [format, text] : std::multimap<Format, std::string>{
           {Format::dhcpd, "key k { secret \"hunter\"; hunter; } \"hunter\";"},
           {Format::dhcpd, "ldap-password hunter;"},
           {Format::dhcpd, "key k { secret \"hunter; }"},
           {Format::dnsmasq, "txt-record=a,hunter\ndhcp-option=43,hunter\nhunter/+x==\n"},
           {Format::kea, R"({"Dhcp4": {"hosts-database": {"password": hunter}}})"},
           {Format::kea, R"({"Dhcp6": {"reservations": [{"ip-addresses": ["1::5"], "auth-key":
              "hunter", "user-context": {"Password": "hunter", "a": {"secret": "hunter"}}}]}})"}}) {
    const Outcome all = parse(format, text);
    CHECK_FALSE(has(all.rows + all.warnings + all.errors + all.ignored, "hunter"));
  }
}

TEST_CASE("hosts: stock entries and blocked names are left out, and other lists are refused") {
  CHECK(rows_of(Format::hosts, "127.0.1.1 box\nfe00::0 ip6-localnet\nff00::0 ip6-mcastprefix\n"
                               "255.255.255.255\tbroadcasthost\nfe80::1%lo0 localhost\n"
                               "0.0.0.0 ads.example\n0 ads.example\n:: ads.example\n"
                               "10.0.0.5 web # vlan=10\n") == "10.0.0.5 web\n");
  CHECK(has(rows_of(Format::hosts, "10.0.0.1 dev eth0 lladdr 00:00:5e:00:53:01 STALE\n"),
            "instead of hostnames"));
}

TEST_CASE("each of these formats matches its own files and no others") {
  const std::string comments = repeated("# There is much to explain here.\n", 3000);
  const std::multimap<Format, std::string> samples = {
      {Format::hosts, "10.0.0.5 web # vlan=10\n"},
      {Format::hosts, "# This is a sample HOSTS file.\n#\t127.0.0.1 localhost\n"},
      {Format::dnsmasq, "interface=eth0\ndhcp-range = 10.0.0.5,10.0.0.9\n"},
      {Format::dnsmasq, "00:00:5e:00:53:01,10.0.0.5,web\n"},
      {Format::dnsmasq, "0 00:00:5e:00:53:01 10.0.0.5 web *\n"},
      {Format::dnsmasq, "#dhcp-range=10.0.0.5,10.0.0.9\n" + comments},
      {Format::dhcpd, "authoritative;\ninclude \"hosts\";\n"},
      {Format::dhcpd, "Subnet 10.0.0.0\nnetmask 255.0.0.0\n{\n}\n"},
      {Format::dhcpd, "lease 10.0.0.5 {\n}\n"},
      {Format::dhcpd, "# dhcpd.conf\n" + comments},
      {Format::kea, "/* max-lease-time 5;\nmax-lease-time 5; */ {\"Dhcp6\" : {}}"},
      {Format::kea, "// Kea DHCPv4 server\n{\n" + comments},
      {Format::automatic, "10.0.0.0 255.0.0.0 Office\n"},
      {Format::automatic, "10.0.0.1 dev eth0 FAILED\n"},
      {Format::automatic, "mac,ip\n00:00:5e:00:53:01,10.0.0.5\n"},
      {Format::automatic, "subnet;netmask\n10.0.0.0;255.0.0.0\n"},
      {Format::automatic, "<?xml version=\"1.0\"?>\n<a b=\"c\"/>\n"},
      {Format::automatic, R"({"cidr": "10.0.0.0/8", "description": "Dhcp4"})"}};
  for (const auto& sample : samples)
    for (const Format format : {Format::hosts, Format::dnsmasq, Format::dhcpd, Format::kea}) {
      const std::string head = sample.second.substr(0, transfer::FormatReader::head_bytes);
      CAPTURE(head.substr(0, 80));
      CAPTURE(entry_of(format).name);
      const Match match = entry_of(format).match(head);
      CHECK((format == sample.first ? match >= Match::likely : match == Match::none));
    }
}

}  // namespace
}  // namespace dhcp_grammar
