// Tests that an import reports what it leaves out: addresses in skipped statements, ranges, VRFs,
// and the missing parts of an incomplete file.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>

#include "transfer/reader.hpp"
#include "transfer/rows/skipped_addresses.hpp"

namespace import_gaps_tests {
namespace {

using transfer::Format;

struct Report {
  Format format = Format::automatic;
  std::size_t row_count = 0;
  std::string errors = {}, warnings = {}, reserved = {};
};

Report report_of(std::string_view text) {
  transfer::Reader reader(Format::automatic);
  reader.feed(text);
  reader.finish();
  Report report{reader.format(), reader.findings().rows().size()};
  for (const auto& error : reader.findings().errors()) report.errors += error.text + "\n";
  for (const auto& warning : reader.findings().warnings()) report.warnings += warning.text + "\n";
  for (const transfer::Row& row : reader.findings().rows())
    if (row.hints.optional_address)
      report.reserved += to_string(std::get<transfer::ReservationRow>(row.object).first) + " ";
  return report;
}

void check_parts(const std::string& text, std::initializer_list<std::string_view> parts) {
  for (const std::string_view part : parts)
    CHECK_MESSAGE(text.find(part) != std::string::npos, fmt::format("{} is not in {}", part, text));
}

// Checks that reading the file gives exactly one warning for each string in `parts`, and no errors.
void check_warnings(std::string_view file, std::initializer_list<std::string_view> parts) {
  const Report report = report_of(file);
  CAPTURE(report.warnings);
  CHECK(report.errors == "");
  check_parts(report.warnings, parts);
  CHECK(static_cast<std::size_t>(std::ranges::count(report.warnings, '\n')) == parts.size());
}

// Checks that the file reserves exactly these single addresses, without any warning.
void check_reserved(std::string_view file, std::string_view addresses) {
  check_warnings(file, {});
  CHECK(report_of(file).reserved == addresses);
}

TEST_CASE("the servers in the settings of Unix DHCP servers are reserved") {
  check_reserved(R"(subnet 10.7.0.0 netmask 255.255.255.0 {
  range 10.7.0.100 10.7.0.110;
  option ntp-servers 10.7.0.4, 10.7.0.100, 192.0.2.4;
  option broadcast-address 10.7.0.255;
}
failover peer "a" { peer address 10.7.0.6; })",
                 "10.7.0.4 10.7.0.6 192.0.2.4 ");
  const std::string range = "dhcp-range=10.7.0.9,10.7.0.20,255.255.255.0\n";
  check_reserved(range + "server=/lab/10.7.0.4#53\n", "10.7.0.4 ");
  check_warnings(range + "bogus-nxdomain=10.7.0.4\n", {"bogus-nxdomain names 10.7.0.4,"});
  check_reserved(R"({"Dhcp4": {"subnet4": [{"subnet": "10.7.0.0/24"}],
"hooks-libraries": [{"parameters": {"url": "http://10.7.0.4:8000/", "password": "10.7.0.5"}}]}})",
                 "10.7.0.4 ");
}

TEST_CASE("scattered hosts of both families are remembered for the check of skipped addresses") {
  transfer::SkippedAddresses skipped;
  for (const char* cidr : {"2001:db8:0:1::/64", "10.0.0.0/24"})
    skipped.add_row(transfer::NetworkRow{.prefix = *ipam::parse_prefix(cidr)});
  for (const char* ip : {"2001:db8:0:1:8000::9", "10.0.0.9", "10.0.0.5", "10.0.0.6", "10.0.0.3"}) {
    transfer::AllocationRow host;
    host.first = host.last = ipam::parse_address(ip).value();
    skipped.add_row(host);
    skipped.add_text({1, "", "a note", std::nullopt}, ip, false);
  }
  skipped.add_text({2, "", "a note", std::nullopt},
                   "10.0.0.7 2001:db8:0:1::9 2001:db8:0:2::9 10.0.1.7", false);
  const auto warnings = skipped.warnings(10);
  REQUIRE(warnings.size() == 2);
  check_parts(warnings[0].text + warnings[1].text, {"10.0.0.7,", "2001:db8:0:1::9,"});
}

