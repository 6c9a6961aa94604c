// Tests that the configuration formats of DHCP servers and routers give the same rows for the same
// site. The formats may differ only as the inventory's rules allow.
#include "transfer/inventory/inventory.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "transfer/reader.hpp"

namespace {

using namespace transfer;

// Writes one line for each row. Descriptions and reasons are omitted, because each format generates
// its own.
std::string site_rows(const Findings& findings) {
  std::string text;
  for (const ReadError& error : findings.errors()) text += error.text + "\n";
  for (const Row& row : findings.rows()) {
    if (const auto* network = std::get_if<NetworkRow>(&row.object))
      text += fmt::format("network {} via {}\n", to_string(network->prefix),
                          network->gateway ? to_string(*network->gateway) : "nothing");
    if (const auto* range = std::get_if<ReservationRow>(&row.object))
      text += fmt::format("reservation {}-{}\n", to_string(range->first), to_string(range->last));
    if (const auto* host = std::get_if<AllocationRow>(&row.object)) {
      text += "allocation " + to_string(host->first);
      if (!host->hostname.empty()) text += " " + host->hostname;
      for (const auto& [key, value] : host->metadata) text += fmt::format(" {}={}", key, value);
      text += "\n";
    }
  }
  return text;
}

std::string site_rows(Format format, std::string_view text) {
  Reader reader(format);
  reader.feed(text);
  reader.finish();
  return site_rows(reader.findings());
}

bool has_site_warning(const Findings& findings, std::string_view part) {
  return std::ranges::any_of(findings.warnings(), [part](const ReadError& warning) {
    return warning.text.contains(part);
  });
}

// The site has one subnet with a router and a pool, a printer, and a laptop with two network cards.
const std::vector<std::pair<Format, std::string_view>> site_files = {
    {Format::dhcpd, R"(subnet 10.7.0.0 netmask 255.255.255.0 {
  option routers 10.7.0.1;
  range 10.7.0.100 10.7.0.149;
}
host printer { hardware ethernet 0:0:5e:0:53:a; fixed-address 10.7.0.10; }
host laptop { hardware ethernet 00:00:5e:00:53:0b; fixed-address 10.7.0.11; }
host laptop { hardware ethernet 00:00:5E:00:53:0C; fixed-address 10.7.0.11; }
)"},
    {Format::dnsmasq, R"(dhcp-range=10.7.0.100,10.7.0.149,255.255.255.0
dhcp-option=option:router,10.7.0.1
dhcp-host=00:00:5e:00:53:0a,printer,10.7.0.10
dhcp-host=00:00:5e:00:53:0b,00:00:5e:00:53:0c,laptop,10.7.0.11
)"},
    {Format::kea, R"({"Dhcp4": {"ip-reservations-unique": false, "subnet4": [{
  "subnet": "10.7.0.0/24", "pools": [{"pool": "10.7.0.100 - 10.7.0.149"}],
  "option-data": [{"name": "routers", "data": "10.7.0.1"}],
  "reservations": [
    {"hw-address": "00:00:5e:00:53:0a", "ip-address": "10.7.0.10", "hostname": "printer"},
    {"hw-address": "00:00:5e:00:53:0b", "ip-address": "10.7.0.11", "hostname": "laptop"},
    {"hw-address": "00:00:5e:00:53:0c", "ip-address": "10.7.0.11", "hostname": "laptop"}]}]}}
)"},
    {Format::windows_dhcp, R"(<DHCPServer><IPv4><Scopes><Scope>
<ScopeId>10.7.0.0</ScopeId><SubnetMask>255.255.255.0</SubnetMask>
<StartRange>10.7.0.100</StartRange><EndRange>10.7.0.149</EndRange>
<OptionValues><OptionValue><OptionId>3</OptionId><Value>10.7.0.1</Value></OptionValue>
</OptionValues><Reservations>
<Reservation><Name>printer</Name><IPAddress>10.7.0.10</IPAddress>
  <ClientId>00-00-5e-00-53-0a</ClientId></Reservation>
<Reservation><Name>laptop</Name><IPAddress>10.7.0.11</IPAddress>
  <ClientId>00-00-5e-00-53-0b</ClientId></Reservation>
<Reservation><Name>laptop</Name><IPAddress>10.7.0.11</IPAddress>
  <ClientId>00-00-5e-00-53-0c</ClientId></Reservation>
</Reservations></Scope></Scopes></IPv4></DHCPServer>
)"},
    {Format::windows_dhcp, R"(dhcp server add scope 10.7.0.0 255.255.255.0 "Site"
dhcp server scope 10.7.0.0 add iprange 10.7.0.2 10.7.0.149
dhcp server scope 10.7.0.0 add excluderange 10.7.0.2 10.7.0.99
dhcp server scope 10.7.0.0 set optionvalue 3 IPADDRESS "10.7.0.1"
dhcp server scope 10.7.0.0 add reservedip 10.7.0.10 00005e00530a "printer"
dhcp server scope 10.7.0.0 add reservedip 10.7.0.11 00005e00530b "laptop"
dhcp server scope 10.7.0.0 add reservedip 10.7.0.11 00005e00530c "laptop"
)"},
    {Format::pfsense, R"(<pfsense><interfaces>
<lan><if>em1</if><ipaddr>10.7.0.1</ipaddr><subnet>24</subnet></lan></interfaces>
<dhcpd><lan><range><from>10.7.0.100</from><to>10.7.0.149</to></range>
<staticmap><mac>00:00:5e:00:53:0a</mac><ipaddr>10.7.0.10</ipaddr><hostname>printer</hostname>
</staticmap>
<staticmap><mac>00:00:5e:00:53:0b</mac><ipaddr>10.7.0.11</ipaddr><hostname>laptop</hostname>
</staticmap>
<staticmap><mac>00:00:5e:00:53:0c</mac><ipaddr>10.7.0.11</ipaddr><hostname>laptop</hostname>
</staticmap></lan></dhcpd></pfsense>
)"},
    {Format::mikrotik, R"(/ip pool
add name=lan ranges=10.7.0.100-10.7.0.149
/ip dhcp-server network
add address=10.7.0.0/24 gateway=10.7.0.1
/ip dhcp-server lease
add address=10.7.0.10 mac-address=00:00:5E:00:53:0A
add address=10.7.0.11 mac-address=00:00:5E:00:53:0B
add address=10.7.0.11 mac-address=00:00:5E:00:53:0C
/ip dns static
add address=10.7.0.10 name=printer
add address=10.7.0.11 name=laptop
)"},
    {Format::openwrt, R"(config interface 'lan'
  option proto 'static'
  option ipaddr '10.7.0.1/24'
config dhcp 'lan'
  option interface 'lan'
  option start '100'
  option limit '50'
config host
  option name 'printer'
  option mac '00:00:5e:00:53:0a'
  option ip '10.7.0.10'
config host
  option name 'laptop'
  list mac '00:00:5e:00:53:0b'
  list mac '00:00:5e:00:53:0c'
  option ip '10.7.0.11'
)"}};

