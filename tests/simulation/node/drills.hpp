// Drills are scripts that put a cluster into one situation while no other fault is active, so they
// can demand more than safety. The opening drills need the old binary and run before the random
// faults. The closing drills run at the end, once the cluster has converged. Drills check these
// invariants in addition to all others:
//
//   stalled_leader_is_replaced   a leader whose state.db hangs transfers leadership
//   slow_cluster_keeps_leader    if all disks are equally slow, the leader stays and commits
//   slow_election_ends           a leader is elected although every write takes two seconds
//   followers_keep_time          a late message does not move a follower away from cluster time
//   clock_is_corrected_once      a restart does not repeat a correction that is only in the log
//   log_decides_grants           a write succeeds exactly if its grant exists at its entry
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "node_faults.hpp"
#include "script.hpp"

namespace simulation {

// The simulated time at which an unfinished opening drill is abandoned. The run's rolling upgrade
// begins after this time.
inline constexpr Time opening_drill_time_max = 20 * second;

class Drills {
 public:
  // All three arguments must outlive this object.
  Drills(NodeWorld& world, NodeCluster& cluster, NodeFaultInjector& faults)
      : world_(world), cluster_(cluster), faults_(faults), script_(world) {}

  // These two functions start the opening and the closing drills. They call `done` when those
  // drills have ended.
  void begin_opening(std::function<void()> done);
  void begin_closing(std::function<void()> done);  // REQUIRES: the cluster has converged.

  // Handles EventKind::drill.
  void advance();
  // Called for each message that is delivered.
  void observe(const InFlight& in_flight) {
    if (observer_) observer_(in_flight);
  }

 private:
  // These functions append the steps of one drill. The first two are in opening_drills.cpp.
  void lose_membership_change();
  void upgrade_with_clock_difference();
  void retry_with_another_token();
  void stall_leaders_state();
  void deliver_late_time();
  void slow_down_all_disks();
  void restart_before_step_is_saved(std::int64_t by_ms);

  // These functions implement the drill for grants, in grant_drill.cpp. The first three append
  // steps to the script.
  void change_grants_during_writes();
  void change_grant(const std::function<ipam::Command()>& make_command, bool has_failover);
  void write_as_grantees();
  void send_grantee_write();
  void send_grant_change(ipam::Command command);
  void send_to_any_voter(const ipam::Command& command,
                         const std::function<void(server::Decided)>& on_decided);
  void check_grantee_writes(bool was_created) const;

  // These functions append steps that several drills use.
  void expect(Time limit, const char* invariant, const char* wanted, std::function<bool()> is_done);
  void await_convergence();
  void write_and_wait(std::function<ipam::Command()> make_command);

  // These helper functions are called from within steps.
  SimulatedNode& subject() { return cluster_.node(subject_); }
  std::vector<raft::NodeId> voters() const;
  // Returns true if a leader has committed its complete log in a term after `term_`.
  bool has_new_leader();
  void write_nothing(SimulatedNode& node);
  bool is_due(Time interval);

  NodeWorld& world_;
  NodeCluster& cluster_;
  NodeFaultInjector& faults_;
  Script script_;
  std::optional<Time> abandon_at_;
  std::function<void()> done_;
  std::function<void(const InFlight&)> observer_;

  // The running drill keeps its state here.
  raft::NodeId subject_;  // This node was the leader when the drill began.
  raft::NodeId other_;
  raft::Term term_;
  raft::Index index_;
  Time repeated_at_ = 0;
  std::uint64_t clock_steps_ = 0;
  bool is_writing_ = false;
  std::optional<server::Decided> decided_;
  std::vector<InFlight> captured_;
  ipam::GrantId grant_;
  // Numbers the grant changes, so that a late response to an earlier change can be ignored.
  std::uint64_t grant_changes_ = 0;
  std::map<ipam::Revision, ipam::Outcome> grantee_writes_;
};

}  // namespace simulation