TEST_CASE("the skipped commands of RouterOS name free addresses, but secrets do not") {
  check_warnings(R"(/ip address
add address=10.7.0.1/24 interface=lan network=10.7.0.0
/interface wireguard peers
add allowed-address=10.7.0.2/32,0.0.0.0/0 comment="was 10.7.0.90"
/ppp secret add password="a 10.7.0.91" local-address=10.7.0.1 remote-address=10.7.0.3
/ip dhcp-server network add address=10.7.0.0/24 dns-server=10.7.0.4,192.0.2.53
/ip firewall nat
add src-address=10.7.0.0/24 to-addresses=10.7.0.20-10.7.0.29
/snmp community set [ find default=yes ] addresses=10.7.0.5/32
/ipv6 pool add name=six prefix=2001:db8:7::/48 prefix-length=56
)",
                 {"a WireGuard peer names 10.7.0.2,", "a PPP user or profile names 10.7.0.3,",
                  "names 10.7.0.20-10.7.0.29,", "names 10.7.0.5,",
                  "uses 2001:db8:7::/48, which is not imported"});
}

TEST_CASE("the tunnel networks and pools of a firewall are reported") {
  check_warnings(
      R"(<pfsense>
<interfaces><lan><ipaddr>10.7.0.1</ipaddr><subnet>24</subnet></lan></interfaces>
<nat><rule><target>10.7.0.8</target><created><username>a@10.7.0.90</username></created></rule></nat>
<openvpn><openvpn-server><tunnel_network>10.8.0.0/24</tunnel_network></openvpn-server></openvpn>
<ipsec><client><pool_address>10.8.1.0</pool_address><pool_netbits>25</pool_netbits></client></ipsec>
<l2tp><remoteip>10.8.2.16</remoteip><n_l2tp_units>5</n_l2tp_units><secret>10.7.0.91</secret></l2tp>
<dhcpdv6><lan><range><from>::10</from><to>::20</to></range></lan></dhcpdv6>
<installedpackages><wireguard><tunnels><item><addresses>
<row><address>10.8.3.1</address><mask>24</mask></row>
</addresses></item></tunnels></wireguard></installedpackages></pfsense>)",
      {"a NAT rule names 10.7.0.8,", "OpenVPN uses 10.8.0.0/24,", "IPsec uses 10.8.1.0/25,",
       "uses 10.8.2.16-10.8.2.20,", "range ::10-::20 is not", "WireGuard uses 10.8.3.0/24,"});
  // The first tunnel is assigned to an interface, so its network is imported.
  check_warnings(R"(<opnsense>
<interfaces><opt1><ipaddr>10.8.4.1</ipaddr><subnet>24</subnet></opt1></interfaces>
<OPNsense><wireguard><server><servers>
<server><tunneladdress>10.8.4.1/24</tunneladdress></server>
<server><tunneladdress>10.8.5.1/24</tunneladdress></server></servers></server>
<client><clients><client><tunneladdress>10.8.4.2/32</tunneladdress></client></clients></client>
</wireguard></OPNsense></opnsense>)",
                 {"WireGuard uses 10.8.5.0/24,", "WireGuard names 10.8.4.2,"});
}

TEST_CASE("the skipped options of OpenWrt name free addresses, and each lost pool is reported") {
  check_warnings(R"(config interface 'vpn'
  option proto 'wireguard'
  list addresses '10.7.0.1/24'
  option private_key '10.7.0.91'
config wireguard_vpn
  list allowed_ips '10.7.0.2/32'
config dhcp
  option interface 'a'
config dhcp
  option interface 'b'
)",
                 {"a WireGuard peer names 10.7.0.2,", "pool in line 7", "pool in line 9"});
}

