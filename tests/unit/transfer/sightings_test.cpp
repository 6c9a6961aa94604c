#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>

#include "transfer/reader.hpp"
#include "transfer/sighting_reader.hpp"

namespace {

constexpr ipam::TimeMs sightings_now = 2'000'000'000'000;  // 2033-05-18T03:33:20Z

// Returns the format, and then one line for each error and host.
std::string seen_in(std::string_view bytes, std::string_view format = "auto") {
  const auto file = transfer::sightings::read_seen_file(bytes, format, sightings_now);
  std::string text = std::string(file.format) + "\n";
  for (const auto& error : file.errors) text += fmt::format("error in {}\n", error.position);
  for (const transfer::SeenHost& host : file.hosts)
    text += fmt::format("{}|{}|{}|{}\n", ipam::to_string(host.ip), host.mac, host.hostname,
                        host.seen_at.value_or(0));
  return text;
}

constexpr std::string_view nmap_scan = R"(<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE nmaprun>
<?xml-stylesheet href="nmap.xsl" type="text/xsl"?>
<nmaprun scanner="nmap" start="1700000000">
<hosthint><status state="up" reason="arp-response"/><address addr="10.0.0.9"/></hosthint>
<host><status state="up" reason="arp-response"/><address addr="10.0.0.1" addrtype="ipv4"/>
<address addr="00:00:5E:00:53:01" addrtype="mac"/>
<hostnames><hostname name="a.example" type="PTR"/><hostname name="b"/></hostnames>
<ports><port><state state="closed" reason="reset"/></port></ports></host>
<host><status state="down" reason="no-response"/><address addr="10.0.0.2"/></host>
<host><status state="up" reason="reset"/><address addr="10.0.0.3"/></host>
<host><status state="up" reason="conn-refused"/><address addr="10.0.0.4"/></host>
<host><status state="up" reason="user-set"/><address addr="10.0.0.5"/></host>
</nmaprun>
)";

TEST_CASE("an nmap scan shows the hosts that responded, at the time of its start") {
  const std::string expected = "nmap\n10.0.0.1|00:00:5e:00:53:01|a.example|1700000000000\n";
  CHECK(seen_in(nmap_scan) == expected);
  CHECK(seen_in("\n " + std::string(nmap_scan)) == expected);
  CHECK(seen_in(nmap_scan.substr(0, nmap_scan.find("\n</nmaprun>"))) == "nmap\nerror in 14\n");
  CHECK(seen_in("<nmaprun start=\"99999999999999999\"/>") == "nmap\nerror in 1\n");
}

TEST_CASE("an nmap scan is imported as allocations") {
  transfer::Reader reader(transfer::Format::automatic);
  reader.feed(nmap_scan);
  reader.finish();
  CHECK(reader.format() == transfer::Format::nmap);
  REQUIRE(reader.findings().rows().size() == 1);
  const auto& row = std::get<transfer::AllocationRow>(reader.findings().rows().front().object);
  CHECK(row.hostname == "a.example");
  CHECK(row.metadata.at("mac") == "00:00:5e:00:53:01");
}

TEST_CASE("a neighbor is any line with one IP address and one unicast MAC address") {
  CHECK(seen_in("192.168.100.200 0000-5e00-5301 20 D-0 GE0/0/1\n"
                "00:00:5e:00:53:02 10.0.0.2 10.0.0.2 ge-0/0/0.0 none\n"
                "00:00:5e:00:53:03 10.0.0.3 10.0.0.4\n"
                "10.0.0.5 03:bf:0a:00:00:05\n169.254.0.6 00:00:5e:00:53:06\n"
                "fe80::7%en0 0:0:5e:0:53:7\n") ==
        "neighbors\n192.168.100.200|00:00:5e:00:53:01||0\n10.0.0.2|00:00:5e:00:53:02||0\n");
  CHECK(seen_in("Interface: 10.0.0.5 --- 0x4\n") == "neighbors\n");
  CHECK(seen_in("10.0.0.9 dev eth0 FAILED\n") == "neighbors\n");
}

TEST_CASE("observed hosts are read from UTF-16 and with any line ending") {
  const std::string expected = "neighbors\n10.0.0.1|00:00:5e:00:53:01|a|0\n";
  const std::string table = "? (10.0.0.2) at <incomplete>\ra (10.0.0.1) at 0:0:5e:0:53:1\r\n";
  std::string wide = "\xff\xfe";
  for (const char c : table) wide += {c, '\0'};
  CHECK(seen_in(table) == expected);
  CHECK(seen_in(wide) == expected);
  CHECK(seen_in("\xef\xbb\xbf" + table) == expected);
}

