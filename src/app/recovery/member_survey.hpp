// Asks the members of a cluster whether they are running, before a recovery drops them.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "net/tls_context.hpp"
#include "server/replica/node_files.hpp"

namespace server {

enum class MemberResponse : std::uint8_t { none, without_data, running };

std::string_view describe(MemberResponse response);

struct MemberSurvey {
  std::map<raft::NodeId, MemberResponse> responses;
  bool has_majority_with_self = false;
  bool is_original_running = false;
  bool has_other_address = false;
  raft::NodeId successor = {};  // This member has a later epoch, from a recovery or a restore.

  // The others dial another address or another process, so they do not learn of this recovery.
  bool is_copy() const { return is_original_running || has_other_address; }
  bool forbids_recovery() const { return (has_majority_with_self || successor) && !is_copy(); }
};

// Blocks for up to a few seconds. `tls` is the node's context for dialing its peers, or null.
// REQUIRES: the node is a member of its latest configuration.
MemberSurvey survey_members(const NodeSpec& spec, const NodeFiles& files,
                            const net::TlsContext::Pointer& tls);

}  // namespace server
