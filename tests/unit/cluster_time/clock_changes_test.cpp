// Enumerates three clocks that are right, ahead or behind, with two changes and one restart.
// Nothing may expire or be deleted early, and the dates must recover when the clocks do.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include <array>
#include <cstdlib>
#include <ranges>

#include "ipam/rules/upkeep/age_limit.hpp"
#include "tests/unit/rounds.hpp"
#include "timed_cluster.hpp"

using namespace timed;

namespace {

// Each of these puts a known bug back, to show that the properties detect it.
enum class Bug : std::uint8_t { none, jumps_count_as_age, time_is_not_set_back };
// When the restart happens, relative to a change of the clocks.
enum class Moment : std::uint8_t { with_change, correction_in_flight, afterwards };

using Clocks = std::array<int, 3>;  // Each is -1, 0 or 1. The first leader's clock comes first.
constexpr TimeMs error_ms = 100 * day_ms;
constexpr TimeMs retention_ms = 90 * day_ms;
constexpr TimeMs correction_ms = 1500;

struct Schedule {
  std::array<Clocks, 2> changes{};
  std::size_t restart_at_change = 0;
  Moment moment = Moment::with_change;
  bool restarts_all = false;  // Otherwise, the leader restarts.

  // The manual lists this exception: a jump of most clocks while all nodes are down is downtime.
  bool looks_like_downtime() const {
    const Clocks before = restart_at_change == 0 ? Clocks() : changes[0];
    int advanced = 0;
    for (std::size_t i = 0; i < before.size(); ++i)
      if (changes.at(restart_at_change).at(i) > before.at(i)) ++advanced;
    return restarts_all && moment == Moment::with_change && advanced >= 2;
  }
  std::string describe() const {
    const auto& [a, b] = changes;
    return fmt::format("clocks {} {} {}, then {} {} {}; restart {} at change {}, moment {}", a[0],
                       a[1], a[2], b[0], b[1], b[2], restarts_all ? "all" : "the leader",
                       restart_at_change, static_cast<int>(moment));
  }
};

class ClockRun {
 public:
  ClockRun(const Schedule& schedule, Bug bug) : schedule_(schedule), bug_(bug) {
    cluster_.sets_time_back = bug != Bug::time_is_not_set_back;
  }

  // Returns the name of the first property that is violated, or an empty string.
  std::string_view violation() {
    for (std::size_t i = 0; i < 3; ++i) {
      Clocks clocks = i < 2 ? schedule_.changes.at(i) : Clocks();
      for (std::size_t node = 0; node < clocks.size(); ++node)
        cluster_.machines[(first_leader_ + node) % 3].clock_error_ms = clocks.at(node) * error_ms;
      if (i == schedule_.restart_at_change) restart();
      cluster_.pass(correction_ms);
      cluster_.write(ipam::RecordEvent{"probe", "cluster", ""});
      std::ranges::sort(clocks);
      const std::string_view violated = check(cluster_.now + clocks[1] * error_ms);
      if (!violated.empty()) return violated;
    }
    return {};
  }

 private:
  void restart() {
    const std::size_t leader = cluster_.await_leader();
    if (schedule_.moment == Moment::afterwards) cluster_.pass(correction_ms);
    if (schedule_.moment == Moment::correction_in_flight) run_until_correction_is_stored();
    if (schedule_.restarts_all)
      cluster_.restart_all();
    else
      cluster_.restart(leader);
    cluster_.await_leader();
  }

  void run_until_correction_is_stored() {
    cluster_.has_proposed_correction = false;
    const TimeMs end = cluster_.now + correction_ms;
    bool is_proposed = false;
    while (!is_proposed && cluster_.now < end) {
      const bool is_busy = cluster_.step();
      is_proposed = cluster_.has_proposed_correction;
      if (!is_busy) cluster_.tick();
    }
    cluster_.step();  // The followers store it, and nobody has applied it.
  }

