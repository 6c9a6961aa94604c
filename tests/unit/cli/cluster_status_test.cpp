#include <doctest/doctest.h>

#include "command_rows.hpp"
#include "world.hpp"

using command_rows::check;
using command_rows::check_failure;

TEST_CASE("cluster status") {
  const std::string body =
      R"({"node_id":1,"cluster_id":100,"role":"leader","raft_state":"StateLeader",)"
      R"("has_leader":true,"leader_id":1,"term":1,"commit_index":42,"applied_index":42,)"
      R"("digest":"0123456789abcdef","last_log_index":42,)"
      R"("snapshot_index":0,"command_version":1,"members":[)"
      R"({"node_id":1,"addr":"n1:5001","role":"leader","voter":true,"match_index":42,"lag":0,)"
      R"("last_heard_ms":0},{"node_id":2,"addr":"n2:5002","role":"follower","voter":false,)"
      R"("match_index":null,"lag":null,"last_heard_ms":null}],)"
      R"("view":{"summary":"One more failure pauses changes","from_leader":true,)"
      R"("accepts_changes":true,"nodes":[{"id":1,"addr":"n1:5001","role":"leader","state":"up",)"
      R"("lag":0,"last_contact_ms":0},{"id":2,"addr":"n2:5002","role":"learner","state":"down",)"
      R"("problems":[{"cause":"it is off","advice":"Start it"}]}]},)"
      R"("warnings":["make room"]})";
  const std::vector<std::string> args = {"cluster", "status", "--server", "h:1"};
  const std::vector<std::string> requests = {"GET /api/v1/cluster/status"};
  const auto with = [&args](const std::string& format) {
    std::vector<std::string> more = args;
    more.insert(more.end(), {"--output", format});
    return more;
  };
  check({args,
         {{200, body}},
         requests,
         "Node:           1\nCluster:        100\nRole:           leader\n"
         "Raft state:     StateLeader\nLeader:         1\nTerm:           1\n"
         "Commit index:   42\nApplied index:  42\n"
         "Digest:         0123456789abcdef\nLast log index: 42\nSnapshot index: 0\n"
         "Commands:       version 1\n\n"
         "Node  Address  Role     Voter  State  Version  Lag  Last heard\n"
         "1     n1:5001  leader   yes    up     -          0    0 ms ago\n"
         "2     n2:5002  learner  no     down   -          -           -\n\n"
         "One more failure pauses changes.\nNode 2: it is off. Start it\nWarning: make room\n"});
  check({with("wide"),
         {{200, body}},
         requests,
         "Cluster 100 needs attention. One more failure pauses changes.\n"
         "Node 2: it is off. Start it.\nWarning: make room.\n\n"
         "Node  Address  Role     Voter  State  Lag\n"
         "1     n1:5001  leader   yes    up       0\n"
         "2     n2:5002  learner  no     down\n\n"
         "Reported by  node 1 (leader), term 1\n"
         "Data         commit index 42, applied index 42, digest 0123456789abcdef\n"
         "Log          last log index 42, snapshot index 0, command version 1\n"});
  check({with("json"), {{200, body}}, requests, body + "\n"});
  check({with("csv"),
         {{200, body}},
         requests,
         "Node,Address,Role,Voter,Match,Lag,Last heard ms\r\n"
         "1,n1:5001,leader,yes,42,0,0\r\n2,n2:5002,follower,no,,,\r\n"});
  check_failure(
      {args, {{404, R"({"error":"not in cluster mode"})"}}, requests, "not in cluster mode"}, 1);
  World world;
  world.answer(200, R"({"node_id":2,"leader_id":0})");
  CHECK(world.run(args) == 0);
  CHECK(world.out.find("Leader:         none\n") != std::string::npos);
}

TEST_CASE("cluster status --check passes only if a voter can fail") {
  const auto view = [](const std::string& tolerated, const std::string& third_role) {
    return R"({"view":{)" + tolerated + R"("nodes":[{"role":"leader"},{"role":"follower"},)" +
           R"({"role":")" + third_role + R"("}]}})";
  };
  const std::vector<std::pair<std::string, std::string>> errors_of_bodies = {
      {view(R"("failures_tolerated":1,)", "follower"), ""},
      {view(R"("failures_tolerated":0,)", "follower"), "no voter can fail now"},
      {view(R"("failures_tolerated":0,)", "learner"), "fewer than three"},
      {view(R"("failures_tolerated":1,)", R"(follower","state":"up)"), "has not reported"},
      {view(R"("failures_tolerated":2,)", R"(follower","state":"up)"), ""},
      {view("", "follower"), "no fresh view"}};
  for (const auto& [body, error] : errors_of_bodies)
    for (const char* format : {"table", "wide", "json", "csv"}) {
      World plain;
      World checked;
      plain.answer(200, body);
      checked.answer(200, body);
      CHECK(plain.run({"cluster", "status", "--server", "h:1", "-o", format}) == 0);
      CHECK(checked.run({"cluster", "status", "--server", "h:1", "-o", format, "--check"}) ==
            (error.empty() ? 0 : 1));
      CHECK(checked.out == plain.out);
      CHECK(checked.err.find(error) != std::string::npos);
    }
}
