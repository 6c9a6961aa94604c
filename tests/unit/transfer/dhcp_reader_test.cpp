// Tests reading realistic DHCP server configurations and hosts files.
#include <doctest/doctest.h>

#include <string>

#include "read.hpp"
#include "transfer/rows/plan.hpp"

namespace {

using namespace transfer;

// Returns "10.0.0.5 name" for each allocation.
std::string hosts_of(const Read& read) {
  std::string all;
  for (const ReadError& error : read.errors) all += error.text + "\n";
  for (const Row& row : read.rows)
    if (const auto* host = std::get_if<AllocationRow>(&row.object))
      all += ipam::to_string(host->first) + " " + host->hostname + "\n";
  return all;
}

const ipam::Metadata& metadata_of(const Read& read, std::size_t row) {
  return std::get<AllocationRow>(read.rows.at(row).object).metadata;
}

TEST_CASE("an address has several names in a hosts file, in one line or in several") {
  const Read hosts = read(Format::hosts, "10.0.0.5 web web1\n::1 localhost\n10.0.0.6 db # x\n"
                                         "10.0.0.5 www web # y\n10.0.0.5 old\n");
  CHECK(hosts_of(hosts) == "10.0.0.5 web\n10.0.0.6 db\n");
  CHECK(metadata_of(hosts, 0) == ipam::Metadata{{"aliases", "web1 www old"}});
  CHECK(errors_of(Format::hosts, "web 10.0.0.5\n") == "1: \"web\" is not an IP address\n");
}

TEST_CASE("a MAC address after a hostname is not an alias") {
  const Read hosts = read(Format::hosts, "10.0.0.5\tswx\t00:11:22:33:44:10\t3f2a9c0b1d4e\n");
  CHECK(metadata_of(hosts, 0) ==
        ipam::Metadata{{"aliases", "3f2a9c0b1d4e"}, {"mac", "00:11:22:33:44:10"}});
}

TEST_CASE("dnsmasq: hosts in all notations; a mask of a range says which network it is in") {
  const std::string text =
      "# office\ndomain-needed\ninterface=eth0\n"
      "dhcp-range=set:red,10.0.0.50,10.0.0.150,255.255.255.0,12h\n"
      "dhcp-range=2001:db8::2, 2001:db8::500, 64, 12h\n"
      "dhcp-range=2001:db8::, ra-only\n"
      "dhcp-host=00:1c:c4:78:ec:46,00:1c:c4:78:ec:47,10.0.0.9\n"
      "dhcp-host=00:1c:c4:78:ec:48,3com,10.0.0.10,[2001:db8::10],45m\n"
      "dhcp-host=bert,10.0.0.11,infinite\n"
      "dhcp-host=00:1c:c4:78:ec:49,ignore\n"
      "dhcp-host=id:01:02:02:04,10.0.0.12\n";
  CHECK(recognise(text) == Format::dnsmasq);
  const Read all = read(Format::automatic, text);
  CHECK(hosts_of(all) ==
        "10.0.0.9 \n10.0.0.10 3com\n2001:db8::10 3com\n10.0.0.11 bert\n10.0.0.12 \n");
  CHECK(all.rows[0].object == Object(NetworkRow{.prefix = *ipam::parse_prefix("10.0.0.0/24"),
                                                .tags = {"dhcp"},
                                                .is_implied = true}));
  CHECK(std::get<NetworkRow>(all.rows[1].object).prefix == *ipam::parse_prefix("2001:db8::/64"));
  CHECK(metadata_of(all, 4) ==
        ipam::Metadata{{"mac", "00:1c:c4:78:ec:46"}, {"more_macs", "00:1c:c4:78:ec:47"}});
  CHECK(metadata_of(all, 8) == ipam::Metadata{{"dnsmasq", "id:01:02:02:04"}});
  CHECK(all.ignored == std::vector<Ignored>{{"dhcp-host without an address", 1},
                                            {"domain-needed", 1},
                                            {"interface", 1}});
}

TEST_CASE("dhcpd: groups, pools, shared networks, names where addresses are expected") {
  const std::string text =
      "option domain-name \"a \\\"quoted\\\" # name\";\n"
      "host fantasia { hardware ethernet 08:00:07:26:c0:a5; fixed-address 10.5.5.7; }\n"
      "host byname { fixed-address fantasia.example.com; }\n"
      "shared-network floor {\n"
      "  subnet 10.0.28.0 netmask 255.255.255.0 { option routers rtr.example.com; }\n"
      "  subnet 10.0.29.0 netmask 255.255.255.0 {\n    option routers 10.0.29.1, 10.0.29.2;\n"
      "    pool { allow members of \"foo\"; range 10.0.29.10 10.0.29.230; }\n  }\n}\n"
      "group { host printer { fixed-address 10.0.29.5, 10.0.28.5; } }\n";
  const Read all = read(Format::automatic, text);
  CHECK(hosts_of(all) == "10.5.5.7 fantasia\n10.0.29.5 printer\n10.0.28.5 printer\n");
  REQUIRE(all.rows.size() == 7);
  const NetworkRow& named = std::get<NetworkRow>(all.rows[0].object);
  CHECK_FALSE(named.gateway);
  CHECK(named.metadata == ipam::Metadata{{"routers", "rtr.example.com"},
                                         {"shared network", "floor"}});
  const NetworkRow& second = std::get<NetworkRow>(all.rows[1].object);
  CHECK(second.gateway == *ipam::parse_address("10.0.29.1"));
  CHECK(second.metadata == ipam::Metadata{{"more routers", "10.0.29.2"},
                                          {"shared network", "floor"}});
}

TEST_CASE("Kea: comments, shared networks, options by their number, notes of people") {
  const std::string text = R"(// Kea's "own" notation
{ # comment
  "Dhcp4": { /* several
    lines */
    "shared-networks": [ { "name": "floor", "subnet4": [
      { "subnet": "192.0.2.0/24", "comment": "Office # 1", "user-context": {"site": "Berlin"},
        "pools": [ { "pool": "192.0.2.208/28" } ],
        "option-data": [ { "code": 3, "data": "192.0.2.1" } ],
        "reservations": [ { "client-id": "01:11", "ip-address": "192.0.2.6",
                            "user-context": {"comment": "Boss"} },
                          { "duid": "01:02", "hostname": "none" }, ] } ] } ] } })";
  CHECK(recognise(text) == Format::kea);
  const Read all = read(Format::automatic, text);
  REQUIRE(all.errors.empty());
  REQUIRE(all.rows.size() == 3);
  const NetworkRow& network = std::get<NetworkRow>(all.rows[0].object);
  CHECK(network.description == "Office # 1");
  CHECK(network.gateway == *ipam::parse_address("192.0.2.1"));
  CHECK(network.metadata == ipam::Metadata{{"shared network", "floor"}, {"site", "Berlin"}});
  CHECK(std::get<ReservationRow>(all.rows[1].object).last == *ipam::parse_address("192.0.2.223"));
  CHECK(std::get<AllocationRow>(all.rows[2].object).description == "Boss");
  CHECK(all.ignored == std::vector<Ignored>{{"host without a fixed address", 1}});
}

}  // namespace
