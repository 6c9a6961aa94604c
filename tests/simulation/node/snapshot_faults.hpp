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
  // A leader is isolated while it has pending proposals and many uncommitted entries. It later
  // receives a snapshot.
  deposed_leader,
  // Leadership moves during a slow snapshot installation, so the new leader's first entry arrives
  // before the installation ends.
  entries_during_install,
  // Messages of a finished transfer are delivered again. The snapshot arrives after later entries
  // were applied, and its acknowledgement arrives during the next transfer.
  late_messages,
  // An installation starts so late that the leader is already sending a newer snapshot.
  second_snapshot,
  // The acknowledgements of an installation are lost until the leader starts another transfer.
  lost_acknowledgement,
};

class SnapshotFaults {
 public:
  // `world` and `cluster` must outlive this object.
  SnapshotFaults(NodeWorld& world, NodeCluster& cluster) : world_(world), cluster_(cluster) {}

  // Starts a random script while other faults are active. It does nothing if a script is already
  // running.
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
  // The state of the running script. A script ends early if its leader or its receiver stops or
  // restarts.
  struct Scene {
    raft::NodeId leader;
    raft::NodeId receiver;  // the receiver of the snapshot
    std::uint64_t leader_generation = 0;
    std::uint64_t receiver_generation = 0;
    raft::Term term;
    bool needs_same_leader = true;
    Time deadline = 0;
    Time next_compaction = 0;
    // The receiver's log has no entry after this index.
    raft::Index receiver_last;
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

  // These helper functions are called from within steps.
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
