// Tests the exports for DHCP servers, and the MAC addresses that they rely on.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include "harness.hpp"

using namespace api_test;

namespace {

void dhcp_create(World& world, const std::string& target, const std::string& body) {
  const http::Response response = world.perform(post(target, body));
  CAPTURE(response.body);
  REQUIRE(response.status == 201);
}

void dhcp_host(World& world, int network, const std::string& ip, const std::string& mac,
               const std::string& hostname = "") {
  dhcp_create(world, "allocations",
              fmt::format(R"({{"network_id":"net-{}","ip":"{}","force":true,"hostname":"{}",)"
                          R"("metadata":{{"mac":"{}"}}}})", network, ip, hostname, mac));
}

std::string dhcp_file(World& world, const std::string& query) {
  const http::Response response = world.perform(get("export?format=" + query));
  REQUIRE(response.status == 200);
  return streamed(response);
}

// Returns the file without its comment lines. The "# left out: " comments are kept, but are
// truncated after the address.
std::string dhcp_lines(const std::string& file) {
  std::string lines;
  for (std::size_t at = 0; at < file.size(); at = file.find('\n', at) + 1) {
    const std::string line = file.substr(at, file.find('\n', at) - at);
    if (line.starts_with("# left out: ")) lines += line.substr(0, line.find(':', 12)) + "\n";
    if (!line.starts_with('#')) lines += line + "\n";
  }
  return lines;
}

void fill_for_dhcp(World& world) {
  dhcp_create(world, "networks", R"({"cidr":"10.0.2.0/24","tags":["dhcp"]})");
  dhcp_create(world, "networks", R"({"cidr":"10.0.0.0/23","tags":["dhcp"],"gateway":"10.0.0.10"})");
  dhcp_create(world, "networks", R"({"cidr":"10.0.1.0/24","tags":["dhcp"]})");
  dhcp_create(world, "networks", R"({"cidr":"10.0.3.0/24","tags":["lab"]})");
  dhcp_create(world, "networks/net-2/reservations",
              R"({"start":"10.0.0.10","end":"10.0.0.20","tags":["dhcp"]})");
  dhcp_create(world, "networks/net-2/reservations", R"({"start":"10.0.0.30"})");
  dhcp_create(world, "networks/net-3/reservations", R"({"start":"10.0.1.50","tags":["dhcp"]})");
  dhcp_host(world, 3, "10.0.1.5", "0200.0000.0001", "web.example.com");
  dhcp_host(world, 2, "10.0.0.12", "02:00:00:00:00:01");
  dhcp_host(world, 2, "10.0.0.15", "02:00:00:00:00:02", "ignore");
  dhcp_host(world, 2, "10.0.0.40", "ff:ff:ff:ff:ff:ff");
  dhcp_create(world, "allocations",
              R"({"network_id":"net-2","ip":"10.0.0.19","count":3,"force":true})");
  dhcp_host(world, 1, "10.0.2.5", "02:00:00:00:00:01", "12h");
  dhcp_host(world, 4, "10.0.3.5", "02:00:00:00:00:03");
}

}  // namespace

TEST_CASE("the Kea export has outermost subnets whose pools avoid addresses in use") {
  World world;
  fill_for_dhcp(world);
  CHECK(dhcp_lines(dhcp_file(world, "kea")) == R"([
  {
    "id": 167772160,
    "subnet": "10.0.0.0/23",
    "option-data": [{"name": "routers", "data": "10.0.0.10"}],
# left out: 10.0.0.12
    "pools": [
      {"pool": "10.0.0.11 - 10.0.0.11"},
      {"pool": "10.0.0.13 - 10.0.0.14"},
      {"pool": "10.0.0.16 - 10.0.0.18"},
      {"pool": "10.0.1.50 - 10.0.1.50"}
    ],
    "reservations": [
      {"hw-address": "02:00:00:00:00:02", "ip-address": "10.0.0.15"},
      {"hw-address": "02:00:00:00:00:01", "ip-address": "10.0.1.5", "hostname": "web.example.com"}
    ]
  },
  {
    "id": 167772672,
    "subnet": "10.0.2.0/24",
    "pools": [],
    "reservations": [
      {"hw-address": "02:00:00:00:00:01", "ip-address": "10.0.2.5"}
    ]
  }
]
)");
}

