// Tests the DHCP settings of the address plan in the exports for DHCP servers.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include "harness.hpp"

using namespace api_test;

namespace {

// An address plan for these tests. Its networks get the ids net-1, net-2 and so on.
struct SettingsPlan {
  World world;
  int host_count = 0;

  void create(const std::string& target, const std::string& body) {
    const http::Response response = world.perform(post(target, body));
    CAPTURE(response.body);
    REQUIRE(response.status == 201);
  }
  void network(const std::string& cidr, bool is_tagged, const std::string& metadata = "") {
    create("networks", fmt::format(R"({{"cidr":"{}","tags":[{}],"metadata":{{{}}}}})", cidr,
                                   is_tagged ? R"("dhcp")" : "", metadata));
  }
  void host(int network_number, const std::string& ip, const std::string& metadata = "",
            const std::string& hostname = "") {
    create("allocations",
           fmt::format(R"({{"network_id":"net-{}","ip":"{}","force":true,"hostname":"{}",)"
                       R"("mac":"02:00:00:00:00:{:02}","metadata":{{{}}}}})",
                       network_number, ip, hostname, ++host_count, metadata));
  }
  std::string file(const std::string& format) {
    const http::Response response = world.perform(get("export?format=" + format));
    REQUIRE(response.status == 200);
    return streamed(response);
  }
};

std::size_t occurrences_in_export(const std::string& file, std::string_view text) {
  std::size_t count = 0;
  for (auto at = file.find(text); at != std::string::npos; at = file.find(text, at + 1)) ++count;
  return count;
}

}  // namespace

TEST_CASE("a DHCP subnet takes each setting from the nearest network, and none ends that") {
  SettingsPlan plan;
  plan.network("10.0.0.0/8", false,
               R"("dhcp.dns":" 10.0.0.53  10.0.1.53","dhcp.lease":"0600","dhcp.ntp":"10.0.0.1",)"
               R"("dns.domain":"other.test")");
  plan.network("10.1.0.0/16", false, R"("dhcp.ntp":"None","dhcp.domain":"Lab.Test.")");
  plan.network("10.1.0.0/24", true,
               R"("dhcp.lease":"60","dhcp.next-server":"10.0.0.9","dhcp.boot-file":"a/b.efi")");
  plan.network("10.2.0.0/24", true, R"("dhcp.dns":"none")");
  plan.network("192.0.2.0/24", true);
  CHECK(plan.file("kea") == R"([
  {
    "id": 167837696,
    "subnet": "10.1.0.0/24",
    "valid-lifetime": 60,
    "next-server": "10.0.0.9",
    "boot-file-name": "a/b.efi",
    "option-data": [{"name": "domain-name-servers", "data": "10.0.0.53, 10.0.1.53"},
      {"name": "domain-name", "data": "lab.test"}],
    "pools": [],
    "reservations": []
  },
  {
    "id": 167903232,
    "subnet": "10.2.0.0/24",
    "valid-lifetime": 600,
    "option-data": [{"name": "ntp-servers", "data": "10.0.0.1"}],
    "pools": [],
    "reservations": []
  },
  {
    "id": 3221225984,
    "subnet": "192.0.2.0/24",
    "pools": [],
    "reservations": []
  }
]
)");
}

TEST_CASE("DHCP settings are not inherited from another VRF") {
  SettingsPlan plan;
  plan.create("vrfs", R"({"name":"blue"})");
  plan.network("10.0.0.0/8", false, R"("dhcp.lease":"600")");
  plan.create("networks", R"({"cidr":"10.0.0.0/24","tags":["dhcp"],"vrf":"blue"})");
  CHECK(occurrences_in_export(plan.file("kea&vrf=blue"), "valid-lifetime") == 0);
}

