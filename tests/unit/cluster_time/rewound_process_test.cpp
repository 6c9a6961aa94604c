// A snapshot with memory rewinds the counters and both clocks of a process. The cluster is
// deterministic, so a second one begins at exactly the same moment as the first.
#include <doctest/doctest.h>

#include <cstdint>
#include <set>

#include "tests/unit/cluster_time/timed_cluster.hpp"

namespace {

// Returns the numbers under which a follower sends a write, a read and a change of members.
std::set<std::uint64_t> request_ids_after_snapshot(bool has_entropy) {
  timed::Cluster cluster(3);
  timed::Process& follower = cluster.machines[(cluster.await_leader() + 1) % 3].process.value();
  cluster.has_entropy = has_entropy;
  follower.write(ipam::Allocate{});
  follower.loop.read([](bool) {});
  follower.loop.change_members({raft::MemberAction::add, raft::NodeId(4), "node4:5000"},
                               [](const raft::MemberChangeReply&) {});
  follower.work();
  std::set<std::uint64_t> ids;
  for (const raft::Message& message : cluster.network) {
    if (const auto* write = std::get_if<raft::ForwardProposals>(&message.body))
      ids.insert(write->proposals.at(0).id.sequence);
    if (const auto* read = std::get_if<raft::ReadIndexRequest>(&message.body))
      ids.insert(read->context);
    if (const auto* change = std::get_if<raft::ChangeMembersRequest>(&message.body))
      ids.insert(change->context);
  }
  return ids;
}

}  // namespace

TEST_CASE("a process whose counters and clocks are rewound repeats no ID of a request") {
  REQUIRE(request_ids_after_snapshot(false) == request_ids_after_snapshot(false));
  std::set<std::uint64_t> ids = request_ids_after_snapshot(true);
  ids.merge(request_ids_after_snapshot(true));
  CHECK(ids.size() == 6);
}
