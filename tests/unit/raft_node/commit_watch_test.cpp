#include <doctest/doctest.h>

#include "drivers.hpp"

TEST_CASE("every node knows when the leader cannot commit, and when it can again") {
  raft::test::TestCluster cluster({1, 2, 3});
  cluster.elect(1);
  const auto stalled = [&] {
    return std::ranges::count_if(
        cluster.nodes, [](const auto& node) { return node.second.driver->is_commit_stalled(); });
  };
  cluster.tick(200);
  CHECK(stalled() == 0);  // An idle cluster commits nothing, but it is not stalled.
  for (const std::uint64_t id : {2, 3}) cluster.nodes[id].disk_held = true;
  cluster.propose(1, "waits for the disks");
  cluster.tick(50);
  CHECK(stalled() == 0);
  cluster.tick(100);
  REQUIRE(cluster.nodes[1].driver->core().is_leader());
  CHECK(stalled() == 3);
  for (const std::uint64_t id : {2, 3}) cluster.release_disk(id);
  cluster.tick(3);
  CHECK(stalled() == 0);
}