TEST_CASE("the dnsmasq export withholds every pool address that is in use without a host") {
  World world;
  fill_for_dhcp(world);
  CHECK(dhcp_lines(dhcp_file(world, "dnsmasq")) ==
        "# left out: 10.0.0.12\nid:ipam-10.0.0.10,10.0.0.10\nid:ipam-10.0.0.12,10.0.0.12\n"
        "02:00:00:00:00:02,10.0.0.15\nid:ipam-10.0.0.19,10.0.0.19\nid:ipam-10.0.0.20,10.0.0.20\n"
        "02:00:00:00:00:01,10.0.1.5,web\n02:00:00:00:00:01,10.0.2.5\n");
  CHECK(dhcp_lines(dhcp_file(world, "dnsmasq&tag=lab")) == "02:00:00:00:00:03,10.0.3.5\n");
}

TEST_CASE("the dhcpd export warns of everything inside a pool, but keeps the hosts") {
  World world;
  fill_for_dhcp(world);
  CHECK(dhcp_lines(dhcp_file(world, "dhcpd")) ==
        "# left out: 10.0.0.10\n# left out: 10.0.0.12\n# left out: 10.0.0.12\n"
        "# left out: the exclusion of 10.0.0.15\n# left out: 10.0.0.19-10.0.0.21\n"
        "host ipam-10-0-0-15 { hardware ethernet 02:00:00:00:00:02; fixed-address 10.0.0.15; }\n"
        "host ipam-10-0-1-5 { hardware ethernet 02:00:00:00:00:01; fixed-address 10.0.1.5; "
        "option host-name \"web.example.com\"; }\n"
        "host ipam-10-0-2-5 { hardware ethernet 02:00:00:00:00:01; fixed-address 10.0.2.5; }\n");
}

TEST_CASE("a DHCP export leaves out the network address of a subnet") {
  World world;
  dhcp_create(world, "networks", R"({"cidr":"10.0.0.0/24","tags":["dhcp"],"pool":true})");
  dhcp_host(world, 1, "10.0.0.0", "02:00:00:00:00:01");
  dhcp_host(world, 1, "10.0.0.1", "02:00:00:00:00:01");
  CHECK(dhcp_lines(dhcp_file(world, "dnsmasq")) ==
        "# left out: 10.0.0.0\n02:00:00:00:00:01,10.0.0.1\n");
}

TEST_CASE("a DHCP export needs a tagged IPv4 network in its VRF, and accepts no other filter") {
  World world;
  dhcp_create(world, "vrfs", R"({"name":"blue"})");
  dhcp_create(world, "networks", R"({"cidr":"10.0.0.0/24","tags":["dhcp"],"vrf":"blue"})");
  dhcp_create(world, "networks", R"({"cidr":"2001:db8::/64","tags":["dhcp"]})");
  CHECK(reason(world, get("export?format=kea")) == "NETWORK_NOT_FOUND");
  CHECK(reason(world, get("export?format=kea&vrf=blue&tag=dhpc")) == "NETWORK_NOT_FOUND");
  CHECK(dhcp_file(world, "kea&vrf=blue").find("10.0.0.0/24") != std::string::npos);
  for (const std::string filter :
       {"within=10.0.0.0/25", "network_id=net-1", "site=a", "at=1", "tag=dhcp&tag=a"})
    CHECK(reason(world, get("export?format=kea&vrf=blue&" + filter)) == "INVALID_PARAMETER");
}

