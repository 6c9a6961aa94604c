// Heartbeats that leave between two ticks obey the same rules as all other messages.
#include <doctest/doctest.h>

#include "tests/unit/cluster_time/timed_cluster.hpp"

TEST_CASE("a peer whose history has not been compared gets no overdue heartbeat") {
  timed::Cluster cluster(3);
  raft::HostLoop& leader = cluster.machines[cluster.await_leader()].process.value().loop;
  const auto count_after_long_step = [&] {
    cluster.network.clear();
    cluster.now += 10 * timed::tick_ms;
    leader.send_overdue_heartbeats();
    return cluster.network.size();
  };
  REQUIRE(count_after_long_step() == 2);

  const raft::NodeId restarted = cluster.network.front().to;
  leader.receive({restarted, leader.core().id(), leader.core().term(), raft::HistoryNews{},
                  raft::ProcessInfo{.run = 7}});
  REQUIRE(count_after_long_step() == 1);
  CHECK(cluster.network.front().to != restarted);
}
