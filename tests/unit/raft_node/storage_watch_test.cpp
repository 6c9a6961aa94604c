// Tests leadership and elections while storage is slow or hangs.
#include <doctest/doctest.h>

#include "drivers.hpp"

using namespace raft;
using raft::test::TestCluster;

namespace {

constexpr int state_stall_limit = raft::test::state_stall_ticks;

std::uint64_t leader_in(TestCluster& cluster) {
  for (const auto& [id, node] : cluster.nodes)
    if (!node.down && node.driver->core().is_leader()) return id;
  return 0;
}

// Makes node 1 the leader. It begins a snapshot for node 3, and does not finish it.
void begin_endless_snapshot(TestCluster& cluster) {
  cluster.log_entries_kept = 10;
  for (const std::uint64_t id : {1, 2, 3}) cluster.add(id, raft::test::voters({1, 2, 3}));
  cluster.elect(1);
  cluster.isolate(3);
  cluster.tick(30);
  cluster.write(1, 60);
  cluster.nodes.at(1).snapshot_held = true;
  cluster.cut.clear();
  cluster.tick(5);
  REQUIRE(cluster.nodes.at(1).snapshots_begun == 1);
}

// Runs the cluster for `ticks` ticks. Every disk write of the nodes in `slow` takes `write_ticks`
// ticks.
void run_with_slow_disks(TestCluster& cluster, const std::vector<std::uint64_t>& slow,
                         int write_ticks, int ticks) {
  std::map<std::uint64_t, int> ages;
  for (const std::uint64_t id : slow) cluster.nodes.at(id).disk_held = true;
  for (int tick = 0; tick < ticks; ++tick) {
    cluster.tick();
    for (const std::uint64_t id : slow) {
      raft::test::TestNode& node = cluster.nodes.at(id);
      if (!node.writing || ++ages[id] < write_ticks) continue;
      ages[id] = 0;
      node.writing = false;
      node.driver->on_persisted();
    }
    cluster.run();
  }
}

}  // namespace

TEST_CASE("a leader that cannot save its state transfers leadership to a voter that can") {
  for (const std::uint64_t sound : {2, 3}) {
    TestCluster cluster({1, 2, 3});
    cluster.elect(1);
    for (auto& [id, node] : cluster.nodes) node.state_held = id != sound;
    cluster.write(1, 1);
    cluster.tick(state_stall_limit - 5);
    CHECK(leader_in(cluster) == 1);
    cluster.tick(10);
    CHECK(leader_in(cluster) == sound);
  }
}

TEST_CASE("a leader that postpones the sync of its state stays in office while it makes progress") {
  TestCluster cluster({1, 2, 3});
  cluster.elect(1);
  cluster.nodes.at(1).state_held = true;
  for (int round = 0; round < 6; ++round) {
    cluster.write(1, 1);
    cluster.tick(state_stall_limit / 2);
    cluster.nodes.at(1).driver->on_state_progress(cluster.nodes.at(1).position.index);
  }
  CHECK(leader_in(cluster) == 1);
  cluster.write(1, 1);
  cluster.tick(2 * state_stall_limit);
  CHECK(leader_in(cluster) > 1);
}

TEST_CASE("a leader that migrates its state stays in office until it falls behind") {
  TestCluster cluster({1, 2, 3});
  cluster.elect(1);
  cluster.nodes.at(1).state_held = true;
  cluster.nodes.at(1).driver->on_host_migrating(true);
  cluster.write(1, 1);
  cluster.tick(3 * state_stall_limit);
  CHECK(leader_in(cluster) == 1);
  cluster.nodes.at(1).driver->on_host_behind(true);
  cluster.tick(10);
  CHECK(leader_in(cluster) > 1);
}

TEST_CASE("a snapshot keeps a stalled leader in office only while a member needs it") {
  TestCluster cluster{};
  begin_endless_snapshot(cluster);
  cluster.nodes.at(1).state_held = true;
  cluster.write(1, 1);
  cluster.tick(2 * state_stall_limit);
  CHECK(leader_in(cluster) == 1);
  cluster.nodes.at(1).driver->change_members(1, {MemberAction::remove, NodeId(3), ""});
  cluster.tick(2 * state_stall_limit);
  CHECK(leader_in(cluster) == 2);
}

TEST_CASE("a failed snapshot is repeated only if a member still needs it from this node") {
  for (const std::uint64_t next_leader : {1, 2}) {
    TestCluster cluster{};
    begin_endless_snapshot(cluster);
    Driver& first = *cluster.nodes.at(1).driver;
    first.on_snapshot_made(std::nullopt, 0);
    cluster.tick(5);
    REQUIRE(first.core().awaits_snapshot(NodeId(3)));
    cluster.elect(next_leader);
    cluster.tick(100);
    CHECK(cluster.nodes.at(1).snapshots_begun == (next_leader == 1 ? 2 : 1));
  }
}

TEST_CASE("a leader with a backlog transfers leadership at once, unless all have one") {
  TestCluster cluster({1, 2, 3});
  cluster.elect(1);
  for (const std::uint64_t id : {2, 3}) cluster.nodes.at(id).driver->on_host_behind(true);
  cluster.tick();
  cluster.nodes.at(1).driver->on_host_behind(true);
  cluster.tick(100);
  CHECK(leader_in(cluster) == 1);
  cluster.nodes.at(2).driver->on_host_behind(false);
  cluster.tick(100);
  CHECK(leader_in(cluster) == 2);

  TestCluster sound({1, 2, 3});
  sound.elect(1);
  sound.nodes.at(1).driver->on_host_behind(true);
  sound.tick(2);
  CHECK(leader_in(sound) > 1);
}

