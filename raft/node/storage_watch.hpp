// Measures how long this node waits for its storage, and collects the same measurements from the
// other members. A leader with stalled storage uses them to find a successor with faster storage.
// Elections use them to wait longer for votes that are slow to reach the disk. Pure; part of
// Driver.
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

  // `core` must outlive this object. The entries that it has applied so far are assumed to be
  // durable.
  StorageWatch(const RaftCore& core, const Limits& limits)
      : core_(core), limits_(limits), loaded_(core.applied()) {}

  void on_write_begun() { write_began_tick_ = now_ticks_; }
  void on_write_done() { write_began_tick_.reset(); }
  // Measures the current delays. If a report is due, appends a message for each other member to
  // `messages`.
  void tick(const HostState& state, std::vector<Message>& messages);
  void hear(NodeId from, const StorageDelay& delay);

  // Returns whether this node's log write or the saving of its state is stalled now, or nullopt if
  // neither is.
  std::optional<HandOverCause> stall() const;
  // Returns true if the host already had a snapshot to send when the current delay in saving its
  // state began. Only such a snapshot can explain the delay, because a host saves its state before
  // it creates a snapshot.
  bool began_during_snapshot() const { return timed_during_snapshot_; }
  bool is_stalled(NodeId member) const;
  // Returns true if the member's storage is so much faster than this node's that normal variation
  // cannot explain the difference.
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
  // Combines the write delay and the state delay into one number. The storage counts as stalled
  // when that number reaches disk_stall_ticks.
  std::uint64_t severity(const Delay& delay) const;

  const RaftCore& core_;
  const Limits limits_;
  const Index loaded_;
  std::uint64_t now_ticks_ = 0;

  std::optional<std::uint64_t> write_began_tick_;
  // The applied entry that is being timed. The state delay is measured for one entry at a time,
  // until that entry is durable in the host's state.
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