  std::string_view check(TimeMs date_of_majority) {
    const Process& leader = cluster_.leader();
    const TimeMs date = leader.plan.counters().now;
    if (std::abs(date - date_of_majority) > raft::ReplicatedClock::off_ms_max)
      return "dates_follow_clocks";
    if (schedule_.looks_like_downtime()) return {};
    const auto lease = leader.plan.allocation(lease_);
    const TimeMs left_ms = lease ? lease->expires_at.value() - date : 0;
    constexpr TimeMs slewed_ms = 10;
    if (left_ms + slewed_ms < lease_ends_ - cluster_.now) return "no_lease_ends_early";
    if (left_ms > ttl_ms) return "no_lease_grows";
    ipam::AgeLimit limit(date - retention_ms);
    for (const ipam::AuditEntry& entry : std::views::reverse(leader.audit)) {
      if (entry.timestamp < limit.date()) return "nothing_is_deleted_early";
      if (bug_ != Bug::jumps_count_as_age) limit.pass(entry.action, entry.details);
    }
    return {};
  }

  static constexpr TimeMs ttl_ms = 600'000;
  Schedule schedule_;
  Bug bug_;
  Cluster cluster_{3};
  std::size_t first_leader_ = cluster_.await_leader();
  ipam::AllocationId lease_ = cluster_.lease(ttl_ms / 1000);
  TimeMs lease_ends_ = cluster_.now + ttl_ms;
};

std::vector<Schedule> all_schedules() {
  const auto clocks = [](int n) { return Clocks{n % 3 - 1, n / 3 % 3 - 1, n / 9 - 1}; };
  std::vector<Schedule> all;
  const int stride = unit::is_sanitized ? 20 : 1;  // A sanitizer checks only the use of memory.
  for (int pair = 0; pair < 27 * 27; pair += stride)
    for (const std::size_t change : {0U, 1U})
      for (const auto at : {Moment::with_change, Moment::correction_in_flight, Moment::afterwards})
        for (const bool restarts_all : {false, true})
          all.push_back({{clocks(pair / 27), clocks(pair % 27)}, change, at, restarts_all});
  return all;
}

std::string first_violation(Bug bug) {
  for (const Schedule& schedule : all_schedules())
    if (const std::string_view violated = ClockRun(schedule, bug).violation(); !violated.empty())
      return fmt::format("{}: {}", violated, schedule.describe());
  return {};
}

}  // namespace

TEST_CASE("no changes of three clocks destroy anything or leave wrong dates") {
  INFO("replay: build/tests/unit/cluster_time/test_cluster_time -tc='no changes of three*'");
  CHECK(first_violation(Bug::none) == "");
}

TEST_CASE("the enumeration of clocks detects known bugs") {
  CHECK(first_violation(Bug::jumps_count_as_age).starts_with("nothing_is_deleted_early"));
  CHECK(first_violation(Bug::time_is_not_set_back).starts_with("dates_follow_clocks"));
}

TEST_CASE("a node that missed a step back leads without ending a lease") {
  Cluster cluster(3);
  const ipam::AllocationId lease = cluster.lease(60);
  const std::size_t away = (cluster.await_leader() + 1) % 3;
  for (const TimeMs error : {error_ms, TimeMs{0}}) {
    for (Cluster::Machine& machine : cluster.machines) machine.clock_error_ms = error;
    cluster.pass(tick_ms);
    if (error == 0) cluster.machines[away].process.reset();
    cluster.pass(correction_ms);
  }
  cluster.restart(away);
  cluster.pass(tick_ms);
  cluster.leader().loop.change_members({raft::MemberAction::lead, raft::NodeId(away + 1), ""},
                                       [](const raft::MemberChangeReply&) {});
  cluster.pass(correction_ms);
  REQUIRE(cluster.await_leader() == away);
  CHECK(cluster.holds(lease));
  CHECK(std::abs(cluster.leader().loop.time_ms() - cluster.now) < tick_ms);
}
