// Going on after the loss of a quorum: one surviving node becomes the only member of its cluster,
// in a new epoch, with everything that its log holds. Pure; performed by an operator's command
// while the node is stopped, never by a node itself, for it may lose what others acknowledged.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "raft/core/node.hpp"
#include "raft/storage/log_store.hpp"

namespace raft {

struct Recovery {
  Configuration before;   // the latest that this node knows, committed or not
  Configuration after;    // this node alone
  std::vector<NodeId> dropped;
  LogPosition log_end;    // everything up to here is kept; what others had after it is lost
  Index known_committed;  // entries after it may or may not have been acknowledged: kept as well
  PersistBatch batch;     // to be written to raft.db
};

// The last configuration in the log or the state, committed or not.
Configuration latest_configuration(const DurableState& durable);

// nullopt: `self` is no member, so that it has nothing to go on with. `epochs` (at least 1) go by
// at once: random, so that two members of which each was recovered by somebody are not of one
// epoch. `address` replaces the recorded address of this node, unless it is empty.
// Add epochs_for_recovery() to `epochs`, so that the dropped nodes do not revive the old cluster.
std::optional<Recovery> plan_recovery(const DurableState& durable, NodeId self,
                                      std::uint64_t epochs, const std::string& address = {});

// Replaces `recovery.batch` for a host that has applied the whole log and then moved its state
// ahead to `index`, in the term of that batch. The log then begins after `index`.
PersistBatch batch_after_gap(const Recovery& recovery, Index index);

// A new cluster, of `self` alone, that goes on from a copy of the state of another one.
struct Founding {
  Configuration before;  // as the copy has it
  Configuration after;
  PersistBatch batch;    // to be written to an empty raft.db
};

// `epochs` as above: neither a member of the cluster that was lost nor one of another restoration
// of it is of the new one's epoch.
Founding plan_founding(const SnapshotMeta& state, NodeId self, std::string address,
                       std::uint64_t epochs);

// A start calls this if the previous process died after it had stored a received snapshot, but
// before it had emptied the log. It makes `log` begin after `applied`, and returns the batch that
// does the same to raft.db. Unlike the recoveries above, it loses nothing.
PersistBatch finish_installation(LoadedLog& log, const SnapshotMeta& applied);

}  // namespace raft
