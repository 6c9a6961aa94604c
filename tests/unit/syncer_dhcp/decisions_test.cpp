// Tests the parts of `ipam dhcp sync` that do no I/O.
#include "syncer/dhcp/decisions.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "syncer/dhcp/config_text.hpp"
#include "syncer/dhcp/kea_requirements.hpp"

using namespace syncer::dhcp;

TEST_CASE("hosts are found in all three formats, but not in comments") {
  CHECK(hosts_in("02:00:00:00:00:02,10.0.0.2\nid:ipam-10.0.0.3,10.0.0.3\n# 02:00:00:00:00:09\n"
                 "host a { hardware ethernet 2:0:0:0:0:A; } /* 02:00:00:00:00:08 */\n"
                 R"({"hw-address":"02:00:00:00:00:01"} // "02:00:00:00:00:07")") ==
        std::vector<FileHost>{
            {"02:00:00:00:00:01"}, {"02:00:00:00:00:02", "10.0.0.2"}, {"02:00:00:00:00:0a"}});
}

TEST_CASE("only active includes of the file are replaced") {
  const auto replaced = [](std::string_view text) {
    const auto replacement_of = [](std::string_view path) {
      return path == "/a" ? std::optional<std::string>("/b") : std::nullopt;
    };
    return with_includes_replaced(text, replacement_of).value_or("none");
  };
  CHECK(replaced(R"({"x": "#/a", "subnet4": <?include "/a"?>})") ==
        R"({"x": "#/a", "subnet4": <?include "/b"?>})");
  CHECK(replaced("include \"/a.key\";\ninclude\n\"/a\";") ==
        "include \"/a.key\";\ninclude\n\"/b\";");
  CHECK(replaced("# include \"/a\";\n/* <?include \"/a\"?> */ filename \"/a\";") == "none");
  CHECK(replaced("include \"/a") == "none");
}

TEST_CASE("reloads are five seconds apart, and a quiet plan is compared every minute") {
  using std::chrono::seconds;
  Schedule schedule;
  schedule.round_ended(Schedule::Round::attempted, seconds(100));
  CHECK(schedule.next_round() == seconds(160));
  schedule.plan_changed();
  CHECK(schedule.next_round() == seconds(105));
  schedule.round_ended(Schedule::Round::undisturbed, seconds(106));
  schedule.plan_changed();
  CHECK(schedule.next_round() <= seconds(106));
  schedule.round_ended(Schedule::Round::undisturbed, seconds(110));
  schedule.stream_lost();
  CHECK(schedule.next_round() == seconds(115));
}

TEST_CASE("a failed export is retried after one to five seconds, even if the plan changes") {
  Schedule schedule;
  for (int outage = 0; outage < 2; ++outage) {
    for (const int delay_ms : {1000, 2000, 4000, 4166, 4166}) {
      const Schedule::Time now = schedule.next_round();
      schedule.round_ended(Schedule::Round::no_export, now);
      schedule.plan_changed();
      CHECK((schedule.next_round() - now).count() >= delay_ms);
      CHECK((schedule.next_round() - now).count() <= delay_ms * 6 / 5);
    }
    schedule.round_ended(Schedule::Round::undisturbed, schedule.next_round());
  }
}

TEST_CASE("the time of the last success is read back from the metrics") {
  CHECK(last_success_in(metrics_text({true, 7, 1'800'000'000}, "a_"), "a_") == 1'800'000'000);
  CHECK(last_success_in(metrics_text({true, 7, 1'800'000'000}, "a_"), "b_") == 0);
}

TEST_CASE("a lease database that is only in memory is found, also in an included file") {
  const auto forgets = [](const std::string& database) {
    const KeaSettings settings = read_kea_settings(
        "main", [](std::string_view) { return false; },
        [&](std::string_view path) -> std::expected<std::string, std::string> {
          if (path == "main") return R"({"Dhcp4": {"lease-database": )" + database + "}}";
          if (path == "leases") return std::string(R"({"type":"memfile","persist":false})");
          return std::unexpected(std::string("missing"));
        });
    return !check_settings(Purpose::reloading, settings.configured, settings);
  };
  CHECK(forgets(R"({"type": "memfile", "persist": false})"));
  CHECK(forgets(R"(<?include "leases"?>)"));
  CHECK_FALSE(forgets(R"({"type": "memfile", "persist": true})"));
  CHECK_FALSE(forgets(R"({"type": "memfile" /* , "persist": false */})"));
  CHECK_FALSE(forgets(R"(<?include "missing"?>)"));
}