TEST_CASE("the last record of an address in Kea's lease file decides whether it is seen") {
  const std::string header = "address,hwaddr,valid_lifetime,expire,hostname,state\n";
  CHECK(seen_in(header + "10.0.0.1,00:00:5e:00:53:09,60,2000000001,old,0\n"
                         "10.0.0.2,00:00:5e:00:53:02,60,2000000001,,0\n" + header +
                "10.0.0.1,00:00:5e:00:53:01,60,2000000001,a.example.,0\n"
                "10.0.0.2,00:00:5e:00:53:02,0,2000000001,,0\n"
                "10.0.0.3,00:00:5e:00:53:03,60,2000000000,,0\n"
                "10.0.0.4,,60,2000000001,,1\n10.0.0.5,,4294967295,5,,0") ==
        "kea\n10.0.0.1|00:00:5e:00:53:01|a.example|0\n10.0.0.4|||0\n10.0.0.5|||0\n");
}

TEST_CASE("an unreadable lease is skipped with a warning, and marks the file as damaged") {
  const auto check_skipped = [](const std::string& before, const std::string& after,
                                std::initializer_list<std::string_view> damaged) {
    using transfer::sightings::read_seen_file;
    CHECK_FALSE(read_seen_file(before + after, "auto", sightings_now).is_damaged);
    for (const std::string_view row : damaged)
      for (const std::string& text : {fmt::format("{}{}\n{}", before, row, after),
                                      fmt::format("{}{}{}", before, after, row)}) {
        CAPTURE(text);
        const auto file = read_seen_file(text, "auto", sightings_now);
        CHECK(file.hosts.size() == 2);
        CHECK(file.is_damaged);
        CHECK(file.warnings.size() == 1);
      }
  };
  check_skipped("address,valid_lifetime,expire,hostname\n10.0.0.1,60,2000000001,\n",
                "10.0.0.2,60,2000000001,\n",
                {"10.0.0.1,60,20", "10.0.0,60,2000000001,", "10.0.0.3,60,2000000001,\"a"});
  check_skipped("0 7 10.0.0.1 * *\n", "0 7 10.0.0.2 * *\n", {"0 00:00:5e"});
  check_skipped("IPAddress,AddressState,Description\n10.0.0.1,Active,\"two\nlines\"\n",
                "\"10.0.0.2\",Active,\n", {"\"10.0.0.3", "10.0.0.3"});
  check_skipped("lease 10.0.0.1 { ends never; }\n", "lease 10.0.0.2 { ends never; }\n",
                {"lease 10.0.0.3 { ends never;", "lease 10.0.0.3 { ends never }",
                 "lease 10.0.0.3 { ends soon; }", "}"});
}

