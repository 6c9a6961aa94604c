#include "server/config/ignored_variables.hpp"

#include <doctest/doctest.h>

#include "parse_options.hpp"

namespace {

std::vector<std::string> ignored(const Variables& variables) {
  server::ClusterConfig config;
  config.node_id = 1;
  config.cluster_id = 100;
  config.raft_addr = "node1:5000";
  const cli::Environment environment{
      [&variables](const std::string& name) -> std::optional<std::string> {
        const auto found = variables.find(name);
        return found == variables.end() ? std::nullopt : std::optional(found->second);
      }};
  return server::ignored_variables(config, "/data/cluster.json", environment);
}

}  // namespace

TEST_CASE("what is as it was on the first start needs no word") {
  CHECK(ignored({}).empty());
  CHECK(ignored({{"IPAM_NODE_ID", "1"},
                 {"IPAM_CLUSTER_ID", "0100"},
                 {"IPAM_RAFT_ADDR", "node1:5000"}})
            .empty());
  CHECK(ignored({{"IPAM_NODE_ID", ""}, {"IPAM_INITIAL_MEMBERS", "1:elsewhere:5000"}}).empty());
}

TEST_CASE("a variable that was changed after the first start is named") {
  const auto told = ignored(
      {{"IPAM_NODE_ID", "7"}, {"IPAM_CLUSTER_ID", "x"}, {"IPAM_RAFT_ADDR", "new:5000\n"}});
  REQUIRE(told.size() == 3);
  CHECK(told[0].starts_with("IPAM_NODE_ID is 7, but this variable applies only on the "
                            "first start, so this "
                            "node stays node 1 (/data/cluster.json); "));
  CHECK(told[1].starts_with("IPAM_CLUSTER_ID is x, "));
  CHECK(told[2].starts_with("IPAM_RAFT_ADDR is new:5000"));
  CHECK(told[2].find('\n') == std::string::npos);
}
