// The texts that tell an operator what is wrong with the files of a node and which command recovers
// them. Each function returns complete sentences for the log, /health or a refused start.
#pragma once

#include <string>
#include <string_view>

#include "raft/core/types.hpp"
#include "server/replica/node_files.hpp"

namespace server {

// What to do if raft.db is missing or cannot be used.
std::string advice_for_lost_log(const NodeSpec& spec);

// Describes which files remain from which a lost state.db could be rebuilt.
struct Remains {
  bool is_log_complete = false;  // raft.db holds every entry since the first.
  bool has_state_wal = false;
};
// What to do if state.db is missing, damaged or too old.
std::string advice_for_lost_state(const NodeSpec& spec, const Remains& remains = {});

// Replaces the general remedy at the end of a store's error with the advice above. The stores do
// not know whether the node is standalone. Other errors are returned unchanged.
std::string with_advice(const NodeSpec& spec, std::string error, const Remains& remains = {});

// Returns the message for files that hold entries only up to `found`, although raft.last shows that
// entries up to `written` existed.
std::string explain_missing_entries(const NodeSpec& spec, raft::Index found, raft::Index written);
// Returns the message for files that hold entries up to `found`, if it is unknown how many later
// entries were lost.
std::string explain_unknown_end(const NodeSpec& spec, raft::Index found);

// Returns the message for damage to state.db that a running node has found. `what` describes the
// damage.
std::string explain_state_damage(const NodeSpec& spec, std::string_view what);
std::string explain_log_damage(const NodeSpec& spec, std::string_view what);

}  // namespace server
