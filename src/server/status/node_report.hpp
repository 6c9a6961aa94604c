// What a node regularly reports to the other members, outside the Raft log. The decoder treats the
// bytes as untrusted. This code does no I/O.
//
// The format is the byte 0x80, followed by the fields() of a NodeReport as base/codec.hpp writes
// them. The first byte distinguishes it from api/services/service_codec.hpp, which uses the same
// channel. Further bytes are ignored, so that a later version can append fields.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "api/core/cluster_view.hpp"
#include "base/bytes.hpp"

namespace server {

// These limits keep the leader's report small, because it repeats the problems of all members.
inline constexpr std::size_t reported_problems_max = 4;
inline constexpr std::size_t reported_cause_bytes_max = 1000;
inline constexpr std::size_t node_report_bytes_max = 512u << 10;

struct NodeReport {
  std::string version = {};
  std::uint64_t term = 0;
  // The state in the node's own opinion: up, catching_up or not_ready.
  api::MemberState state = api::MemberState::up;
  bool awaits_leader = false;
  std::vector<api::MemberProblem> problems = {};
  // Problems with connections are separate, because the other end is often the one at fault.
  std::vector<api::MemberProblem> peer_problems = {};
  std::uint32_t last_backup_seconds = 0;
  std::optional<api::ClusterView> view = {};  // Only the leader sends a view.

  static void fields(auto& it, auto visit) {
    visit(it.version, it.term, it.state, it.awaits_leader, it.problems, it.peer_problems);
    visit(it.last_backup_seconds, it.view);
  }
};

bool is_node_report(base::BytesView bytes);
base::Bytes encode_node_report(const NodeReport& report);
// Returns nothing if the bytes are malformed or too many.
std::optional<NodeReport> decode_node_report(base::BytesView bytes);

}  // namespace server
