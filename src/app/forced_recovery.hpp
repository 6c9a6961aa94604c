// Performs a forced recovery on the files of a stopped node: applies its whole log, writes the gap
// (ipam/gap.hpp), and starts a new log in which the node is the only member.
#pragma once

#include <cstdint>
#include <string>

#include "raft/node/recovery.hpp"
#include "server/replica/node_files.hpp"

namespace server {

// `plan` was made from `node.durable`. If this is interrupted, no node starts on the directory
// until the recovery has been repeated. The error is a message for the user.
// REQUIRES: the directory is locked, and `node` was opened with state::Execution::caller and a
// state::Post that calls its argument at once.
base::Result<base::Ok, std::string> force_recovery(sqlite::FileSystem& files, const NodeSpec& spec,
                                                   NodeFiles node, const raft::Recovery& plan,
                                                   std::uint64_t gap);

}  // namespace server
