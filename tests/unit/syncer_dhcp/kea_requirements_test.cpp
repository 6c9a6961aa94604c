// These tests check which settings and states of Kea count as good.
#include "syncer/dhcp/kea_requirements.hpp"

#include <doctest/doctest.h>

#include <string>

#include "client/json.hpp"
#include "syncer/dhcp/lease_safety.hpp"
#include "syncer/dhcp/reload_timing.hpp"

using namespace syncer::dhcp;

TEST_CASE("the innermost reservations-in-subnet decides for a subnet with hosts") {
  const auto is_bad = [](const std::string& shared, const std::string& subnet) {
    const auto server = client::parse_or_null(
        R"({"interfaces-config": {"interfaces": ["*"]}, "reservations-in-subnet": false,
            "shared-networks": [{)" +
        shared + R"("subnet4": [{)" + subnet + R"("subnet": "10.0.0.0/24"}]}]})");
    return !check_settings(Purpose::serving, server, {});
  };
  const std::string hosts = R"("reservations": [{}],)";
  const std::string on = R"("reservations-in-subnet": true,)";
  CHECK(is_bad("", hosts));
  CHECK(is_bad(on, hosts + R"("reservations-in-subnet": false,)"));
  CHECK_FALSE(is_bad("", ""));
  CHECK_FALSE(is_bad(on, hosts));
  CHECK_FALSE(is_bad("", hosts + on));
}

TEST_CASE("a limit on rejected leases stops only the changes that cause rejections") {
  KeaSettings settings;
  settings.needs_unlimited_rejections = true;
  settings.configured = client::parse_or_null(
      R"({"hooks-libraries": [{"parameters": {"high-availability": [{}]}}]})");
  const auto is_refused = [&settings](const std::string& prefix) {
    return !check_partnership(*parse_kea_subnets(R"([{"subnet": "10.0.0.0/24"}])"),
                              *parse_kea_subnets(R"([{"subnet": ")" + prefix + R"("}])"), settings);
  };
  for (const bool balances_load : {false, true}) {
    settings.balances_load = balances_load;
    CHECK(is_refused("10.0.1.0/24"));
    CHECK(is_refused("10.0.0.0/23"));
    CHECK_FALSE(is_refused("10.0.0.0/24"));
    CHECK(is_refused("10.0.0.0/25") == balances_load);
  }
}

TEST_CASE("an unknown version of Kea is assumed to limit rejected leases") {
  for (const char* const version : {"\n  2.2.0", "1.8.2", "2.3.0-git"})
    CHECK(predates_rejection_limit(version));
  for (const char* const version : {"2.3.1", "2.10.0", "3.0.3", "2", "unknown", ""})
    CHECK_FALSE(predates_rejection_limit(version));
}

TEST_CASE("a state that is not known to be good is an outage") {
  const auto outage = [](const std::string& state) {
    return outage_in(client::parse_or_null(
        R"({"high-availability": [{"ha-servers": {"local": {"state": ")" + state + R"("}}}]})"));
  };
  CHECK_FALSE(outage("partner-down").has_value());
  CHECK(outage("syncing").value().is_temporary);
  for (const char* const state : {"terminated", "unknown", ""})
    CHECK_FALSE(outage(state).value().is_temporary);
  CHECK(outage_in(client::parse_or_null(R"({"sockets": {"status": "unknown"}})")).has_value());
}
