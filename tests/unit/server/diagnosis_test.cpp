#include "server/status/diagnosis.hpp"

#include <doctest/doctest.h>

#include <functional>
#include <set>

#include "server/config/options.hpp"
#include "server/config/shared_settings.hpp"

namespace {

using server::Responsiveness;
using server::Symptoms;
using namespace std::chrono_literals;

constexpr std::time_t seconds_per_day = 86400;

Symptoms sound_follower() {
  Symptoms now;
  now.leader_id = 2;
  now.surroundings = {"n1:5001", true, false, {{2, "n2:5001", true, true, true, ""}}};
  now.now = 1000 * seconds_per_day;
  now.certificates.raft.lifetimes = {{"own", 0, 2000 * seconds_per_day},
                                     {"the CA", 0, 2000 * seconds_per_day}};
  return now;
}

// Returns the names of the diagnosed conditions, separated by spaces.
std::string conditions_of(const Symptoms& now) {
  std::string names;
  for (const server::Problem& problem : server::diagnose(now))
    names += (names.empty() ? "" : " ") + std::string(server::row_of(problem.condition).name);
  return names;
}

Symptoms unresponsive_follower() {
  Symptoms now = sound_follower();
  now.responsiveness = Responsiveness::none;
  now.awaited_index = 9;
  return now;
}

}  // namespace

TEST_CASE("every condition of the table has a cause that produces it") {
  CHECK(conditions_of(sound_follower()).empty());
  const std::vector<std::function<void(Symptoms&)>> causes = {
      [](Symptoms&) {},
      [](Symptoms& s) { s.awaited_index = 0; },
      [](Symptoms& s) { s.failure = "x"; },
      [](Symptoms& s) { s.is_stopping = true; },
      [](Symptoms& s) { s.divergence = "x"; },
      [](Symptoms& s) { s.log_stall = s.state_stall = 20s; },
      [](Symptoms& s) { s.log_stall = 1s, s.state_stall = 20s; },
      [](Symptoms& s) {
        s.storage = {"x", "x", "x", "", "x"};
      },
      [](Symptoms& s) { s.storage.receive_failure = "x"; },
      [](Symptoms& s) { s.knows_members = false, s.leader_id = 0, s.is_disk_low = true; },
      [](Symptoms& s) { s.leader_id = 0, s.ignored_settings = {"x"}; },
      [](Symptoms& s) { s.leader_id = 0, s.duplicates = "x"; },
      [](Symptoms& s) { s.dropped_callers = {"x"}; },
      [](Symptoms& s) {
        s.leader_id = 0;
        s.surroundings.peers[0].is_reached = false;
        s.certificates.raft.defect = s.certificates.raft.reload_failure = "x";
      },
      [](Symptoms& s) { s.sign_in_failure = s.directory_doubt = "x"; },
      [](Symptoms& s) { s.is_commit_stalled = true; },
      [](Symptoms& s) { s.clock_offset_ms = -1001; },
      [](Symptoms& s) {
        s.snapshot = {10, 5};
      },
      [](Symptoms& s) { s.has_backlog = true, s.now = 1990 * seconds_per_day; },
      [](Symptoms& s) {
        s.shared_settings = "a=1", s.surroundings.peers[0].shared_settings = "a=2";
      },
  };
  std::set<server::Condition> seen;
  for (const auto& cause : causes) {
    Symptoms now = unresponsive_follower();
    cause(now);
    const std::vector<server::Problem> problems = server::diagnose(now);
    for (const server::Problem& problem : problems) {
      CHECK(problem.stops_service() == (&problem == problems.data()));
      seen.insert(problem.condition);
    }
  }
  for (const server::ConditionRow& row : server::condition_table())
    CHECK_MESSAGE(seen.contains(row.condition), row.name);
}

