// Tests when the members of a high-availability pair are reloaded.
#include "syncer/dhcp/reload_timing.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "client/json.hpp"

using namespace syncer::dhcp;
using std::chrono::seconds;

namespace {

ReloadTiming::Situation member_of_pair(std::string_view role,
                                       std::string_view partner = "hot-standby") {
  const auto status = client::parse_or_null(fmt::format(
      R"({{"high-availability": [{{"ha-mode": "hot-standby", "ha-servers": {{
      "local": {{"role": "{}", "state": "hot-standby"}}, "remote": {{"last-state": "{}"}}}}}}]}})",
      role, partner));
  return {.pair = pair_status_in(status), .heartbeat = seconds(10)};
}

}  // namespace

TEST_CASE("a pair is reloaded at once after a quiet period, and then after the interval") {
  ReloadTiming timing;
  auto primary = member_of_pair("primary");
  CHECK_FALSE(timing.postponement(primary, seconds(0)).has_value());
  primary.since_reload = seconds(299);
  CHECK(timing.postponement(primary, seconds(0)).has_value());
  primary.since_reload = seconds(300);
  CHECK_FALSE(timing.postponement(primary, seconds(0)).has_value());
  primary.since_reload = seconds(-5);
  CHECK_FALSE(timing.postponement(primary, seconds(0)).has_value());
}

TEST_CASE("a server without a partner waits only for an interval that was requested") {
  ReloadTiming timing;
  ReloadTiming::Situation single{
      .pair = pair_status_in(client::parse_or_null(
          R"({"high-availability": [{"ha-servers": {"local": {"role": "backup"}}}]})")),
      .since_reload = seconds(1)};
  CHECK_FALSE(timing.postponement(single, seconds(0)).has_value());
  single.interval = seconds(2);
  CHECK(timing.postponement(single, seconds(0)).has_value());
}

TEST_CASE("the partner waits two heartbeats and a second, in which the pair must stay normal") {
  ReloadTiming timing;
  const auto standby = member_of_pair("standby");
  CHECK(timing.postponement(standby, seconds(100)).value_or(Postponement()).awaits_turn);
  CHECK(timing.postponement(member_of_pair("standby", "waiting"), seconds(110)).has_value());
  CHECK(timing.postponement(standby, seconds(130)).has_value());
  CHECK(timing.postponement(standby, seconds(150)).has_value());
  CHECK_FALSE(timing.postponement(standby, seconds(151)).has_value());
  CHECK(timing.postponement(member_of_pair("primary", ""), seconds(900)).has_value());
}

TEST_CASE("the head start follows the interval, unless the primary has already reloaded") {
  const auto waits = [](ReloadTiming& timing, int second, std::string_view partner) {
    auto standby = member_of_pair("standby", partner);
    standby.since_reload = seconds(second);
    return timing.postponement(standby, seconds(second)).has_value();
  };
  ReloadTiming timing;
  // At first, the pair is still recovering from the standby's own reload. That recovery does not
  // show whether the primary has reloaded.
  CHECK(waits(timing, 1, "waiting"));
  CHECK(waits(timing, 20, "hot-standby"));
  SUBCASE("both intervals end together") {
    CHECK(waits(timing, 299, "hot-standby"));
    CHECK(waits(timing, 319, "hot-standby"));
    CHECK_FALSE(waits(timing, 320, "hot-standby"));
  }
  SUBCASE("the primary reloads during the interval") {
    CHECK(waits(timing, 260, "waiting"));
    CHECK(waits(timing, 270, "hot-standby"));
    CHECK(waits(timing, 299, "hot-standby"));
    CHECK_FALSE(waits(timing, 300, "hot-standby"));
  }
}
