// These tests check what the comparison of two DHCP files reports. "!" marks a loss.
#include "syncer/dhcp/comparison/differences.hpp"

#include <doctest/doctest.h>

#include <string>

#include "client/json.hpp"

using namespace syncer::dhcp;

namespace {

std::string listed_differences(transfer::ExportFormat format, const std::string& present,
                               const std::string& wanted, const Surroundings& around = {}) {
  CHECK(compare_files(format, wanted, wanted, around).empty());
  std::string list;
  for (const Difference& one : compare_files(format, present, wanted, around))
    list += (one.is_loss ? "!" : "+") + one.object + ' ' + one.change;
  return list;
}

// The arguments are members of one subnet, and of the server.
std::string kea_differences(const std::string& present, const std::string& wanted,
                            const std::string& server = "") {
  return listed_differences(transfer::ExportFormat::kea,
                            R"([{"subnet": "10.0.0.1/24", )" + present + "}] // A comment.",
                            R"([{"subnet": "10.0.0.0/24", )" + wanted + "}]",
                            {.kea = client::parse_or_null('{' + server + '}')});
}

std::string dhcpd_differences(const std::string& present, const std::string& outer = "") {
  return listed_differences(
      transfer::ExportFormat::dhcpd, present,
      "host ipam { hardware ethernet 02:00:00:00:00:0a; fixed-address 10.0.0.5; "
      "option host-name \"web\"; }",
      {.dhcpd = outer + " include \"file\";", .is_file = [](auto path) { return path == "file"; }});
}

}  // namespace

TEST_CASE("comparison: a copied option differs only if it overrides another value") {
  const std::string router = R"("option-data": [{"name": "routers", "data": "10.0.0.1"}])";
  const std::string binary =
      R"("option-data": [{"code": 3, "csv-format": false, "data": "0A000001"}])";
  const std::string other = R"("option-data": [{"code": 3, "data": "10.0.0.2"}])";
  CHECK(kea_differences("", router, binary) == "");
  CHECK(kea_differences("", router) == "!subnet 10.0.0.0/24 gains option routers 10.0.0.1");
  CHECK(kea_differences("", router,
                        router + R"(, "client-classes": [{"name": "vpn", )" + other + "}]") ==
        "!subnet 10.0.0.0/24 overrides option routers 10.0.0.1; 10.0.0.2 for the class vpn with "
        "10.0.0.1");
  CHECK(kea_differences("", router,
                        router + R"(, "shared-networks": [{"subnet4": "ipam", )" + other + "}]") ==
        "!subnet 10.0.0.0/24 overrides option routers 10.0.0.2 with 10.0.0.1");
  CHECK(kea_differences("", router, R"("option-data": [{"code": 3, "data": "10.0.0.1",
                                                        "client-classes": ["vpn"]}])")
            .starts_with("!subnet 10.0.0.0/24 overrides"));
}

TEST_CASE("comparison: a host needs its own boot file if a class has another") {
  const std::string host = R"("boot-file-name": "a", "reservations": [{"duid": "01")";
  const std::string present = host + R"(, "boot-file-name": "a", "next-server": "0.0.0.0"}])";
  CHECK(kea_differences(present, host + "}]") == "");
  CHECK(kea_differences(present, host + "}]",
                        R"("client-classes": [{"name": "efi", "boot-file-name": "b"}])") ==
        "!host duid 01 (10.0.0.0/24) replaces boot-file-name a with a; b for the class efi");
}

TEST_CASE("comparison: a first name passes unless an option already names the host") {
  const std::string host = R"("reservations": [{"duid": "01")";
  const std::string named = host + R"(, "hostname": "web"}])";
  CHECK(kea_differences(host + "}]", named).starts_with('+'));
  CHECK(kea_differences(host + "}]", named, R"("option-data": [{"code": 12, "data": "a"}])")
            .starts_with('!'));
}

TEST_CASE("comparison: pools are compared by their addresses") {
  const std::string host = R"(, "reservations": [{"duid": "01", "ip-address": "10.0.0.9"}])";
  const auto pools = [](const std::string& more) {
    return std::pair(R"("pools": [{"pool": "10.0.0.8/30")" + more + "}]",
                     R"("pools": [{"pool": "10.0.0.8-10.0.0.8")" + more +
                         R"(}, {"pool": "10.0.0.10 - 10.0.0.11")" + more + "}]");
  };
  const auto plain = pools("");
  CHECK(kea_differences(plain.first + host, plain.second + host) == "");
  CHECK(kea_differences(plain.first, plain.second) ==
        "!pool 10.0.0.8-10.0.0.11 no longer offers 10.0.0.9");
  CHECK(kea_differences(plain.second, plain.first) ==
        "!pool 10.0.0.8-10.0.0.11 begins to offer 10.0.0.9");
  CHECK(kea_differences(plain.first, plain.second + host) ==
        "+pool 10.0.0.8-10.0.0.11 leaves out the occupied 10.0.0.9+host duid 01 (10.0.0.9) is new");
  const auto with_option = pools(R"(, "option-data": [{"code": 26, "data": "1400"}])");
  CHECK(kea_differences(with_option.first + host, with_option.second + host) ==
        "!host duid 01 (10.0.0.9) loses option interface-mtu 1400");
}

