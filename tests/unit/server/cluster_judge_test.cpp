#include "server/status/cluster_judge.hpp"

#include <doctest/doctest.h>

#include <string>

namespace {

// Node 1 of a cluster in which all members vote and have just reported.
struct JudgedCluster {
  using Time = server::ClusterJudge::Time;

  explicit JudgedCluster(std::uint64_t size, std::uint64_t leader = 1) {
    own.status.node_id = 1;
    own.status.leader_id = leader;
    for (std::uint64_t id = 1; id <= size; ++id) {
      own.configuration.members[raft::NodeId(id)].voter = true;
      api::MemberStatus& added = own.status.members.emplace_back();
      added.node_id = id;
      added.role = id == leader ? "leader" : "follower";
      if (id != 1) judge.receive(id, {}, now);
    }
  }
  api::MemberStatus& member(std::size_t id) { return own.status.members.at(id - 1); }
  api::ClusterView view() const { return judge.view(own, now); }
  void report(std::uint64_t id, server::Condition condition) {
    judge.receive(id, server::report_of_problems({{condition, "cause"}}), now);
  }
  // Returns the states, followed by the number of tolerated failures.
  std::string verdict() const {
    const api::ClusterView seen = view();
    std::string text;
    for (const auto& one : seen.members) text.append(member_state_name(one.state)) += ' ';
    if (!seen.accepts_changes) return text + "paused";
    return text + (seen.failures_tolerated ? std::to_string(*seen.failures_tolerated) : "?");
  }

  server::ClusterJudge judge{Time(2000)};
  server::OwnEvidence own;
  Time now{};
};

}  // namespace

TEST_CASE("cluster view: only voters that are up count as spare") {
  JudgedCluster cluster(5);
  CHECK(cluster.verdict() == "up up up up up 2");
  cluster.member(2).silent_ms = 2001;  // Its reports arrive, but it does not hear the leader.
  CHECK(cluster.verdict() == "up silent up up up 1");
  cluster.report(3, server::Condition::raft_log_stalled);
  CHECK(cluster.verdict() == "up silent not_ready up up 0");
  cluster.member(3).connection_error = "refused";
  cluster.member(4).match_index = 1;
  cluster.member(4).lag = 10'001;
  CHECK(cluster.verdict() == "up silent down catching_up up 0");
  cluster.member(4).connection_error = "refused";
  CHECK(cluster.verdict() == "up silent down down up paused");
}

TEST_CASE("cluster view: a learner adds no safety, and a joint configuration needs both halves") {
  JudgedCluster cluster(3);
  auto& members = cluster.own.configuration.members;
  cluster.own.configuration.joint = true;
  members[raft::NodeId(1)].outgoing = members[raft::NodeId(2)].outgoing = true;
  CHECK(cluster.verdict() == "up up up 0");
  cluster.own.configuration.joint = members[raft::NodeId(3)].voter = false;
  cluster.member(3).role = "learner";
  CHECK(cluster.verdict() == "up up catching_up 0");
  cluster.own.is_commit_stalled = true;
  CHECK_FALSE(cluster.view().accepts_changes);
}

TEST_CASE("cluster view: a follower repeats only a fresh view of its current leader") {
  JudgedCluster cluster(3, 2);
  CHECK(cluster.verdict() == "up up up ?");
  cluster.judge.receive(2, {.view = JudgedCluster(3).view()}, cluster.now);
  cluster.now = JudgedCluster::Time(2000);
  CHECK(cluster.verdict() == "up up up 1");
  CHECK(cluster.view().age_ms == 2000);
  SUBCASE("the view is old") { ++cluster.now; }
  SUBCASE("the term has changed") { ++cluster.own.status.term; }
  SUBCASE("the leader is lost") { cluster.own.status.leader_id = 0; }
  CHECK_FALSE(cluster.view().is_from_leader);
}

TEST_CASE("cluster view: a node is not blamed for failing to reach one that is down") {
  JudgedCluster cluster(3);
  cluster.report(2, server::Condition::peer_unreachable);
  CHECK(cluster.view().members[1].problems.size() == 1);
  cluster.member(3).connection_error = "refused";
  CHECK(cluster.view().members[1].problems.empty());
}

TEST_CASE("cluster view: a report may have further fields, but must not be truncated") {
  const auto bytes = server::encode_node_report({.version = "9", .view = JudgedCluster(3).view()});
  const auto decoded = server::decode_node_report(bytes + "more");
  CHECK(server::encode_node_report(decoded.value_or(server::NodeReport())) == bytes);
  for (std::size_t size = 0; size < bytes.size(); ++size)
    CHECK_FALSE(server::decode_node_report(bytes.substr(0, size)).has_value());
}

TEST_CASE("cluster view: a node that restarts with a version without reports is not silent") {
  JudgedCluster cluster(3, 2);
  cluster.judge.note_process(3, 7);
  cluster.now = JudgedCluster::Time(2001);
  CHECK(cluster.judge.silent_peers(cluster.now).size() == 2);
  cluster.judge.note_process(3, 8);
  CHECK(cluster.verdict() == "up silent unknown ?");
}
