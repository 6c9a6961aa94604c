// Tests nodes that are reverted to a snapshot with their memory. A cluster is deterministic, so a
// twin that stopped earlier holds such a snapshot of each node.
#include <doctest/doctest.h>

#include <string>
#include <utility>
#include <vector>

#include "tests/unit/raft_node/drivers.hpp"

using namespace raft;
using namespace raft::test;

namespace {

TestCluster cluster_at_snapshot() {
  TestCluster cluster({});
  cluster.compares_histories = true;
  for (const std::uint64_t id : {1, 2, 3}) cluster.add(id, voters({1, 2, 3}));
  cluster.elect(1);
  cluster.write(1, 1);
  cluster.tick(30);
  return cluster;
}

void revert_memory(TestCluster& cluster, std::uint64_t id) {
  cluster.nodes.at(id) = std::move(cluster_at_snapshot().nodes.at(id));
}

void check_reverted_leader(int forgotten, int accepted, bool has_followed) {
  CAPTURE(forgotten);
  CAPTURE(accepted);
  CAPTURE(has_followed);
  TestCluster cluster = cluster_at_snapshot();
  cluster.write(1, forgotten);
  cluster.nodes.at(1).down = !has_followed;
  cluster.elect(2);
  cluster.write(2, 5);
  cluster.tick(30);
  const std::vector<std::string> committed = cluster.nodes.at(2).state;

  revert_memory(cluster, 1);
  cluster.isolate(1);
  const TestNode& reverted = cluster.nodes.at(1);
  REQUIRE(reverted.driver->core().is_leader());
  for (int count = 0; count < accepted; ++count) cluster.propose(1, "after the revert");
  cluster.run();
  cluster.cut.clear();
  cluster.tick(100);

  for (const auto& node : cluster.nodes) CHECK(node.second.state == committed);
  CHECK(std::ssize(reverted.failed) == accepted);
  cluster.write(1, 1, 1);
  CHECK(reverted.state.size() == committed.size() + 1);
}

}  // namespace

TEST_CASE("a reverted leader does not take its new entries for those that it has forgotten") {
  for (const int forgotten : {0, 1, 3})
    for (const int accepted : {0, 1, 3, 4})
      for (const bool has_followed : {false, true})
        check_reverted_leader(forgotten, accepted, has_followed);
}

TEST_CASE("a reverted follower does not serve a read with the response to a forgotten one") {
  TestCluster cluster = cluster_at_snapshot();
  std::vector<Message> late;
  cluster.loses = [&late](const Message& message) {
    if (std::holds_alternative<ReadIndexResponse>(message.body)) late.push_back(message);
    return false;
  };
  cluster.nodes.at(2).driver->read(0x51f3);
  cluster.run();
  REQUIRE(late.size() == 1);
  cluster.write(1, 1);

  revert_memory(cluster, 2);
  cluster.isolate(2);
  const TestNode& reverted = cluster.nodes.at(2);
  reverted.driver->read(0x9a07);
  cluster.run();
  reverted.driver->receive(late.front());
  cluster.run();
  CHECK(reverted.reads.empty());

  cluster.cut.clear();
  cluster.tick(30);
  REQUIRE(reverted.reads.size() == 1);
  CHECK(reverted.reads.front().ok);
  CHECK(reverted.state == cluster.nodes.at(1).state);
}