TEST_CASE("comparison: a host of dhcpd has the settings of its groups") {
  const std::string body = " { fixed-address 10.0.0.05; HARDWARE ethernet 2:0:0:0:0:A; }";
  const std::string host = "host 02:00:00:00:00:0a (10.0.0.5) ";
  const std::string named = "use-host-decl-names on;";
  CHECK(dhcpd_differences("host web" + body) == '+' + host + "gains hostname web");
  CHECK(dhcpd_differences("group { host web" + body + named + '}') == "");
  CHECK(dhcpd_differences("host www" + body, named) ==
        '!' + host + "replaces hostname www with web");
  CHECK(dhcpd_differences("group { filename \"a\"; group { host web" + body + "}}", named) ==
        '!' + host + "loses filename a");
  CHECK(dhcpd_differences("host web" + body, named + "ddns-hostname = host-decl-name;") ==
        '!' + host + "replaces host-decl-name web with ipam");
  CHECK(dhcpd_differences("", named + "group { filename \"a\"; host web" + body + '}') ==
        '!' + host + "of the main configuration loses filename a");
  for (const char* const outer : {"class c { option host-name a; }", "get-lease-hostnames true;"})
    CHECK(dhcpd_differences("host web" + body, outer).starts_with('!' + host + "replaces"));
  CHECK(dhcpd_differences("key k { secret abc; } host web" + body, named) ==
        "!statement key k {...} is removed!statement secret is removed");
}

TEST_CASE("comparison: dhcpd sends a declaration's name if the host's subnet says so") {
  const std::string host =
      "host www { fixed-address 10.0.0.5; hardware ethernet 02:00:00:00:00:0a; }";
  const std::string on = "use-host-decl-names on;", off = "use-host-decl-names off;";
  const std::string own = "subnet 10.0.0.0 netmask 255.255.255.0 {";
  const std::string other = "subnet 9.0.0.0 netmask 255.0.0.0 {";
  for (const std::string& outer :
       {off + own + on + '}', "shared-network a {" + own + '}' + on + '}', "class c {" + on + '}',
        on + other + off + '}'}) {
    CAPTURE(outer);
    CHECK(dhcpd_differences(host, outer).ends_with("replaces hostname www with web"));
    CHECK(dhcpd_differences("group {" + off + host + '}', outer).ends_with("gains hostname web"));
  }
  for (const std::string& outer : {other + on + '}', on + own + off + '}', "group {" + on + '}'}) {
    CAPTURE(outer);
    CHECK(dhcpd_differences(host, outer).ends_with("gains hostname web"));
  }
}

TEST_CASE("comparison: the boot settings of dhcpd can move from a group to its hosts") {
  const auto differences = [](const std::string& present, const std::string& wanted,
                              const std::string& outer = "") {
    return listed_differences(
        transfer::ExportFormat::dhcpd, present, "host a {" + wanted + '}',
        {.dhcpd = "group {" + outer + "include \"file\"; }", .is_file = [](auto) { return true; }});
  };
  const std::string boot = R"(next-server 10.0.0.9; filename "a";)";
  CHECK(differences(R"(group { filename "b"; host a {} filename "a"; next-server 10.0.0.09; })",
                    boot) == "");
  CHECK(differences("host a {}", boot, boot) == "");
  CHECK(differences("host a {}", R"(filename "";)", boot) ==
        R"(!host a overrides filename a with "")");
  CHECK(differences("host a {}", R"(filename "a";)") == "!host a gains filename a");
  CHECK(differences(R"(host a { filename "\boot"; })", R"(filename "boot";)").starts_with('!'));
}

TEST_CASE("comparison: the values of a dnsmasq host can have any order") {
  const auto differences = [](const std::string& present) {
    return listed_differences(transfer::ExportFormat::dnsmasq, present,
                              "02:00:00:00:00:0a,10.0.0.5,web,1h\n");
  };
  const std::string line = "web, 1h,10.0.0.5,02:00:00:00:00:0A";
  CHECK(differences(line + " # A comment.\r\n") == "");
  CHECK(differences(line + ",set:red") == "!host 02:00:00:00:00:0a (10.0.0.5) loses set:red");
  CHECK(differences(line + ",02:00:00:00:00:0b") ==
        "!host 02:00:00:00:00:0b (10.0.0.5) is removed, with hostname web, lease time 1h");
  CHECK(differences("dhcp-host=" + line).starts_with("!statement dhcp-host="));
}

TEST_CASE("comparison: a file that cannot be parsed is a loss") {
  const std::string problem = "!the present file cannot be parsed";
  for (const char* const text : {"host a {", "}", "deny booting", "include \"missing\";"})
    CHECK(dhcpd_differences(text).starts_with(problem));
  for (const char* const text : {"[", R"("pools": [{"pool": "a"}])", R"("reservations": 1)",
                                 R"("reservations": <?include "missing"?>)"})
    CHECK(kea_differences(text, "").starts_with(problem));
}
