// Applies the log of a stopped node to its state.db, without Raft.
#pragma once

#include <string>

#include "base/log.hpp"
#include "server/replica/node_files.hpp"

namespace server {

// Applies the entries that state.db lacks, committed or not, and closes state.db. `execution` is
// the one with which `files` was opened. With Execution::thread, a failure to write state.db is
// reported only to the store's OnFailure. With Execution::caller, Post must run its work at once.
base::Result<base::Ok, std::string> apply_whole_log(base::Logger& logger, const NodeSpec& spec,
                                                    NodeFiles& files, state::Execution execution);

}  // namespace server
