// The search's access to the private parts of the core, whose classes name this one as a friend.
#pragma once

#include "raft/core/node.hpp"

namespace raft {

struct Inspector {
  class FingerprintWriter;

  // The core gets no ticks. These functions do what a tick does when a timer has expired.
  static void expire_election_timer(RaftCore& core) {
    if (core.is_leader())
      core.become_follower(core.term(), NodeId());
    else
      core.campaign(false);
  }
  static void expire_heartbeat_timer(RaftCore& core) {
    if (!core.is_leader()) return;
    core.send_heartbeats(*core.leader_role());
    core.maintain_members(*core.leader_role());
  }
};

}  // namespace raft