TEST_CASE("a DHCP host takes boot settings from its allocation and then from its networks") {
  SettingsPlan plan;
  plan.network("10.0.0.0/23", true, R"("dhcp.boot-file":"all")");
  plan.network("10.0.0.0/25", false, R"("dhcp.next-server":"10.0.0.9","dhcp.lease":"600")");
  plan.host(2, "10.0.0.1");
  plan.host(2, "10.0.0.2", R"("dhcp.boot-file":"own","dhcp.next-server":"none")");
  plan.host(1, "10.0.1.3", R"("dhcp.boot-file":"none","dhcp.dns":"10.0.0.53")");
  const std::string file = plan.file("kea");
  for (const char* const text :
       {R"("10.0.0.1", "next-server": "10.0.0.9"})", R"("10.0.0.2", "boot-file-name": "own"})",
        R"("10.0.1.3"})", "# left out: dhcp.boot-file=none of 10.0.1.3:",
        "# left out: dhcp.dns of 10.0.1.3:", "# left out: dhcp.lease of 10.0.0.0/25:"}) {
    CAPTURE(text);
    CHECK(occurrences_in_export(file, text) == 1);
  }
  CHECK(occurrences_in_export(file, "valid-lifetime") == 0);
  CHECK(occurrences_in_export(plan.file("dhcpd"), "left out") == 0);
}

TEST_CASE("a host of dhcpd gets only its own valid boot settings, and only on request") {
  SettingsPlan plan;
  plan.network("10.0.0.0/24", true, R"("dhcp.boot-file":"all","dhcp.next-server":"wrong")");
  plan.host(1, "10.0.0.1");
  plan.host(1, "10.0.0.2", R"("dhcp.boot-file":"a\\b\\","dhcp.next-server":"10.0.0.9")", "web");
  plan.host(1, "10.0.0.3", R"("dhcp.boot-file":"none","dhcp.next-server":"none")");
  plan.host(1, "10.0.0.4", R"("dhcp.boot-file":"a\"; deny booting;\n","dhcp.dns":"wrong")");
  const std::string file = plan.file("dhcpd&boot_settings=true");
  for (const char* const text :
       {"10.0.0.1; }", R"("web"; next-server 10.0.0.9; filename "a\\b\\"; })",
        R"(10.0.0.3; next-server 0.0.0.0; filename ""; })", "10.0.0.4; }", "left out",
        "# left out: dhcp.boot-file of 10.0.0.4: its value must be"}) {
    CAPTURE(text);
    CHECK(occurrences_in_export(file, text) == 1);
  }
  for (const char* const text : {"next-server", "filename", "left out"})
    CHECK(occurrences_in_export(plan.file("dhcpd"), text) == 0);
  for (const std::string query : {"kea&boot_settings=true", "dhcpd&boot_settings=perhaps"})
    CHECK(plan.world.perform(get("export?format=" + query)).status == 400);
}

TEST_CASE("an invalid DHCP setting is named once, and its value never reaches the file") {
  const std::vector<std::pair<std::string, std::string>> invalid = {
      {"dns", "10.0.0.53,ns.example.com"},
      {"ntp", "2001:db8::1"},
      {"domain", R"(a\"b)"},
      {"lease", "59"},
      {"lease", "4294967296"},
      {"next-server", "10.0.0.1 10.0.0.2"},
      {"next-server", "255.255.255.255"},
      {"boot-file", "a b"},
      {"boot-file", std::string(128, 'a')},
      {"sync", "never"},
      {"router", "10.0.0.1"}};
  for (const auto& entry : invalid) {
    CAPTURE(entry.second);
    SettingsPlan plan;
    plan.network("10.0.0.0/24", true);
    plan.network("10.0.1.0/24", true);
    plan.host(1, "10.0.0.5");
    const std::string plain = plan.file("kea");
    plan.network("10.0.0.0/8", false, fmt::format(R"("dhcp.{}":"{}")", entry.first, entry.second));
    std::string file = plan.file("kea");
    const std::size_t at = file.find(fmt::format("# left out: dhcp.{} of 10.0.0.0/8", entry.first));
    REQUIRE(at != std::string::npos);
    CHECK(file.erase(at, file.find('\n', at) + 1 - at) == plain);
  }
}

