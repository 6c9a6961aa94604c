#include "raft/node/role_text.hpp"

#include <fmt/format.h>

#include "base/assert.hpp"

namespace raft {

std::string_view name_of(RoleCause cause) {
  switch (cause) {
    case RoleCause::started: return "started";
    case RoleCause::only_voter: return "only_voter";
    case RoleCause::leader_silent: return "leader_silent";
    case RoleCause::leader_disconnected: return "leader_disconnected";
    case RoleCause::no_leader: return "no_leader";
    case RoleCause::asked_by_leader: return "asked_by_leader";
    case RoleCause::handed_over: return "handed_over";
    case RoleCause::higher_term: return "higher_term";
    case RoleCause::no_quorum: return "no_quorum";
    case RoleCause::removed: return "removed";
    case RoleCause::set_back: return "set_back";
  }
  UNREACHABLE();
}

std::string describe_cause(const RoleChange& change, std::uint64_t tick_ms) {
  const std::uint64_t peer = change.peer.value();
  switch (change.cause) {
    case RoleCause::started:
      return fmt::format("no leader was heard of in the {} ms since the start",
                         change.ticks * tick_ms);
    case RoleCause::only_voter: return "it is the only voter";
    case RoleCause::leader_silent:
      return fmt::format("nothing was heard of the leader, node {}, for {} ms", peer,
                         change.ticks * tick_ms);
    case RoleCause::leader_disconnected:
      return fmt::format("the connection from the leader, node {}, broke", peer);
    case RoleCause::no_leader: return "there is no leader";
    case RoleCause::asked_by_leader: return fmt::format("node {} hands over to it", peer);
    case RoleCause::handed_over:
      return fmt::format("it transferred leadership to node {}", peer);
    case RoleCause::higher_term: return fmt::format("node {} has already moved to that newer term",
                                                    peer);
    case RoleCause::no_quorum: return "no quorum responded within an election timeout";
    case RoleCause::removed: return "it is no longer a member";
    case RoleCause::set_back:
      return "the cluster has moved on, or its Raft log has diverged from that of another node";
  }
  UNREACHABLE();
}

std::string describe(const RoleChange& change, NodeId self, std::uint64_t tick_ms) {
  const std::string cause = describe_cause(change, tick_ms);
  const std::uint64_t id = self.value(), term = change.term.value();
  switch (change.event) {
    case RoleEvent::campaigns:
      return fmt::format("node {} requests votes after term {}: {}", id, term, cause);
    case RoleEvent::leads: return fmt::format("node {} leads in term {}: {}", id, term, cause);
    case RoleEvent::leads_no_more:
      return fmt::format("node {} is no longer the leader in term {}: {}", id, term, cause);
    case RoleEvent::hand_over_failed:
      return fmt::format("node {} remains the leader in term {}: node {} did not become the leader "
                         "before the leadership transfer timed out",
                         id, term, change.peer.value());
  }
  UNREACHABLE();
}

std::string_view describe(HandOverCause cause) {
  switch (cause) {
    case HandOverCause::operator_asked: return "an operator requested it";
    case HandOverCause::stopping: return "this process is stopping";
    case HandOverCause::disk_low: return "the disk of this node is nearly full";
    case HandOverCause::damaged: return "this node has found damage in its database files";
    case HandOverCause::disk_stalled:
      return "a disk write on this node is taking longer than an election timeout";
    case HandOverCause::state_stalled:
      return "this node cannot save its state to disk fast enough";
  }
  UNREACHABLE();
}

}  // namespace raft
