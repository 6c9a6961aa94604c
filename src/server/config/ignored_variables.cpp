#include "server/config/ignored_variables.hpp"

#include <fmt/format.h>

#include "base/text.hpp"
#include "cli/common/output.hpp"

namespace server {

std::vector<std::string> ignored_variables(const ClusterConfig& config, const std::string& file,
                                           const cli::Environment& environment) {
  std::vector<std::string> ignored;
  const auto check = [&](const char* variable, const std::string& kept, const auto& is_equal,
                         const char* way_out) {
    const auto given = environment.get(variable);
    if (!given || given->empty() || is_equal(*given)) return;
    ignored.push_back(
        fmt::format("{} is {}, but this variable applies only on the first start, so this node "
                    "stays {} ({}); {}",
                    variable, cli::printable(*given), kept, file, way_out));
  };
  const auto equals = [](std::uint64_t number) {
    return [number](const std::string& text) {
      return base::parse_integer<std::uint64_t>(text) == number;
    };
  };
  check("IPAM_NODE_ID", fmt::format("node {}", config.node_id), equals(config.node_id),
        "to run a different node, use a new data directory");
  check("IPAM_CLUSTER_ID", fmt::format("in cluster {}", config.cluster_id),
        equals(config.cluster_id), "to run a different cluster, use a new data directory");
  check("IPAM_RAFT_ADDR", fmt::format("at {}", config.raft_addr),
        [&config](const std::string& text) { return text == config.raft_addr; },
        "to change the node's address, see docs/run/membership.md");
  return ignored;
}

}  // namespace server
