// Tests the guards, commands, interfaces and base file for DHCPv6, and the screening of options.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include <boost/json.hpp>

#include "syncer/dhcp/guard.hpp"
#include "syncer/dhcp/kea_commands.hpp"
#include "syncer/dhcp/lease_safety.hpp"
#include "syncer/dhcp/option_screen.hpp"
#include "syncer/dhcp/subnet_interfaces.hpp"

namespace ipv6_test {
namespace {

using namespace syncer::dhcp;

// Returns a subnet in the layout of the export. `members` is JSON on one line.
std::string subnet(int number, std::string_view members) {
  return fmt::format("\n  {{\n    \"subnet\": \"2001:db8:{}::/64\",\n    {}\n  }}", number,
                     members);
}

std::string file(std::string_view subnets) { return fmt::format("[{}\n]\n", subnets); }
boost::json::array list(int number, std::string_view members) {
  return parse_kea_subnets(file(subnet(number, members))).value();
}

std::string hosts(int count, int offset = 0) {
  std::string text = R"("id": 1, "reservations": [)";
  for (int i = 1; i <= count; ++i)
    text += fmt::format(R"({{"duid": "00:04:{:02}", "ip-addresses": ["2001:db8:1::{}"]}},)", i,
                        i + offset);
  return text + ']';
}

KeaSettings settings_with(const std::string& members) {
  return read_kea_settings(
      "main", [](std::string_view) { return false; },
      [&](std::string_view) -> std::expected<std::string, std::string> {
        return R"({"Dhcp6": {)" + members + "}}";
      },
      transfer::dhcp::kea6);
}

constexpr std::string_view pool = R"("pools": [{"pool": "2001:db8:1::8 - 2001:db8:1::9"}])";

TEST_CASE("each guard stops a change of DHCPv6") {
  const transfer::Range range = parse_kea_pool("2001:db8:1::8/127").value();
  const PlanQuestions plan{[](const auto&) { return std::set<FileHost>(); },
                           [](const ipam::Prefix& prefix) { return std::set{prefix}; },
                           [&](const auto&) { return std::vector<PlannedPool>{{"net-1", range}}; },
                           [&](const auto&) { return std::vector{range}; }};
  const std::string many = file(subnet(1, hosts(20)));
  CHECK(check_hosts(many, file(subnet(1, hosts(9))), plan).error_or("").contains("11 of 20"));
  CHECK(check_hosts(many, file(subnet(1, hosts(20, 50))), plan).has_value());
  CHECK_FALSE(check_subnets(file(subnet(1, pool) + ',' + subnet(2, pool)), "[]", plan).has_value());
  CHECK_FALSE(check_emptied_pools(transfer::ExportFormat::kea6, file(subnet(1, pool)),
                                  file(subnet(1, R"("pools": [])")), plan)
                  .has_value());

  const auto derived = transfer::dhcp::derived_subnet_id(*ipam::parse_prefix("2001:db8:1::/64"));
  CHECK(changed_subnet_id(list(1, pool), list(1, fmt::format(R"("id": {}, {})", derived, pool))));
  CHECK_FALSE(changed_subnet_id(list(1, pool), list(1, fmt::format(R"("id": 1, {})", pool))));
  CHECK(changed_subnet_id(list(1, R"("id": 1, "pd-pools": [{}])"), list(1, R"("id": 2)")));

  const KeaSettings pair = settings_with(
      R"("hooks-libraries": [{"parameters": {"high-availability": [{"mode": "load-balancing", )"
      R"("peers": [{"name": "a"}, {"name": "b"}]}]}}])");
  CHECK_FALSE(check_pools(list(1, pool), pair).has_value());
  CHECK_FALSE(check_pools(list(1, R"("pd-pools": [{"prefix": "2001:db8:8::"}])"), pair));
}

TEST_CASE("a DHCPv6 host leaves by its DUID before another one takes its address") {
  const auto commands = *commands_between(list(1, hosts(2)), list(1, hosts(1, 1)));
  REQUIRE(commands.size() == 2);
  CHECK(commands[0].name == "reservation-del");
  CHECK(commands[0].arguments.at("identifier-type") == "duid");
  CHECK(commands[1].name == "reservation-update");
  CHECK(commands_between({}, list(1, hosts(0)))->front().name == "subnet6-add");
}

TEST_CASE("a subnet gets the interface that is attached to it, and keeps it without its address") {
  const KeaSettings settings = settings_with(R"("interfaces-config": {"interfaces": ["a"]})");
  const auto address = [](const char* text) { return ipam::parse_address(text).value(); };
  const std::string exported = file(subnet(1, pool) + ',' + subnet(2, pool));
  std::string installed = exported;
  CHECK(add_interfaces(installed, "[]",
                       {{"a", {address("2001:db8:1::1")}}, {"b", {address("2001:db8:2::1")}}},
                       settings)
            .empty());
  const boost::json::value subnets = boost::json::parse(installed);
  CHECK(subnets.at(0).at("interface") == "a");
  CHECK_FALSE(subnets.at(1).as_object().contains("interface"));

  std::string next = exported;
  add_interfaces(next, installed, {{"a", {}}}, settings);
  CHECK(next == installed);
  next = exported;
  add_interfaces(next, installed, {}, settings);
  CHECK(next == exported);
  CHECK(add_interfaces(next, installed, {{"a", {address("2001:db8:2::1")}}}, settings).size() == 1);
}

TEST_CASE("a base entry with a timer gets no lifetimes, and its own option wins") {
  const std::string exported = file(subnet(
      1, R"("id": 1, "valid-lifetime": 800, "renew-timer": 250, "option-data": [)"
         R"({"code": 59, "csv-format": true, "data": "a"}], "pools": [], "reservations": [])"));
  const auto merged = [&](std::string_view members) {
    const auto read = [&](std::string_view) -> std::expected<std::string, std::string> {
      return file(subnet(1, members));
    };
    return boost::json::parse(merge_with_base(exported, "base", read)->text).at(0).as_object();
  };
  CHECK(merged(R"("id": 1)").at("renew-timer") == 250);
  CHECK(merged(R"("id": 1)").at("option-data").at(0).at("data") == "a");
  CHECK_FALSE(merged(R"("rebind-timer": 5)").contains("valid-lifetime"));
  CHECK(merged(R"("option-data": [{"name": "bootfile-url", "data": "b"}])")
            .at("option-data")
            .as_array()
            .size() == 1);
}

TEST_CASE("a refused option keeps its installed value, and is checked only once") {
  const auto with = [](int number, std::string_view data) {
    return subnet(number, fmt::format(R"("option-data": [{{"code": 32, "csv-format": true, )"
                                      "\"data\": \"{}\"}}],\n    \"pools\": []",
                                      data));
  };
  int checks = 0;
  const OptionScreen::Check check = [&](const std::string& subnets) {
    ++checks;
    return subnets.contains("bad") ? std::unexpected("too large")
                                   : std::expected<void, std::string>();
  };
  OptionScreen screen;
  const KeaSettings settings = settings_with("");
  const std::string exported = file(with(1, "bad") + ',' + with(2, "2") + ',' + with(3, "bad"));
  const ScreenedOptions first = screen.screen(exported, file(with(1, "1")), settings, check);
  CHECK(first.text == file(with(1, "1") + ',' + with(2, "2") + ',' + subnet(3, R"("pools": [])")));
  REQUIRE(first.warnings.size() == 1);
  CHECK(first.warnings[0].contains("dhcp.option.32 of 2001:db8:1::/64 and 1 more"));
  CHECK(first.warnings[0].ends_with("too large"));
  checks = 0;
  CHECK(screen.screen(exported, first.text, settings, check).text == first.text);
  CHECK(checks == 0);
  screen.screen(exported, first.text, settings_with(R"("option-def": [])"), check);
  CHECK(checks > 0);
}

}  // namespace
}  // namespace ipv6_test
