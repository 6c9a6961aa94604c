// Tests the commands that change Kea without a reload, and the reading of Kea's configuration.
#include "syncer/dhcp/kea_commands.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "client/json.hpp"
#include "syncer/dhcp/kea_comparison.hpp"
#include "syncer/dhcp/lease_safety.hpp"

using namespace syncer::dhcp;

namespace {

// Returns a Kea subnet with reservations. `hosts` has two digits for each host: the last digit of
// its MAC address and the last digit of its IP address.
boost::json::array subnet_with(std::string_view hosts, std::string_view members = "",
                               int length = 24) {
  std::string list;
  for (std::size_t i = 0; i < hosts.size(); i += 3)
    list += fmt::format(R"({{"hw-address": "02:00:00:00:00:0{}", "ip-address": "10.0.0.{}"}},)",
                        hosts[i], hosts[i + 1]);
  return parse_kea_subnets(
             fmt::format(R"([{{"id": 1, "subnet": "10.0.0.0/{}", "reservations": [{}], {}}}])",
                         length, list, members))
      .value_or(boost::json::array());
}

std::string command_names(const boost::json::array& present, const boost::json::array& wanted) {
  const auto commands = commands_between(present, wanted);
  if (!commands) return commands.error();
  std::string names;
  for (const KeaCommand& command : *commands) names += command.name + ' ';
  return names;
}

KeaSettings settings_of(const std::string& members) {
  return read_kea_settings(
      "main", [](std::string_view path) { return path == "file"; },
      [&](std::string_view) -> std::expected<std::string, std::string> {
        return R"({"Dhcp4": {)" + members + "}}";
      });
}

std::string pair_in_mode(const std::string& mode) {
  return R"("hooks-libraries": [{"parameters": {"high-availability": [{"mode": ")" + mode +
         R"(", "peers": [{"name": "a"}, {"name": "b"}]}]}}],)";
}

// Returns the commands for a Kea that runs `subnets`, after the file `former` was replaced.
std::string repairs(const boost::json::array& subnets, const boost::json::array& wanted,
                    const boost::json::array& former = {}, const KeaSettings& settings = {}) {
  boost::json::object running;
  running["subnet4"] = subnets;
  running["valid-lifetime"] = 7200;
  boost::json::array outlines;
  add_outlines(outlines, former);
  return command_names(served_subnets(running, wanted, outlines, settings.other_subnets), wanted);
}

constexpr std::string_view one_pool = R"("pools": [{"pool": "10.0.0.8 - 10.0.0.15"}])";

}  // namespace

TEST_CASE("a host is updated in place unless another host takes its address") {
  CHECK(command_names(subnet_with("11 22"), subnet_with("11 22")).empty());
  CHECK(command_names(subnet_with("11 22"), subnet_with("11 23")) == "reservation-update ");
  CHECK(command_names(subnet_with("11 22"), subnet_with("12 23")) ==
        "reservation-del reservation-update reservation-add ");
  CHECK(command_names(subnet_with("11 22"), subnet_with("12 21")) ==
        "reservation-del reservation-del reservation-add reservation-add ");
}

TEST_CASE("a resized subnet is updated in place, and a new one gets its pools after its hosts") {
  const auto wanted = subnet_with("11", one_pool, 23);
  CHECK(command_names(subnet_with("22", one_pool), wanted) ==
        "reservation-del subnet4-update reservation-add ");
  CHECK(command_names({}, wanted) == "subnet4-add reservation-add subnet4-update ");
  const auto commands = commands_between({}, wanted);
  CHECK(boost::json::serialize(commands->front().arguments) ==
        R"({"subnet4":[{"id":1,"subnet":"10.0.0.0/23"}]})");
  CHECK(boost::json::serialize(commands->back().arguments).find("reservations") ==
        std::string::npos);
}

TEST_CASE("subnets and hosts that commands cannot identify need a reload") {
  CHECK(command_names(subnet_with("", R"("id": 0)"), subnet_with("")) == "a subnet has no id");
  const auto by_client_id = subnet_with("", R"("reservations": [{"client-id": "01"}])");
  CHECK(command_names(by_client_id, subnet_with("")).ends_with("has no MAC address"));
  CHECK(command_names(by_client_id, by_client_id).empty());
  auto with_host = by_client_id;
  with_host.at(0).at("reservations").as_array().push_back(
      boost::json::object{{"hw-address", "02:00:00:00:00:01"}});
  CHECK(command_names(by_client_id, with_host).starts_with("reservation-add"));
}