TEST_CASE("dhcp.sync=off withholds the address but reserves it for nobody, in every format") {
  SettingsPlan plan;
  plan.network("10.0.0.0/8", false, R"("dhcp.sync":"Disabled")");
  plan.network("10.0.0.0/24", true);
  plan.create("networks/net-2/reservations",
              R"({"start":"10.0.0.10","end":"10.0.0.11","tags":["dhcp"]})");
  plan.host(2, "10.0.0.10");
  // The next host reuses the MAC address of the older allocation 10.0.0.10. This is no conflict,
  // because the export does not reserve 10.0.0.10 for that MAC address.
  plan.host_count = 0;
  plan.host(2, "10.0.0.20", R"("dhcp.sync":"on")");
  plan.host(2, "10.0.0.21");
  CHECK(plan.file("dnsmasq").ends_with(
      "file.\nid:ipam-10.0.0.10,10.0.0.10\n02:00:00:00:00:01,10.0.0.20\n"));
  CHECK(occurrences_in_export(plan.file("dhcpd"), "hardware ethernet") == 1);
  const std::string file = plan.file("kea");
  CHECK(occurrences_in_export(file, "hw-address") == 1);
  CHECK(occurrences_in_export(file, R"("10.0.0.11 - 10.0.0.11")") == 1);
  CHECK(occurrences_in_export(file, "left out") == 0);
}

TEST_CASE("in the dnsmasq export, the oldest host keeps a first label that several names have") {
  SettingsPlan plan;
  plan.network("10.0.0.0/24", true);
  plan.network("10.0.1.0/24", true);
  plan.host(1, "10.0.0.4", R"("dhcp.sync":"off")", "web.zero.test");
  plan.host(2, "10.0.1.5", "", "web.one.test");
  plan.host(1, "10.0.0.5", "", "web.two.test");
  plan.host(1, "10.0.0.6", "", "web.one.test");
  const std::string file = plan.file("dnsmasq");
  CHECK(
      file.starts_with("# Generated by ipam. Do not edit this file.\n"
                       "# left out: the name of 10.0.0.5:"));
  CHECK(occurrences_in_export(file, "older allocation 10.0.1.5") == 1);
  CHECK(
      file.ends_with("\n02:00:00:00:00:03,10.0.0.5\n02:00:00:00:00:04,10.0.0.6,web\n"
                     "02:00:00:00:00:02,10.0.1.5,web\n"));
  CHECK(occurrences_in_export(plan.file("kea"), "hostname") == 3);
}

TEST_CASE("an option is inherited and canceled, and is exported from command version 14 on") {
  SettingsPlan plan;
  plan.network("10.0.0.0/8", false,
               R"("dhcp.option.150":"10.0.0.5","dhcp.option.121":"0.0.0.0/0 gateway",)"
               R"("dhcp.option.6":"10.0.0.53")");
  plan.network("10.1.0.0/24", true);
  plan.network("10.2.0.0/24", true, R"("dhcp.option.150":"none","dhcp.option.066":"secret")");
  const std::string file = plan.file("kea");
  CHECK(occurrences_in_export(file, R"("code")") == 1);
  CHECK(file.contains(R"([{"code": 150, "csv-format": false, "data": "0A000005"}])"));
  CHECK(occurrences_in_export(file, "but the subnet has none") == 2);
  CHECK(file.contains("use the key dhcp.dns"));
  CHECK(file.contains("without leading zeros"));
  CHECK_FALSE(file.contains("secret"));
  CHECK_FALSE(plan.file("dnsmasq").contains("option"));

  const boost::json::value keys = parsed(plan.world.perform(get("networks/net-2/dhcp-options")));
  CHECK(keys.at(2) == boost::json::parse(
                          R"({"key":"dhcp.option.150","name":"tftp-server-address","problem":null,)"
                          R"("value":"10.0.0.5","network_id":"net-1","network":"10.0.0.0/8"})"));

  plan.world.version = 13;
  CHECK_FALSE(plan.file("kea").contains(R"("code")"));
  CHECK(occurrences_in_export(plan.file("kea"), "ipam has no such DHCP setting") == 5);
}
