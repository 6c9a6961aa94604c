// Applies the log of a stopped node to its state.db, without Raft.
#pragma once

#include <string>

#include "base/log.hpp"
#include "server/replica/node_files.hpp"

namespace server {

class Replica;

// Applies the entry that follows replica.applied(). An error is left in replica.failure().
void apply_stored_entry(Replica& replica, const raft::Entry& entry);

// Applies all log entries that state.db lacks, including uncommitted entries, and closes state.db.
// `execution` must be the mode in which `files` was opened. With Execution::thread, a failed write
// to state.db is reported only to the store's OnFailure callback. With Execution::caller, the
// store's Post callback must run each task immediately.
std::expected<void, std::string> apply_whole_log(base::Logger& logger, const NodeSpec& spec,
                                                 NodeFiles& files, state::Execution execution);

}  // namespace server
