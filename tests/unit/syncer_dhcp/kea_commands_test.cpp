// Tests the commands that change Kea without a reload, and the reading of Kea's configuration.
#include "syncer/dhcp/kea_commands.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "client/json.hpp"
#include "syncer/dhcp/kea_config.hpp"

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

TEST_CASE("a resized subnet is added again, and it gets its pools after its hosts") {
  const auto wanted = subnet_with("11", one_pool, 23);
  CHECK(command_names(subnet_with("11", one_pool), wanted) ==
        "subnet4-del subnet4-add reservation-add subnet4-update ");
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
}

TEST_CASE("the running configuration is compared in Kea's own notation") {
  const std::string options = R"(, "option-data": [{"code": 6, "data": "10.0.0.2, 10.0.0.3"}])";
  const auto wanted = subnet_with("11", std::string(one_pool) + options);
  const auto differs = [&wanted](std::string_view hosts, int pool_length, std::string_view data) {
    boost::json::object running;
    running["subnet4"] = subnet_with(hosts, fmt::format(R"("pools": [{{"pool": "10.0.0.8/{}"}}],
        "option-data": [{{"code": 6, "name": "domain-name-servers", "data": "{}"}}])",
                                                        pool_length, data));
    CHECK(first_difference(running, wanted, {}) == "10.0.0.0/24");
    CHECK_FALSE(first_difference(running, {}, {}).has_value());
    return first_difference(running, {}, wanted).has_value();
  };
  CHECK_FALSE(differs("11", 29, "10.0.0.2,10.0.0.3"));
  CHECK(differs("12", 29, "10.0.0.2,10.0.0.3"));
  CHECK(differs("11 22", 29, "10.0.0.2,10.0.0.3"));
  CHECK(differs("11", 30, "10.0.0.2,10.0.0.3"));
  CHECK(differs("11", 29, "10.0.0.2"));
}

TEST_CASE("the socket, the heartbeat and the place of the file are read from the configuration") {
  const auto settings_of = [](const std::string& members) {
    return read_kea_settings(
        "main", [](std::string_view path) { return path == "file"; },
        [&](std::string_view) -> base::Result<std::string, std::string> {
          return R"({"Dhcp4": {)" + members + "}}";
        });
  };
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
