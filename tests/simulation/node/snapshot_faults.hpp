// Faults that steer a cluster into the rare situations around a snapshot (base/coverage.hpp).
// Independent random faults almost never produce them, because each needs several events in a fixed
// order. A script therefore waits for one event and then causes the next. It only does what a
// network, a slow disk, a client or an operator can do. One script runs at a time.
#pragma once

#include <deque>
#include <functional>
#include <optional>

#include "node_cluster.hpp"
#include "script.hpp"

namespace simulation {

enum class SnapshotScript : std::uint8_t {
  // A leader is cut off with pending proposals and a long uncommitted tail, and gets a snapshot.
  deposed_leader,
  // Leadership moves during a slow installation, so the new leader's first entry arrives in it.
  entries_during_install,
  // Messages of a finished transfer arrive again: the snapshot after later entries were applied,
  // and its acknowledgement during the next transfer.
  late_messages,
  // An installation starts so late that the leader is already sending a newer snapshot.
  second_snapshot,
  // The acknowledgements of an installation are lost until the leader starts another transfer.
  lost_acknowledgement,
};

class SnapshotFaults {
 public:
  // The world and the cluster outlive this object.
  SnapshotFaults(NodeWorld& world, NodeCluster& cluster) : world_(world), cluster_(cluster) {}

  // Starts a random script among the other faults, unless one is running.
  void begin_one(base::Random& random);
  // Runs the scripts one after the other in a healthy cluster, where they nearly always succeed.
  void begin_series();
  void end_all();
  bool active() const { return is_polling_; }

  // Handles EventKind::snapshot_script.
  void advance();
  // Returns true if the running script drops this message instead of delivering it.
  bool drops(const InFlight& in_flight) { return drops_ && drops_(in_flight); }

 private:
  // What a script knows. It ends early if one of its two nodes stops or restarts.
  struct Scene {
    raft::NodeId leader;
    raft::NodeId receiver;  // the receiver of the snapshot
    std::uint64_t leader_generation = 0;
    std::uint64_t receiver_generation = 0;
    raft::Term term;
    bool needs_same_leader = true;
    Time deadline = 0;
    Time next_compaction = 0;
    raft::Index receiver_last;  // the receiver has no entry beyond this one
    std::optional<InFlight> chunk;
    std::optional<InFlight> install;
    std::optional<InFlight> acknowledgement;
  };

  bool waits_briefly_for_receiver() const;
  void poll();
  void begin(SnapshotScript script);
  bool choose_nodes(SnapshotScript script);
  bool can_continue();
  void end_script();

  // These functions append steps.
  void leave_receiver_behind();
  void script_deposed_leader();
  void script_entries_during_install();
  void script_late_messages();
  void script_second_snapshot();
  void script_lost_acknowledgement();

  // Steps call these functions.
  SimulatedNode& leader() { return cluster_.node(scene_.leader); }
  SimulatedNode& receiver() { return cluster_.node(scene_.receiver); }
  void isolate_receiver();
  void write(unsigned count);
  void compact_log(SimulatedNode& node);
  void send_again(const InFlight& in_flight);
  template <class Body>
  const Body* to_receiver(const InFlight& in_flight) const;
  bool acknowledges_install(const InFlight& in_flight) const;
  raft::Index snapshot_index() const;

  NodeWorld& world_;
  NodeCluster& cluster_;
  std::deque<SnapshotScript> queued_;
  Script steps_{world_};
  std::function<bool(const InFlight&)> drops_;
  Scene scene_;
  bool is_polling_ = false;
};

}  // namespace simulation