TEST_CASE("one site gives the same rows in the format of every DHCP server and router") {
  for (const auto& file : site_files) {
    CAPTURE(file.second);
    Reader reader(file.first);
    reader.feed(file.second);
    reader.finish();
    const Findings& findings = reader.findings();
    REQUIRE(site_rows(findings) ==
            "network 10.7.0.0/24 via 10.7.0.1\n"
            "reservation 10.7.0.100-10.7.0.149\n"
            "allocation 10.7.0.10 printer mac=00:00:5e:00:53:0a\n"
            "allocation 10.7.0.11 laptop mac=00:00:5e:00:53:0b more_macs=00:00:5e:00:53:0c\n");
    CHECK(has_site_warning(findings, "several MAC addresses"));
    // A RouterOS pool does not get the tag dhcp, because it may serve a VPN instead.
    std::vector<std::string> tags;
    if (file.first != Format::mikrotik) tags.emplace_back("dhcp");
    CHECK(std::get<NetworkRow>(findings.rows()[0].object).tags == tags);
    CHECK(std::get<ReservationRow>(findings.rows()[1].object).tags == tags);
  }
}

TEST_CASE("tables and hosts files also store further MAC addresses as more_macs") {
  const std::string expected =
      "allocation 10.7.0.11 laptop mac=00:00:5e:00:53:0b more_macs=00:00:5e:00:53:0c\n";
  CHECK(site_rows(Format::hosts, "10.7.0.11 laptop 00:00:5e:00:53:0b 0000.5e00.530c\n") ==
        expected);
  const auto table_rows = [](std::string_view cell) {
    return site_rows(Format::csv, fmt::format("ip,hostname,mac\n10.7.0.11,laptop,\"{}\"\n", cell));
  };
  for (const std::string_view separator : {" ", ", ", ";", " / ", "\n"})
    CHECK(table_rows(fmt::format("00-00-5E-00-53-0B{0}00:00:5e:00:53:0c{0}00005e00530b",
                                 separator)) == expected);
  CHECK(table_rows("00 00 5E 00 53 0B") == "allocation 10.7.0.11 laptop mac=00:00:5e:00:53:0b\n");
  CHECK(table_rows("00:00:5e:00:53:0b or unknown") ==
        "allocation 10.7.0.11 laptop mac=00:00:5e:00:53:0b or unknown\n");
}

