// Tests the timestamps in a cluster of Raft drivers whose wall clocks may be wrong.
#include <doctest/doctest.h>

#include "drivers.hpp"

using namespace raft;
using raft::test::TestCluster;
using raft::test::TestNode;

TEST_CASE("time stamps go on as time does while a node leads, whatever its clock is set to") {
  for (const std::int64_t set_by_ms : {-1'000'000, 0, 1'000'000}) {
    CAPTURE(set_by_ms);
    TestCluster cluster({1, 2, 3});
    cluster.elect(1);
    cluster.propose(1, "a");
    cluster.run();
    cluster.nodes[1].wall_offset_ms = set_by_ms;
    cluster.tick(20);
    cluster.propose(1, "b");
    cluster.run();
    const auto& applied = cluster.nodes[1].applied;
    CHECK(applied.back().timestamp_ms - applied[applied.size() - 2].timestamp_ms ==
          doctest::Approx(1000).epsilon(0.002));
  }
}

TEST_CASE("a new leader goes on with the time of the one before, whatever its own clock says") {
  for (const std::int64_t ahead_ms : {-180'000, 180'000}) {
    CAPTURE(ahead_ms);
    TestCluster cluster({1, 2, 3});
    cluster.nodes[2].wall_offset_ms = ahead_ms;
    cluster.elect(1);
    cluster.propose(1, "a");
    cluster.run();
    const std::int64_t began_ms = cluster.now_ms;
    cluster.nodes[1].down = true;
    cluster.elect(2);
    REQUIRE(cluster.nodes[2].driver->core().is_leader());
    cluster.propose(2, "b");
    cluster.run();
    const auto& applied = cluster.nodes[2].applied;
    const auto stamp_of = [&](const char* command) {
      return std::ranges::find(applied, command, &AppliedEntry::content)->timestamp_ms;
    };
    CHECK(stamp_of("b") - stamp_of("a") ==
          doctest::Approx(static_cast<double>(cluster.now_ms - began_ms)).epsilon(0.002));
    // Each node has saved the clock offset that it would use after a restart. That includes node 3,
    // which was never the leader.
    const std::int64_t line_ms = stamp_of("a") - began_ms;
    for (const std::uint64_t id : {2, 3}) {
      CAPTURE(id);
      const TestNode& node = cluster.nodes[id];
      REQUIRE(node.saved_clock_offset_ms);
      const std::int64_t saved_line_ms = *node.saved_clock_offset_ms + node.wall_offset_ms;
      CHECK(saved_line_ms <= line_ms);
      CHECK(saved_line_ms >= line_ms - ReplicatedClock::saved_offset_slack_ms);
    }
  }
}

TEST_CASE("after a start of all nodes as much time has passed as a majority says") {
  TestCluster cluster({1, 2, 3});
  cluster.elect(1);
  cluster.propose(1, "a");
  cluster.tick(20);
  const std::int64_t stopped_ms = cluster.now_ms;
  cluster.now_ms += 600'000;
  for (const std::uint64_t id : {1, 2, 3}) {
    TestCluster::Copy disk = cluster.copy(id);
    disk.durable.clock_offset_ms = cluster.nodes[id].saved_clock_offset_ms;
    cluster.start_from(id, disk);
  }
  // Node 2 is the leader, and its clock was wrong at boot.
  cluster.nodes[2].wall_offset_ms = 3'000'000;
  cluster.elect(2);
  cluster.propose(2, "b");
  cluster.tick(40);
  const auto& applied = cluster.nodes[2].applied;
  const auto b = std::ranges::find(applied, "b", &AppliedEntry::content);
  REQUIRE(b != applied.end());
  CHECK(b->timestamp_ms <= cluster.now_ms);
  CHECK(b->timestamp_ms >= stopped_ms + 600'000 - 100);
}

TEST_CASE("the only member steps its time in both directions, ahead of waiting proposals") {
  for (const std::int64_t set_by_ms : {-7'200'000, 7'200'000}) {
    CAPTURE(set_by_ms);
    const std::int64_t by_ms = set_by_ms - ReplicatedClock::saved_offset_slack_ms;
    TestCluster cluster({1});
    cluster.elect(1);
    TestNode& node = cluster.nodes[1];
    CHECK_FALSE(node.driver->wanted_time_step(cluster.clocks(1)));
    node.disk_held = true;
    cluster.propose(1, "before");
    cluster.run();
    cluster.propose(1, "waiting");
    node.wall_offset_ms = set_by_ms;
    const auto step = node.driver->wanted_time_step(cluster.clocks(1));
    REQUIRE(step);
    CHECK(step->by_ms == by_ms);
    CHECK_FALSE(step->is_at_start);
    REQUIRE(node.driver->step_time({{7, 7}, base::share("step")}, by_ms, cluster.clocks(1)));
    cluster.release_disk(1);
    cluster.propose(1, "after");
    cluster.run();
    CHECK(node.state == std::vector<std::string>{"before", "step", "waiting", "after"});
    const auto last = node.applied.rbegin();
    CHECK(last[2].timestamp_ms == cluster.now_ms);
    CHECK(last[1].timestamp_ms == cluster.now_ms + by_ms);
    CHECK(last[0].timestamp_ms == cluster.now_ms + by_ms);
    CHECK_FALSE(node.driver->wanted_time_step(cluster.clocks(1)));
  }
}

TEST_CASE("a step leaves the time as far behind the clock as it was before") {
  TestCluster cluster({1});
  cluster.elect(1);
  TestNode& node = cluster.nodes[1];
  node.wall_offset_ms = 300;
  CHECK_FALSE(node.driver->wanted_time_step(cluster.clocks(1)));
  node.wall_offset_ms += 7'200'000;
  const auto step = node.driver->wanted_time_step(cluster.clocks(1));
  REQUIRE(step);
  CHECK(step->by_ms == 7'200'000);
}

TEST_CASE("a leader's time runs on from the moment at which an entry has moved it ahead") {
  TestCluster cluster({1, 2, 3});
  cluster.elect(1);
  TestNode& node = cluster.nodes[1];
  for (auto& [id, member] : cluster.nodes) member.wall_offset_ms = 3'600'000;
  cluster.tick(20);
  const std::int64_t moved_to_ms = cluster.now_ms + 3'600'000;
  node.driver->on_state_time(moved_to_ms);
  cluster.run();
  cluster.now_ms += 150;
  cluster.propose(1, "later");
  cluster.run();
  CHECK(node.applied.back().timestamp_ms == moved_to_ms + 150);
}

TEST_CASE("the clock of one member of a cluster does not step the time") {
  TestCluster cluster({1, 2, 3});
  cluster.elect(1);
  cluster.nodes[1].wall_offset_ms = 7'200'000;
  CHECK_FALSE(cluster.nodes[1].driver->wanted_time_step(cluster.clocks(1)));
}
