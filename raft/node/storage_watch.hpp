// Measures how long this node waits for its storage, and knows the same of the other members. A
// stalled leader uses this to find a successor that is better off, and an election uses it to wait
// for votes that take long to write. Pure; part of Driver.
//
// A node reports its delays only while they are noticeable, so a silent member counts as fast. That
// includes every node before protocol 5.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "raft/core/node.hpp"
#include "raft/node/role_text.hpp"

namespace raft {

class StorageWatch {
 public:
  // See the fields of the same names in DriverOptions.
  struct Limits {
    std::uint64_t disk_stall_ticks = 0;
    std::uint64_t state_stall_ticks = 0;
    std::uint64_t tick_ms = 0;
  };
  // Describes the host's progress in saving its state.
  struct HostState {
    Index applied;
    Index durable;
    bool is_behind = false;  // See Host::is_behind.
    bool has_snapshot_to_send = false;
  };

  // The core outlives this object. What it has applied so far counts as durable.
  StorageWatch(const RaftCore& core, const Limits& limits)
      : core_(core), limits_(limits), loaded_(core.applied()) {}

  void on_write_begun() { write_began_tick_ = now_ticks_; }
  void on_write_done() { write_began_tick_.reset(); }
  // Appends the reports that are due.
  void tick(const HostState& state, std::vector<Message>& messages);
  void hear(NodeId from, const StorageDelay& delay);

  // Returns what is stalled on this node now, if anything is.
  std::optional<HandOverCause> stall() const;
  // A host saves its state before it makes a snapshot, so a later snapshot explains no delay.
  bool began_during_snapshot() const { return timed_during_snapshot_; }
  bool is_stalled(NodeId member) const;
  // Returns true if the member's storage is so much faster that the difference is not chance.
  bool is_better_off(NodeId member) const;
  // The time that slow disks may add to an election. It is 0 while the disks are fast.
  unsigned election_delay_ticks() const;

 private:
  struct Delay {
    std::uint64_t write_ticks = 0;
    std::uint64_t state_ticks = 0;
  };
  struct Report {
    Delay delay;
    std::uint64_t heard_tick = 0;
  };

  void measure(const HostState& state);
  void report(std::vector<Message>& messages);
  // The longest recent delays of this node or of another member, if they are noticeable.
  Delay recent(NodeId member) const;
  // Both delays on one scale, on which disk_stall_ticks is the limit.
  std::uint64_t severity(const Delay& delay) const;

  const RaftCore& core_;
  const Limits limits_;
  const Index loaded_;
  std::uint64_t now_ticks_ = 0;

  std::optional<std::uint64_t> write_began_tick_;
  // One applied entry at a time is timed until it is durable in the host's state.
  Index timed_;
  std::uint64_t timed_since_tick_ = 0;
  bool timed_during_snapshot_ = false;
  Delay current_;
  Delay longest_, longest_before_;  // These cover the current window and the previous one.

  std::uint64_t next_report_tick_ = 0;
  std::map<NodeId, Report> reports_;
};

}  // namespace raft