TEST_CASE("the running configuration is compared in Kea's own notation") {
  const std::string options = R"(, "option-data": [{"code": 6, "data": "10.0.0.2, 10.0.0.3"}])";
  const auto wanted = subnet_with("11", std::string(one_pool) + options);
  const auto differs = [&wanted](std::string_view hosts, int pool_length, std::string_view data) {
    boost::json::object running;
    running["subnet4"] = subnet_with(hosts, fmt::format(R"("pools": [{{"pool": "10.0.0.8/{}"}}],
        "option-data": [{{"code": 6, "name": "domain-name-servers", "data": "{}"}}])",
                                                        pool_length, data));
    return first_difference(served_subnets(running, wanted, {}, {}), wanted).has_value();
  };
  CHECK_FALSE(differs("11", 29, "10.0.0.2,10.0.0.3"));
  CHECK(differs("12", 29, "10.0.0.2,10.0.0.3"));
  CHECK(differs("11 22", 29, "10.0.0.2,10.0.0.3"));
  CHECK(differs("11", 30, "10.0.0.2,10.0.0.3"));
  CHECK(differs("11", 29, "10.0.0.2"));
}

TEST_CASE("the socket, the heartbeat and the place of the file are read from the configuration") {
  const KeaSettings old = settings_of(R"("subnet4": <?include "file"?>,
      "control-socket": {"socket-type": "unix", "socket-name": "/a"})");
  CHECK(old.socket == "/a");
  CHECK(old.is_top_level);
  CHECK(old.heartbeat.count() == 10'000);
  const KeaSettings shared = settings_of(R"("shared-networks": [{"subnet4": <?include "file"?>}],
      "control-sockets": [{"socket-type": "http"}, {"socket-type": "unix", "socket-name": "b"}],
      "hooks-libraries": [{"parameters": {"high-availability": [{"heartbeat-delay": 700}]}}])");
  CHECK(shared.socket == "b");
  CHECK_FALSE(shared.is_top_level);
  CHECK(shared.heartbeat.count() == 700);
}

TEST_CASE("the commands follow from what Kea serves, whichever file it has loaded") {
  const auto wanted = subnet_with("11 22");
  CHECK(repairs(subnet_with("22 11"), wanted, subnet_with("11", one_pool)).empty());
  CHECK(repairs(subnet_with("22 33"), wanted) == "reservation-del reservation-add ");
  CHECK(repairs(subnet_with("11 22", "", 23), wanted) == "subnet4-update ");
  CHECK(repairs(subnet_with("11 22", R"("valid-lifetime": 7200)"), wanted).empty());
  CHECK(repairs(subnet_with("11 22", R"("valid-lifetime": 60)"), wanted) == "subnet4-update ");
  const auto relayed = subnet_with("11 22", R"("relay": {"ip-addresses": ["10.9.0.1"]})");
  CHECK(repairs(relayed, wanted, relayed) == "subnet4-update ");
  CHECK(repairs(wanted, relayed, wanted) == "subnet4-update ");
}

TEST_CASE("a subnet is deleted only if it came from the file and no other file has it") {
  const auto one = subnet_with("11");
  CHECK(repairs(one, {}).empty());
  CHECK(repairs(one, {}, one) == "subnet4-del ");
  CHECK(repairs(one, {}, one, settings_of(R"("subnet4": [{"subnet": "10.0.0.0/24"}])")).empty());
}

TEST_CASE("each pool of a load-balancing pair must belong to one member") {
  const auto is_refused = [](const std::string& mode, const std::string& classes) {
    const auto settings = settings_of(pair_in_mode(mode) + R"json("client-classes": [
        {"name": "phones"}, {"name": "phones_a", "test": "member('HA_a')"}])json");
    const std::string pools = R"("pools": [{"pool": "10.0.0.8/29", )" + classes + "}]";
    return !check_pools(subnet_with("", pools), settings);
  };
  CHECK_FALSE(is_refused("hot-standby", ""));
  for (const char* const shared : {"", R"("client-class": "phones")", R"("client-class": "HA_c")",
                                   R"("client-classes": ["HA_a", "HA_b"])"})
    CHECK(is_refused("load-balancing", shared));
  for (const char* const own : {R"("client-class": "HA_b")", R"("client-classes": ["phones_a"])"})
    CHECK_FALSE(is_refused("load-balancing", own));
}

TEST_CASE("a subnet ID may change only if a reload corrects the leases") {
  const std::string fix = R"("sanity-checks": {"lease-checks": "fix"},)";
  for (const int length : {23, 24, 25}) {
    const auto renumbered = subnet_with("11", R"("id": 2)", length);
    const auto refusal = [&renumbered](const std::string& members) {
      return check_subnet_ids(subnet_with("11"), renumbered, settings_of(members)).error_or("");
    };
    CHECK(refusal("").ends_with(R"({"lease-checks": "fix"})"));
    CHECK(refusal(fix).empty());
    CHECK(refusal(fix + pair_in_mode("hot-standby")).find("stop both") != std::string::npos);
    CHECK(refusal(fix + R"("lease-database": {"type": "mysql"})").ends_with("start Kea"));
    CHECK_FALSE(changed_subnet_id(subnet_with("11"), subnet_with("11", "", length)).has_value());
    CHECK_FALSE(changed_subnet_id(subnet_with(""), renumbered).has_value());
  }
}
