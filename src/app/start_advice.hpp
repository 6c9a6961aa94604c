// The commands that ipam suggests after it has prepared a data directory.
#pragma once

#include <optional>
#include <string>

#include "ipam/state_machine.hpp"
#include "server/config/cluster_config.hpp"
#include "server/datadir/machine_servers.hpp"

namespace server {

// Returns the installed systemd unit of this node, if it uses this directory.
std::optional<ServerUnit> unit_of_directory(std::uint64_t node_id, const std::string& directory);

// Returns true if a server has required authentication on this data. Data from before 1.3.0 has no
// record of that, but only such a server notes the use of a token.
bool was_secured(const ipam::StateMachine& state);

// Says how the data of a directory was served before. A new node has no such data.
enum class EarlierUse : unsigned char { none, open, secured };

// Returns the command. For data that was served before, it first lists the security settings that
// the command may lack. `path` is the cluster.json that holds `cluster`, or else the directory of
// a standalone server.
std::string start_advice(const std::optional<ClusterConfig>& cluster, const std::string& path,
                         EarlierUse use);

// Returns the commands that follow the start of the first node. REQUIRES: cluster.has_authority().
std::string growth_advice(const ClusterConfig& cluster, const std::string& directory,
                          bool is_secured);

// Returns the options with which a command finds this node, each after a space.
std::string node_selector(const ClusterConfig& cluster, const std::string& directory);

}  // namespace server