TEST_CASE("a large DHCP export comes in pieces and shows one revision") {
  World world;
  dhcp_create(world, "networks", R"({"cidr":"10.0.0.0/16","tags":["dhcp"]})");
  for (int i = 0; i < 2; ++i)
    dhcp_create(world, "allocations", R"({"network_id":"net-1","count":600,"contiguous":false})");
  dhcp_create(world, "networks/net-1/reservations",
              R"({"start":"10.0.0.1","end":"10.0.9.0","tags":["dhcp"]})");
  const std::string before = dhcp_file(world, "dnsmasq");
  CHECK(std::ranges::count(before, '\n') == 1 + 1200);
  const http::Response response = world.perform(get("export?format=dnsmasq"));
  std::string first;
  response.stream->next([&first](const http::BodySource::Piece& piece) {
    CHECK(piece.after == http::BodySource::After::more);
    first = piece.bytes;
  });
  REQUIRE(world.perform(post("allocations/alloc-1200/release")).status == 204);
  CHECK(first + streamed(response) == before);
}

TEST_CASE("mac must be the address of one interface, on a single IP address") {
  World world;
  dhcp_create(world, "networks", R"({"cidr":"10.0.0.0/24"})");
  for (const std::string fields : {R"("mac":"01:00:5e:00:00:01")", R"("mac":"0000.0000.0000")",
                                   R"("mac":"02:00:00:00:00:01","count":2)"})
    CHECK(reason(world, post("allocations", R"({"network_id":"net-1",)" + fields + "}")) ==
          "INVALID_FIELD");
  dhcp_create(world, "allocations", R"({"network_id":"net-1","count":2})");
  CHECK(reason(world, patch("allocations/alloc-1", R"({"mac":"020000000001"})")) ==
        "INVALID_FIELD");
  CHECK(patch(world, "allocations/alloc-1", R"({"mac":null})").status == 200);
}

TEST_CASE("the export for DHCPv6 has one identifier for each host, and the oldest host wins") {
  World world;
  dhcp_create(world, "networks", R"({"cidr":"2001:db8::/64","tags":["dhcp"],)"
                                 R"("gateway":"2001:db8::1","quarantine_seconds":60,"metadata":)"
                                 R"({"dhcp.lease":"1600","dhcp.domain":"a.test"}})");
  dhcp_create(world, "networks", R"({"cidr":"10.0.0.0/24","tags":["dhcp"]})");
  dhcp_create(world, "networks/net-1/reservations",
              R"({"start":"2001:db8::1","end":"2001:db8::ffff:ffff:ffff:ffff","tags":["dhcp"]})");
  const auto host = [&world](std::string_view part, std::string_view metadata) {
    dhcp_create(world, "allocations",
                fmt::format(R"({{"network_id":"net-1","ip":"2001:db8::{}","force":true,)"
                            R"("metadata":{{{}}}}})", part, metadata));
  };
  host("8000:0:0:0", "");
  host("2", R"("duid":"0-3-0-1-2-0-0-0-0-A","mac":"02:00:00:00:00:01")");
  host("3", R"("duid":"0003000102000000000a")");
  host("4", R"("mac":"02:00:00:00:00:01")");
  host("5", R"("mac":"02:00:00:00:00:0a")");
  host("6", R"("duid":"00:01","mac":"02:00:00:00:00:06")");
  host("7", R"("mac":"02:00:00:00:00:07")");
  REQUIRE(world.perform(post("allocations/alloc-1/release", "{}")).status < 300);
  CHECK(dhcp_lines(dhcp_file(world, "kea6")) == R"([
  {
    "id": 385304551,
    "subnet": "2001:db8::/64",
    "valid-lifetime": 1600,
    "preferred-lifetime": 1000,
    "rebind-timer": 800,
    "renew-timer": 500,
    "option-data": [{"name": "domain-search", "data": "a.test"}],
# left out: 2001
# left out: 2001
# left out: 2001
# left out: 2001
    "pools": [
      {"pool": "2001:db8::8 - 2001:db8::7fff:ffff:ffff:ffff"},
      {"pool": "2001:db8::8000:0:0:1 - 2001:db8::ffff:ffff:ffff:ffff"}
    ],
    "reservations": [
      {"duid": "00:03:00:01:02:00:00:00:00:0a", "ip-addresses": ["2001:db8::2"]},
      {"hw-address": "02:00:00:00:00:07", "ip-addresses": ["2001:db8::7"]}
    ]
  }
]
)");
  CHECK_FALSE(dhcp_file(world, "kea").contains("2001"));
}
