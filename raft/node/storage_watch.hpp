// Measures how long this node waits for its storage, and collects the same measurements from the
// other members. A leader with stalled storage uses the measurements to find a successor with
// faster storage. Driver owns this object. This code does no I/O.
//
// A node reports its delays only while they are long, so a member that reports nothing counts as
// fast.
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
    // True if the host has so much unsaved state that it should get no more entries for now.
    bool is_behind = false;
    bool has_snapshot_to_send = false;
  };

  // `core` must outlive this object. The entries that it has applied so far are assumed to be
  // durable.
  StorageWatch(const RaftCore& core, const Limits& limits)
      : core_(core), limits_(limits), progress_(core.applied()) {}

  void on_write_begun() { write_began_tick_ = now_ticks_; }
  void on_write_done() { write_began_tick_.reset(); }
  void on_state_progress(Index index) { progress_ = index; }
  // Measures the current delays. If a report is due, appends a message for each other member to
  // `messages`.
  void tick(const HostState& state, std::vector<Message>& messages);
  void hear(NodeId from, const StorageDelay& delay);

  // Returns what is stalled on this node: the write to the log, or the saving of the host's state.
  // Returns nullopt if neither is stalled.
  std::optional<HandOverCause> stall() const;
  // Returns true if the host already had a snapshot to send when the current state delay began. A
  // snapshot that was created later cannot be the cause of the delay, because a host saves its
  // state before it creates a snapshot.
  bool began_during_snapshot() const { return timed_during_snapshot_; }
  bool is_stalled(NodeId member) const;
  // Returns true if the member's storage is so much faster than this node's that normal variation
  // cannot explain the difference.
  bool is_better_off(NodeId member) const;
  // The longest recent write to this node's log, or 0 if its storage is fast.
  std::uint64_t own_write_ticks() const { return recent(core_.id()).write_ticks; }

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
  // Returns the longest recent delays of a member, which may be this node. Delays that are too
  // short to report count as 0.
  Delay recent(NodeId member) const;
  // Combines the write delay and the state delay into one number. The storage counts as stalled
  // when that number reaches disk_stall_ticks.
  std::uint64_t severity(const Delay& delay) const;

  const RaftCore& core_;
  const Limits limits_;
  Index progress_;  // The host has loaded or written its state up to here.
  std::uint64_t now_ticks_ = 0;

  std::optional<std::uint64_t> write_began_tick_;
  // The index of the applied entry whose state delay is being measured. The measurement ends when
  // the host has saved that entry. Only one entry is measured at a time.
  Index timed_;
  std::uint64_t timed_since_tick_ = 0;
  bool timed_during_snapshot_ = false;
  Delay current_;
  // The longest delays in the current measurement window and in the previous one.
  Delay longest_, longest_before_;

  std::uint64_t next_report_tick_ = 0;
  std::map<NodeId, Report> reports_;
};

}  // namespace raft