TEST_CASE("an export keeps a list of MAC addresses that is stored as metadata") {
  CHECK(site_rows(Format::json, R"({"ip": "10.7.0.11",
      "metadata": {"mac": "00:00:5e:00:53:0b 00:00:5e:00:53:0c"}})") ==
        "allocation 10.7.0.11 mac=00:00:5e:00:53:0b 00:00:5e:00:53:0c\n");
}

ipam::Address site_address(std::string_view text) { return *ipam::parse_address(text); }

TEST_CASE("the two sets of rules differ in routers, overlaps, order and what is left out") {
  const auto rows_with = [](const InventoryRules& rules) {
    Findings findings(100);
    Inventory inventory(findings, rules);
    inventory.add_network(1, {*ipam::parse_prefix("10.7.0.0/24")});
    inventory.add_router(2, {site_address("10.7.0.2"), RouterRank::of_server});
    inventory.add_router(3, {site_address("10.7.0.1"), RouterRank::of_subnet});
    inventory.add_pool(4, {{site_address("10.7.0.100"), site_address("10.7.0.149")}});
    inventory.add_pool(5, {{site_address("10.7.0.140"), site_address("10.7.1.9")}});
    inventory.add_host(6, site_address("10.8.0.1"), {.name = "outside"});
    inventory.add_host(7, site_address("127.0.0.1"), {.name = "local"});
    inventory.add_host(8, site_address("10.7.0.12"), {.name = "none"});
    inventory.add_host(9, site_address("10.7.0.11"), {.identifiers = "01:02"});
    inventory.finish();
    return site_rows(findings);
  };
  CHECK(rows_with(dhcp_server_rules) ==
        "network 10.7.0.0/24 via 10.7.0.1\n"
        "reservation 10.7.0.100-10.7.0.149\n"
        "reservation 10.7.0.150-10.7.1.9\n"
        "allocation 10.8.0.1 outside\n"
        "allocation 127.0.0.1 local\n"
        "allocation 10.7.0.12\n"
        "allocation 10.7.0.11 mac=01:02\n"
        "reservation 10.7.0.2-10.7.0.2\n");
  CHECK(rows_with(device_rules) ==
        "network 10.7.0.0/24 via 10.7.0.1\n"
        "reservation 10.7.0.100-10.7.0.255\n"
        "allocation 10.7.0.2\n"
        "allocation 10.7.0.11 client_id=01:02\n"
        "allocation 10.7.0.12 none\n");
}