TEST_CASE("the options of Windows DHCP reserve addresses, but exclusions and old leases do not") {
  check_reserved(R"(dhcp server add scope 10.7.0.0 255.255.255.0 "Lab" ""
dhcp server scope 10.7.0.0 add iprange 10.7.0.2 10.7.0.200
dhcp server scope 10.7.0.0 add excluderange 10.7.0.2 10.7.0.9
dhcp server set optionvalue 42 IPADDRESS "10.7.0.4" "10.7.0.50"
)",
                 "10.7.0.4 ");
  check_reserved(R"(<DHCPServer><IPv4><Scopes><Scope><ScopeId>10.7.0.0</ScopeId>
<SubnetMask>255.255.255.0</SubnetMask>
<StartRange>10.7.0.2</StartRange><EndRange>10.7.0.99</EndRange>
<ExclusionRanges><IPRange><StartRange>10.7.0.2</StartRange><EndRange>10.7.0.9</EndRange></IPRange>
</ExclusionRanges>
<OptionValues>
<OptionValue><OptionId>6</OptionId><Value>10.7.0.4</Value></OptionValue></OptionValues>
<Leases><Lease><IPAddress>10.7.0.5</IPAddress><AddressState>Expired</AddressState></Lease></Leases>
</Scope></Scopes></IPv4></DHCPServer>)",
                 "10.7.0.4 ");
}

TEST_CASE("a skipped NetBox record names free addresses, but the change log does not") {
  check_warnings(R"([{"model": "ipam.prefix", "pk": 1, "fields": {"prefix": "10.7.0.0/24"}},
{"model": "extras.configcontext", "pk": 1, "fields": {"data": {"ntp": ["10.7.0.4"]}}},
{"model": "extras.objectchange", "pk": 1, "fields": {"object_repr": "10.7.0.5/24"}}])",
                 {"names 10.7.0.4,"});
}

TEST_CASE("the VRFs of a router are never merged silently") {
  const auto router = [](std::string_view vrfs, std::string_view second) {
    return fmt::format(
        "/ip address\nadd address=10.7.0.1/24 interface=e1\nadd address={} interface=e2\n"
        "/ipv6 address\nadd address=fe80::1 interface=e1\nadd address=fe80::1 interface=e2\n{}\n",
        second, vrfs);
  };
  for (const std::string_view vrfs :
       {"/ip vrf add name=red interfaces=e9,e2", "/ip route vrf add routing-mark=red interfaces=e2",
        "/ip vrf add name=red interfaces=l\n/interface list member add list=l interface=e2"}) {
    check_parts(report_of(router(vrfs, "10.7.0.129/25")).errors,
                {R"(10.7.0.128/25 in the VRF "red" overlaps 10.7.0.0/24 in the VRF "main")"});
    check_warnings(router(vrfs, "10.7.1.1/24"), {R"(the router has the VRF "red", but)"});
  }
  check_warnings(router("", "10.7.0.2/24"), {});
  check_parts(report_of("config device\n option type 'vrf'\n option name 'red'\n list ports 'e2'\n"
                        "config interface 'a'\n option device 'e1'\n option ipaddr '10.7.0.1/24'\n"
                        "config interface 'b'\n option device 'e2'\n option ipaddr '10.7.0.2/24'\n")
                  .errors,
              {R"(in the VRF "red" overlaps)"});
}

TEST_CASE("a neighbor table or a list of addresses from several VRFs gets a warning") {
  const auto table = [](std::string_view vrf, int host) {
    return fmt::format(
        "VRF: {0}\nAddress  Age (sec)  Hardware Addr  Interface\n"
        "10.7.0.{1}  0:00:07  0000.5e00.530{1}  Vlan7\n",
        vrf, host);
  };
  check_warnings(table("red", 1), {});
  check_warnings(table("red", 1) + table("blue", 2), {"several VRFs"});
  const std::string column =
      "IPv4 Address  MAC  Port  State  VRF\n10.7.0.1  00:00:5e:00:53:01  vlan7  reachable  red\n"
      "10.7.0.2  00:00:5e:00:53:02  vlan8  reachable  ";
  check_warnings(column + "red\n", {});
  check_warnings(column + "blue\n", {"several VRFs"});
  check_warnings(R"({"results": [
{"address": "10.7.0.1/24", "parent": {"namespace": {"id": "a"}}},
{"address": "10.7.0.2/24", "parent": {"namespace": {"id": "b"}}}]})",
                 {"several namespaces"});
}

