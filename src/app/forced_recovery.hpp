// Performs a forced recovery on the files of a stopped node: applies its whole log, writes the gap
// and the grace period (ipam/gap.hpp), and starts a new log in which the node is the only member.
#pragma once

#include <cstdint>
#include <string>

#include "raft/node/recovery.hpp"
#include "server/replica/node_files.hpp"
#include "state/copies/backup_file.hpp"

namespace server {

// `plan` was made from `node.durable`. If this is interrupted, no node starts on the directory
// until the recovery has been repeated. The error is a message for the user.
// REQUIRES: the directory is locked, and `node` was opened with state::Execution::caller and a
// state::Post that calls its argument at once.
base::Result<state::WrittenGap, std::string> force_recovery(sqlite::FileSystem& files,
                                                            const NodeSpec& spec, NodeFiles node,
                                                            const raft::Recovery& plan,
                                                            state::GapOptions gap);

}  // namespace server