TEST_CASE("a MAC address is stored as mac even if another identifier comes first") {
  for (const InventoryRules& rules : {dhcp_server_rules, device_rules}) {
    Findings findings(100);
    Inventory inventory(findings, rules);
    inventory.add_host(1, site_address("10.7.0.11"), {.identifiers = "01:02"});
    inventory.add_host(2, site_address("10.7.0.11"), {.identifiers = "00:00:5e:00:53:0b"});
    inventory.finish();
    CHECK(site_rows(findings) == "allocation 10.7.0.11 client_id=01:02 mac=00:00:5e:00:53:0b\n");
  }
}

TEST_CASE("a host replaces the leases of its address, whether they come before or after it") {
  Findings findings(100);
  Inventory inventory(findings, dhcp_server_rules);
  const Lease lease{.hostname = "guest", .mac = "00:00:5e:00:53:0c"};
  inventory.add_lease(1, site_address("10.7.0.11"), lease);
  inventory.add_host(2, site_address("10.7.0.11"), {"laptop", "00:00:5e:00:53:0b"});
  inventory.add_lease(3, site_address("10.7.0.11"), lease);
  inventory.finish();
  CHECK(site_rows(findings) == "allocation 10.7.0.11 laptop mac=00:00:5e:00:53:0b\n");
}

TEST_CASE("an inventory stops reading at its limit on memory") {
  InventoryRules rules = device_rules;
  rules.memory_bytes_max = 1 << 20;
  Findings findings(100);
  Inventory inventory(findings, rules);
  const std::string text(600'000, 'a');
  inventory.add_host(1, site_address("10.7.0.11"), {.description = text});
  CHECK_FALSE(findings.is_over());
  inventory.add_host(2, site_address("10.7.0.11"), {.description = text});
  inventory.finish();
  CHECK(site_rows(findings) ==
        "the networks, ranges and hosts need more than 1 MiB of memory: split the file\n");
}

TEST_CASE("a range set equals a bit mask for all triples of small ranges") {
  constexpr unsigned size = 5;
  // Run the test at both ends of the address space. With the second origin, the last range ends at
  // the highest address.
  for (const ipam::U128 origin : {ipam::U128{0}, ipam::U128{0} - size}) {
    std::vector<Range> ranges;
    for (unsigned first = 0; first < size; ++first)
      for (unsigned last = first; last < size; ++last)
        ranges.push_back(
            {{ipam::Family::ipv6, origin + first}, {ipam::Family::ipv6, origin + last}});
    const auto mask_of = [origin](const std::vector<Range>& parts) {
      unsigned mask = 0;
      for (const Range& part : parts)
        mask += (2U << static_cast<unsigned>(part.last.value - origin)) -
                (1U << static_cast<unsigned>(part.first.value - origin));
      return mask;
    };
    std::size_t wrong_count = 0;
    for (const Range& a : ranges)
      for (const Range& b : ranges)
        for (const Range& c : ranges) {
          RangeSet set;
          unsigned held = 0;
          for (const Range& range : {a, b, c}) {
            const unsigned wanted = mask_of({range});
            const bool has_first = (held & mask_of({{range.first, range.first}})) != 0;
            RangeSet rest = set, new_part(std::vector{range});
            rest.remove(range);
            new_part.remove(set);
            if (set.contains(range.first) != has_first ||
                set.overlaps(range) != ((wanted & held) != 0) ||
                mask_of(rest.ranges()) != (held & ~wanted) ||
                mask_of(new_part.ranges()) != (wanted & ~held) ||
                mask_of(set.parts_inside(range)) != (wanted & held) ||
                mask_of(set.add(range)) != (wanted & ~held))
              ++wrong_count;
            held |= wanted;
          }
        }
    CHECK(wrong_count == 0);
  }
}

}  // namespace