TEST_CASE("the ARP tables of switches and firewalls are detected by their columns") {
  for (const std::string_view table :
       {"Address  Age (sec)  Hardware Addr  Interface\n10.7.0.5  N/A  0000.5e00.5305  Vlan7, Po1\n",
        "MAC Address  Address  Name  Interface  Flags\n"
        "00:00:5e:00:53:05 10.7.0.5  10.7.0.5  ge-0/0/1.0  none\n",
        " IP ARP table\n\n IP Address  MAC Address  Type  Port\n 10.7.0.5  00005e-005305  dynamic "
        "A1\n",
        "default timeout: 1800 seconds\n\ninterface  ip address  hw address  port  status  ttl\n"
        "ethernet1/2  10.7.0.5  00:00:5e:00:53:05  ethernet1/2  c  900\n"}) {
    CAPTURE(table);
    CHECK(report_of(table).format == Format::neighbors);
    CHECK(report_of(table).row_count == 1);
  }
  for (const std::string_view table :
       {"inside 10.7.0.5 0000.5e00.5305 41\n", "10.7.0.5  00005e-005305  dynamic  A1\n"}) {
    check_parts(report_of(table).errors, {"as neighbors"});
    CHECK(report_of(table).errors.find("openwrt") == std::string::npos);
  }
  CHECK(report_of("10.7.0.5 db-01.cafe.face\n").format == Format::hosts);
  CHECK(report_of("IP\tMAC\tPort\n10.7.0.5\t00:00:5e:00:53:05\t3\n").format == Format::csv);
  CHECK(report_of("IP  Name  MAC  Port\n10.7.0.5  web  00:00:5e:00:53:05  p3\n").format !=
        Format::neighbors);
}

TEST_CASE("missing pages and errors of NetBox's API are refused") {
  const auto page = [](int id, std::string_view count, std::string_view next) {
    return fmt::format(
        R"({{"count": {1}, "next": {2}, "results": [{{"id": {0}, "prefix": "10.7.{0}.0/24"}}]}})",
        id, count, next);
  };
  const std::string first = page(1, "2", R"("http://netbox.test/?offset=1")");
  check_parts(report_of(first).errors, {"MAX_PAGE_SIZE", "\"next\""});
  for (const std::string& text : {first, first + first, page(2, "2", "null")})
    check_parts(report_of(text).errors, {"only 1 of the 2 objects"});
  check_warnings(first + page(2, "2", "null"), {});
  check_parts(report_of(page(1, "null", R"("http://netbox.test/?start=2")")).errors,
              {"further pages"});
  const std::string error = R"({"detail": "Invalid token"})";
  for (const std::string& text : {error, first + error})
    check_parts(report_of(text).errors, {R"(returned the error "Invalid token")"});
}

TEST_CASE("a failed zone transfer is refused, and an unfinished one gets a warning") {
  const std::string heading = "\n; <<>> DiG 9.18.1 <<>> @ns.a.test a.test AXFR\n";
  const std::string soa = "a.test. 60 IN SOA ns.a.test. h.a.test. 1 2 3 4 5\n";
  const std::string begun = heading + soa + "w.a.test. 60 IN A 10.7.0.5\n";
  const std::string lost = ";; communications error to 192.0.2.53#53: end of file\n";
  check_warnings(begun + soa, {});
  check_warnings(lost + begun + soa, {});
  check_warnings(begun, {"does not end with its SOA record"});
  for (const std::string& text :
       {heading + "; Transfer failed.\n", begun + soa + heading + "; Transfer failed.\n",
        begun + lost, std::string(";; no servers could be reached\n")})
    check_parts(report_of(text).errors, {"the zone transfer failed"});
  check_parts(report_of(heading).errors, {"returned no records"});
  check_parts(report_of({"\0\0\0\2\0\0\0\1abcd", 12}).errors, {"named-compilezone"});
}

}  // namespace
}  // namespace import_gaps_tests
