// Performs a forced recovery on the files of a stopped node. The recovery applies the node's whole
// log and starts a new log in which the node is the only member. It also skips a range of ids (the
// gap) and extends leases by a grace period, as ipam/gap.hpp describes.
#pragma once

#include <cstdint>
#include <string>

#include "raft/node/recovery.hpp"
#include "server/replica/node_files.hpp"
#include "state/copies/backup_file.hpp"

namespace server {

// Carries out `plan`, which must have been computed from `node.durable`. After an interruption, no
// node can start on the directory until the recovery has been repeated. On failure, returns a
// message for the user.
// REQUIRES: the directory is locked, and `node` was opened with state::Execution::caller and a
// state::Post that calls its argument at once.
std::expected<state::WrittenGap, std::string> force_recovery(sqlite::FileSystem& files,
                                                             const NodeSpec& spec, NodeFiles node,
                                                             const raft::Recovery& plan,
                                                             state::GapOptions gap);

}  // namespace server