TEST_CASE("only an open port proves a host that nmap reports without a reply to ARP or ICMP") {
  for (const std::string_view state : {"open", "closed", "filtered", "open|filtered"})
    CHECK(seen_in(fmt::format(R"(<nmaprun><host><status state="up" reason="conn-refused"/>
<address addr="10.0.0.4"/><ports><port portid="22"><state state="{}"/></port></ports>
</host></nmaprun>)", state)) == (state == "open" ? "nmap\n10.0.0.4|||0\n" : "nmap\n"));
}

TEST_CASE("the neighbor table of an operating system may lack hosts, but not that of a router") {
  const auto may_lack_hosts = [](std::string_view text) {
    const auto file = transfer::sightings::read_seen_file(text, "auto", sightings_now);
    REQUIRE(file.hosts.size() == 1);
    return file.may_lack_hosts;
  };
  for (const char* text :
       {"10.0.0.1 dev eth0 lladdr 00:00:5e:00:53:01 STALE", "10.0.0.1 lladdr 00:00:5e:00:53:01",
        "? (10.0.0.1) at 00:00:5e:00:53:01 [ether] on eth0", "10.0.0.1 00-00-5e-00-53-01 dynamisch",
        "10.0.0.1 ether 00:00:5e:00:53:01 C eth0", "10.0.0.1 0x1 0x2 00:00:5e:00:53:01 * eth0",
        "Neighbor Linklayer Address Netif Expire\n2001:db8::1 00:00:5e:00:53:01 en0 23h"})
    CHECK_MESSAGE(may_lack_hosts(text), std::string(text));
  for (const char* text :
       {"Internet 10.0.0.1 5 0000.5e00.5301 ARPA Vlan1", "10.0.0.1 0000-5e00-5301 20 D-0 GE0/0/1",
        "00:00:5e:00:53:01 10.0.0.1 10.0.0.1 ge-0/0/0.0 none"})
    CHECK_MESSAGE(!may_lack_hosts(text), std::string(text));
}

TEST_CASE("each format states its kind of evidence") {
  using Kind = transfer::SeenHost::Evidence;
  const auto kind_in = [](std::string_view text) {
    return transfer::sightings::read_seen_file(text, "auto", sightings_now).hosts.at(0).evidence;
  };
  CHECK(kind_in(nmap_scan) == Kind::reply);
  CHECK(kind_in("10.0.0.1 00:00:5e:00:53:01") == Kind::cache);
  CHECK(kind_in(".1.3.6.1.2.1.4.22.1.2.7.10.0.0.1 00:00:5e:00:53:01") == Kind::cache);
  for (const char* text : {"address,valid_lifetime,expire\n10.0.0.1,60,2000000001",
                           "0 7 10.0.0.1 * *", "IPAddress,AddressState\n10.0.0.1,Active",
                           "lease 10.0.0.1 { ends never; }"})
    CHECK(kind_in(text) == Kind::lease);
}

TEST_CASE("a lease of dnsmasq is seen until it expires, and 0 means never") {
  CHECK(seen_in("2000000001 00:00:5e:00:53:01 10.0.0.1 a *\n0 00:00:5e:00:53:02 10.0.0.2 * *\n"
                "2000000000 00:00:5e:00:53:03 10.0.0.3 * *\nduid 00:01\n"
                "0 1234 2001:db8::1 * 00:01\n") ==
        "dnsmasq\n10.0.0.1|00:00:5e:00:53:01|a|0\n10.0.0.2|00:00:5e:00:53:02||0\n"
        "2001:db8::1|||0\n");
}

TEST_CASE("Kea's IPv6 address leases are seen, but its delegated prefixes are not") {
  CHECK(seen_in("address,duid,valid_lifetime,expire,lease_type,prefix_len,hostname,hwaddr,state\n"
                "2001:db8::1,00:01,60,2000000001,0,128,a.,00:00:5e:00:53:01,0\n"
                "2001:db8::2,00:02,60,2000000000,0,128,,,0\n"
                "2001:db8:1::,00:01,60,2000000001,2,56,,,0\n") ==
        "kea\n2001:db8::1|00:00:5e:00:53:01|a|0\n");
}

TEST_CASE("leases of temporary addresses are not seen") {
  for (const std::string text :
       {"address,valid_lifetime,expire,lease_type,state\n"
        "fd00::1,60,2000000001,0,0\nfd00::2,60,2000000001,1,0\n",
        "0 7 fd00::1 * *\n0 T7 fd00::2 * *\n",
        "IPAddress,AddressType,LeaseExpiryTime\nfd00::1,IANA,\nfd00::2,IATA,\n"}) {
    const std::string seen = seen_in(text);
    CHECK(seen.substr(seen.find('\n')) == "\nfd00::1|||0\n");
  }
}

TEST_CASE("only the active leases of Windows DHCP are seen, in CSV and in XML") {
  const std::string expected = "windows-dhcp\n10.0.0.1|00:00:5e:00:53:01|a|0\n";
  std::string table = "#TYPE x\n\"IPAddress\",AddressState,ClientId,HostName,LeaseExpiryTime\n"
                      "10.0.0.1,Active,00-00-5e-00-53-01,a,5/25/2033 1:00:00 PM\n"
                      "10.0.0.2,ActiveReservation,,,\n10.0.0.3,InactiveReservation,,,\n"
                      "10.0.0.4,Expired,,,\n10.0.0.5,Active,,,25.01.2020 09:00:00\n";
  CHECK(seen_in(table + table) == expected + "10.0.0.2|||0\n");
  std::ranges::replace(table, ',', ';');
  CHECK(seen_in(table) == expected + "10.0.0.2|||0\n");
  CHECK(seen_in(R"(<DHCPServer><IPv4><Scopes><Scope>
<Reservations><Reservation><IPAddress>10.0.0.9</IPAddress></Reservation></Reservations>
<Leases><Lease><IPAddress>10.0.0.1</IPAddress><AddressState>Active</AddressState>
<ClientId>00-00-5e-00-53-01</ClientId><HostName>a</HostName></Lease>
<Lease><IPAddress>10.0.0.2</IPAddress><LeaseExpiryTime>2033-05-18 03:00:00Z</LeaseExpiryTime>
</Lease></Leases></Scope></Scopes></IPv4><IPv6><Scopes><Scope><Leases><Lease>
<IPAddress>fd00::1</IPAddress></Lease></Leases></Scope></Scopes></IPv6></DHCPServer>)") ==
        expected + "fd00::1|||0\n");
}

std::string walked(const std::string& oid, std::string_view value = "\"42 43 44 45 46 47 \"") {
  return fmt::format(".1.3.6.1.2.1.{} {}\n", oid, value);
}

TEST_CASE("an SNMP index is read with or without a length and a zone") {
  for (const char* oid : {"4.22.1.2.7.4.0.0.1", "4.22.1.2.7.4.4.0.0.1", "4.35.1.4.7.1.4.4.0.0.1",
                          "4.35.1.4.7.1.4.0.0.1", "4.35.1.4.7.3.8.4.0.0.1.0.0.0.7"})
    CHECK(seen_in(walked(oid)) == "snmp\n4.0.0.1|42:43:44:45:46:47||0\n");
  const std::string ip = "253.0.0.0.0.0.0.0.0.0.0.0.0.0.0.1";
  for (const auto& oid : {"4.35.1.4.7.2.16." + ip, "4.35.1.4.7.2." + ip, "55.1.12.1.2.7." + ip,
                          "4.35.1.4.7.4.20." + ip + ".0.0.0.7", "55.1.12.1.2.7.16." + ip})
    CHECK(seen_in(walked(oid)) == "snmp\nfd00::1|42:43:44:45:46:47||0\n");
}

TEST_CASE("unusable SNMP entries are counted and skipped") {
  std::string text = walked("55.1.12.1.2", "No Such Object available on this agent at this OID");
  for (const char* oid : {"4.22.1.2.7", "4.22.1.2.7.1", "4.22.1.2.7.10.0.0.256", "4.35.1.4.7.0.0",
                          "4.35.1.4.7.2.4.10.0.0.1", "4.35.1.4.7.1.5.10.0.0.1",
                          "4.22.1.2.7.169.254.0.1", "4.22.1.20.7.10.0.0.1"})
    text += walked(oid);
  for (const char* mac : {"\"\"", "\"00 00 00 00 00 00 \"", "\"FF FF FF FF FF FF \"", "\"42 43 \""})
    text += walked("4.22.1.2.7.10.0.0.1", mac);
  const auto file = transfer::sightings::read_seen_file(text, "auto", sightings_now);
  CHECK(file.hosts.empty());
  CHECK(file.ignored == std::vector<transfer::Ignored>{{"entry with an invalid MAC address", 4},
                                                       {"entry with an unreadable index", 6},
                                                       {"line that is not a neighbor entry", 1},
                                                       {"loopback or link-local address", 1}});
}

TEST_CASE("a MAC address is also read from the default output of snmpwalk") {
  for (const std::string value :
       {"Hex-STRING: 42 43 44 45 46 47 ", "STRING: \"BCDEFG\"", "STRING: 42:43:44:45:46:47"})
    CHECK(seen_in("iso.3.6.1.2.1.4.22.1.2.7.10.0.0.1 = " + value) ==
          "snmp\n10.0.0.1|42:43:44:45:46:47||0\n");
}

TEST_CASE("an address with different MAC addresses on two interfaces is seen without one") {
  std::string text = walked("4.22.1.2.7.10.0.0.1") + walked("4.35.1.4.8.1.4.10.0.0.1");
  CHECK(seen_in(text) == "snmp\n10.0.0.1|42:43:44:45:46:47||0\n");
  text += walked("4.22.1.2.9.10.0.0.1", "\"02 00 00 00 00 01 \"");
  CHECK(seen_in(text) == "snmp\n10.0.0.1|||0\n");
  CHECK(transfer::sightings::read_seen_file(text, "snmp", sightings_now).warnings.size() == 1);
}

TEST_CASE("only the active leases of ISC DHCP are seen, and not its fixed hosts") {
  const std::string leases = R"(lease 10.0.0.1 { ends never; binding state active; }
lease 10.0.0.2 { ends 3 2033/05/18 03:33:21; binding state active; next binding state free;
  hardware ethernet 00:00:5e:00:53:02; client-hostname "b"; on expiry { abandoned; } }
lease 10.0.0.3 { ends epoch 2000000000; binding state active; }
host fixed { dynamic; hardware ethernet 00:00:5e:00:53:04; fixed-address 10.0.0.4; }
lease 10.0.0.1 { ends never; binding state free; }
)";
  CHECK(seen_in(leases) == "dhcpd\n10.0.0.2|00:00:5e:00:53:02|b|0\n");
}

TEST_CASE("configurations and plans are not observations, but an empty file is valid") {
  for (const std::string_view text :
       {"some words\n", "ip,mac\n10.0.0.1,00:00:5e:00:53:01\n", "\x1f\x8b\x08", "<html></html>",
        "dhcp-host=00:00:5e:00:53:01,10.0.0.1\n",
        "host a { hardware ethernet 00:00:5e:00:53:01; fixed-address 10.0.0.1; }\n"})
    CHECK(seen_in(text) == "\nerror in 0\n");
  CHECK(seen_in(nmap_scan, "kea") == "\nerror in 0\n");
  CHECK(seen_in("") == "\n");
  CHECK(seen_in("# The format of this file is documented in dhcpd.leases(5).\n") == "\n");
}

}  // namespace
