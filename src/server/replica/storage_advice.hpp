// The texts that tell an operator what is wrong with the files of a node and which command recovers
// them. Each function returns complete sentences for the log, /health or a refused start.
#pragma once

#include <string>
#include <string_view>

#include "raft/core/types.hpp"
#include "server/replica/node_files.hpp"

namespace server {

// Returns the advice for a raft.db that is missing or unusable.
std::string advice_for_lost_log(const NodeSpec& spec);

// Describes the remaining files that could help to rebuild a lost state.db.
struct Remains {
  bool is_log_complete = false;  // raft.db holds every entry since the first.
  bool has_state_wal = false;
};
// Returns the advice for a state.db that is missing, damaged or too old.
std::string advice_for_lost_state(const NodeSpec& spec, const Remains& remains = {});

// Returns `error` with its generic advice replaced by advice_for_lost_log() or
// advice_for_lost_state(). The storage code gives only generic advice, because it does not know
// whether the node is standalone. An error without generic advice is returned unchanged.
std::string with_advice(const NodeSpec& spec, std::string error, const Remains& remains = {});

// Returns the message for lost log entries. The node's files end at the index `found`, but the file
// raft.last shows that the node had written entries up to `written`.
std::string explain_missing_entries(const NodeSpec& spec, raft::Index found, raft::Index written);
// Returns the message for a node whose files end at the log index `found`, when the number of lost
// entries after that index is unknown.
std::string explain_unknown_end(const NodeSpec& spec, raft::Index found);

// Returns the message for damage to state.db that a running node has found. `what` describes the
// damage.
std::string explain_state_damage(const NodeSpec& spec, std::string_view what);
std::string explain_log_damage(const NodeSpec& spec, std::string_view what);

}  // namespace server
