// The status of a node and its cluster, and changes of membership. server/ fills in these values,
// and the API renders them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "api/core/cluster_view.hpp"

namespace api {

struct MemberStatus {
  std::uint64_t node_id = 0;
  std::string address;
  std::string role;  // leader, follower, learner
  bool voter = false;
  // Only the leader knows `match_index`, `lag` and `last_heard_ms`.
  std::uint64_t match_index = 0;
  // The number of entries by which the member's log is behind the leader's.
  std::uint64_t lag = 0;
  // The time since the member's last message. It is -1 if the member has sent none, or if this node
  // does not know.
  std::int64_t last_heard_ms = -1;
  // The time since the member's last message. If the member has sent none, this is the time since
  // the leader was elected.
  std::int64_t silent_ms = 0;
  // The newest command version that the member supports, or 0 if it has not reported one.
  std::uint32_t command_version = 0;
  // The difference between the member's clock and the replicated clock, if known.
  std::optional<std::int64_t> clock_offset_ms = {};
  // Why this node cannot connect to the member. It is empty if they are connected.
  std::string connection_error = {};
};
struct NodeStatus {
  bool cluster_mode = false;
  // True if this node is low on disk space. It then becomes the leader only if no other node can.
  bool disk_low = false;
  std::uint64_t node_id = 0;
  std::uint64_t cluster_id = 0;
  std::string role;             // leader, follower, candidate, learner
  std::string raft_state;       // StateLeader, StateFollower, StateCandidate, StatePreCandidate
  std::uint64_t leader_id = 0;  // 0 if no leader is known
  std::uint64_t term = 0;
  std::uint64_t commit_index = 0;
  std::uint64_t applied_index = 0;
  std::uint64_t digest = 0;  // ipam::Counters::digest as of applied_index
  std::uint64_t last_log_index = 0;
  std::uint64_t snapshot_index = 0;
  std::uint32_t command_version = 0;  // the active version, which all members support
  std::vector<MemberStatus> members;
  // Warnings about problems that do not prevent serving requests. Each warning is a sentence
  // without a full stop.
  std::vector<std::string> warnings;
  // Why the node cannot serve requests, such as "no leader". It is empty if the node is ready.
  std::string not_ready_reason;
  std::int64_t uptime_seconds = 0;
  // If the node is not ready, the time since it was last known to be up to date.
  std::optional<std::uint64_t> data_age_seconds = {};
  std::optional<ClusterView> view = {};  // A standalone server has none.
};

enum class MemberChangeResult : std::uint8_t {
  done,
  no_leader,  // The change was certainly not appended to the log.
  outcome_unknown,
  // The node id is already a member with a different address, or another member has this address.
  already_member,
  not_a_member,
  would_lose_quorum,
  change_in_progress,  // Another membership change has not finished yet.
  too_many_members,
  no_successor,   // no other node can lead
  not_a_cluster,  // standalone mode
};
enum class MemberAction : std::uint8_t {
  add,
  remove,
  move,  // the node has a new address
  // Transfers leadership. The node id 0 selects the member with the longest log.
  lead,
};

}  // namespace api