TEST_CASE("a leader stays if no member can save its state") {
  TestCluster cluster({1, 2, 3});
  cluster.elect(1);
  const Term term = cluster.nodes.at(1).driver->core().term();
  for (auto& [id, node] : cluster.nodes) node.state_held = true;
  cluster.write(1, 10 * state_stall_limit, 1);
  CHECK(cluster.nodes.at(1).driver->core().term() == term);
  CHECK(cluster.nodes.at(1).state.size() == 10 * state_stall_limit);
}

TEST_CASE("a stopping leader prefers a successor whose storage works") {
  for (const std::uint64_t stalled : {2, 3}) {
    TestCluster cluster({1, 2, 3});
    cluster.elect(1);
    cluster.nodes.at(stalled).state_held = true;
    cluster.write(1, 1);
    cluster.tick(2 * state_stall_limit);
    CHECK(cluster.nodes.at(1).driver->hand_over(HandOverCause::stopping) == NodeId(5 - stalled));
  }
}

TEST_CASE("a leader stays and commits if all disks are equally slow") {
  for (const int write_ticks : {13, 20, 50}) {
    CAPTURE(write_ticks);
    TestCluster cluster({1, 2, 3});
    cluster.elect(1);
    const Term term = cluster.nodes.at(1).driver->core().term();
    for (int write = 0; write < 3; ++write) {
      cluster.propose(1, "x");
      run_with_slow_disks(cluster, {1, 2, 3}, write_ticks, 3 * write_ticks);
    }
    CHECK(cluster.nodes.at(1).driver->core().term() == term);
    CHECK(cluster.nodes.at(1).state.size() == 3);
  }
}

TEST_CASE("an election ends although a write takes several election timeouts") {
  for (const int write_ticks : {13, 20, 40}) {
    CAPTURE(write_ticks);
    const auto elects = [=](TestCluster cluster, const std::vector<std::uint64_t>& slow) {
      run_with_slow_disks(cluster, slow, write_ticks, 15 * write_ticks);
      return leader_in(cluster) != 0;
    };
    CHECK(elects(TestCluster({1}), {1}));
    CHECK(elects(TestCluster({1, 2, 3}), {1, 2, 3}));
    CHECK(elects(TestCluster({1, 2, 3}), {2, 3}));
    CHECK(elects(TestCluster({1, 2, 3, 4, 5}), {1, 2, 3, 4, 5}));
  }
}

TEST_CASE("a slow leader stays and commits if the other voters are no fast quorum") {
  for (const bool is_down : {true, false}) {
    CAPTURE(is_down);
    TestCluster cluster({1, 2, 3});
    cluster.elect(1);
    const Term term = cluster.nodes.at(1).driver->core().term();
    cluster.nodes.at(3).down = is_down;
    cluster.tick(2);
    cluster.propose(1, "x");
    run_with_slow_disks(cluster, {1, 3}, 40, 120);
    CHECK(cluster.nodes.at(2).driver->core().term() == term);
    CHECK(cluster.nodes.at(2).state.size() == 1);
  }
}

TEST_CASE("a bare majority elects a leader in one term, whichever of its disks are slow") {
  for (const int write_ticks : {13, 60, 200})
    for (unsigned mask = 1; mask < 8; ++mask) {
      CAPTURE(write_ticks);
      CAPTURE(mask);
      TestCluster cluster({1, 2, 3, 4, 5});
      cluster.elect(5);
      const Term term = cluster.nodes.at(5).driver->core().term();
      cluster.nodes.at(4).down = cluster.nodes.at(5).down = true;
      std::vector<std::uint64_t> slow;
      for (const std::uint64_t id : {1, 2, 3}) {
        if ((mask >> (id - 1) & 1) != 0) slow.push_back(id);
        cluster.nodes.at(id).driver->on_peer_disconnected(NodeId(5));
      }
      run_with_slow_disks(cluster, slow, write_ticks, 4 * write_ticks);
      CHECK(leader_in(cluster) != 0);
      CHECK(cluster.nodes.at(1).driver->core().term() == term + 1);
    }
}

TEST_CASE("rival candidates with slow disks wait for the deciding vote") {
  for (const int write_ticks : {25, 40, 60}) {
    CAPTURE(write_ticks);
    TestCluster cluster({1, 2, 3});
    run_with_slow_disks(cluster, {1, 2, 3}, write_ticks, 4 * write_ticks);
    CHECK(leader_in(cluster) != 0);
    CHECK(cluster.nodes.at(1).driver->core().term() == Term(1));
  }
}

TEST_CASE("one hung disk does not delay an election") {
  TestCluster cluster({1, 2, 3, 4, 5});
  cluster.elect(1);
  cluster.nodes.at(5).disk_held = true;
  cluster.write(1, 1);
  cluster.tick(200);
  cluster.nodes.at(1).down = true;
  // Drop the votes, so that the first election fails. The second election then has to start from a
  // term that never had a leader.
  cluster.loses = [](const Message& message) {
    const auto* vote = std::get_if<RequestVoteResponse>(&message.body);
    return vote != nullptr && !vote->pre_vote;
  };
  cluster.tick(25);
  REQUIRE(leader_in(cluster) == 0);
  cluster.loses = nullptr;
  cluster.tick(40);
  CHECK(leader_in(cluster) != 0);
}