TEST_CASE("a node that is behind names the real cause") {
  Symptoms now = unresponsive_follower();
  CHECK(conditions_of(now) == "catching_up");
  now.has_backlog = true;
  CHECK(conditions_of(now) == "state_backlog");
  now.has_backlog = false;
  now.snapshot = {100, 40};
  CHECK(server::diagnose(now).at(0).cause.ends_with("received 40 of 100 bytes of a snapshot"));
  now.state_stall = 60s;
  CHECK(conditions_of(now) == "state_stalled");
  // Installing a received snapshot is one long job, so it does not count as a stall.
  now.snapshot = {100, 100};
  CHECK(conditions_of(now) == "snapshot_in_progress");
  now.log_stall = 3s;
  CHECK(conditions_of(now) == "raft_log_stalled");
}

TEST_CASE("a node that was added is catching up from its first contact until it votes") {
  Symptoms now = unresponsive_follower();
  now.knows_members = false;
  now.awaited_index = 0;
  CHECK(conditions_of(now) == "catching_up");
  CHECK(server::diagnose(now).at(0).message().ends_with("a snapshot from node 2"));
  now = sound_follower();
  now.awaits_vote = true;
  CHECK(conditions_of(now) == "catching_up");
}

TEST_CASE("slow disks leave a node in service for as long as it responds") {
  Symptoms now = unresponsive_follower();
  now.responsiveness = Responsiveness::late;
  CHECK(conditions_of(now) == "catching_up");
  now.last_log_write = 3s;
  now.log_stall = 2500ms;
  now.state_stall = 9s;
  CHECK(conditions_of(now) == "raft_log_slow state_slow");
  now.responsiveness = Responsiveness::none;
  CHECK(conditions_of(now) == "raft_log_stalled state_slow");
}

TEST_CASE("a leader with a hung state.db stays in service until it refuses writes") {
  Symptoms now = sound_follower();
  now.state_stall = 60s;
  CHECK(conditions_of(now) == "state_stalled");
  now.is_leader = true;
  CHECK(conditions_of(now) == "state_slow");
  now.has_backlog = true;
  CHECK(conditions_of(now) == "state_stalled");
}

TEST_CASE("a migration explains a silent state.db, but not forever") {
  Symptoms now = sound_follower();
  now.is_migrating = true;
  now.state_stall = 60s;
  CHECK(conditions_of(now).empty());
  now.state_stall = 1h;
  CHECK(conditions_of(now) == "state_stalled");
}

TEST_CASE("a CA that expires while the node runs is reported before and afterwards") {
  Symptoms now = sound_follower();
  now.certificates.raft.lifetimes[1].not_after = now.now + 15 * seconds_per_day;
  CHECK(conditions_of(now).empty());
  now.now += 2 * seconds_per_day;
  CHECK(conditions_of(now) == "certificate_expiring");
  now.now += 13 * seconds_per_day;
  CHECK(conditions_of(now) == "certificate_invalid");
  CHECK(server::diagnose(now).at(0).message().starts_with("the CA expired at 1972-10-12"));
  // The expired CA is not reported as the cause of the missing leader, because the open connections
  // still work.
  now.leader_id = 0;
  CHECK(conditions_of(now) == "no_leader certificate_invalid");
}

TEST_CASE("nodes compare the settings that both of them send") {
  server::ServerOptions other;
  const std::string own = server::shared_settings(other);
  other.port = 1;
  CHECK(server::shared_settings(other) == own);
  other.auth_required = true;
  other.audit_days = 30;
  CHECK(server::describe_differences(own, "node 2", server::shared_settings(other)) ==
        "node 2 has different settings: --audit-retention is 30 there and 0 here, and --auth is "
        "required there and off here");
  CHECK(server::describe_differences(own, "node 2", "").empty());
  CHECK(server::describe_differences(own, "node 2", "newer=1,,auth=off,x").empty());
}

TEST_CASE("the longest retention of all nodes applies, and an unknown one keeps everything") {
  const auto days = [](const std::vector<std::string>& nodes) {
    return server::longest_retention_ms("history-retention", nodes) / (1000 * seconds_per_day);
  };
  const std::string usual = server::shared_settings({});
  CHECK(days({"history-retention=1", usual, "history-retention=7"}) == 400);
  for (const char* other : {"history-retention=0", "history-retention=x", "auth=off", ""})
    CHECK(days({usual, other}) == 0);
}
