// The two sides of a replicated state machine: the Host, which is the state machine and its files,
// and the Proposer, which is the node that drives it. Both live on the io thread.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "raft/node/driver.hpp"

namespace raft {

// The state machine that is replicated, and its snapshots. All calls come from the io thread; all
// callbacks must be called on it, later.
class Host {
 public:
  virtual ~Host() = default;
  // Every entry, in order; also those without a command, so that the position is known.
  virtual void apply(const AppliedEntry& entry) = 0;
  // Of the state as of the last applied entry; equal on all nodes that have applied the same. None:
  // the members' states are not compared.
  virtual std::optional<std::uint64_t> digest() const { return std::nullopt; }
  // The first of its records (raft/core/types.hpp), by which clusters know each other's nodes from
  // their own. None: it keeps none, or nothing was done yet.
  virtual Record first_record() const { return {}; }
  // The latest one, and any other: by these two nodes compare their histories. `done` may be called
  // within the call, and is not where there is no such record.
  virtual Record latest_record() const { return {}; }
  virtual void find_record(std::uint64_t, std::function<void(const Record&)>) {}
  // The number of the latest record that a client's write created, or 0. It is requested only after
  // histories have diverged. The host may return nullopt while it is still looking.
  virtual std::optional<std::uint64_t> latest_client_record() { return latest_record().number; }
  // The latest timestamp of a command that the state contains; 0: of none.
  virtual std::int64_t time_ms() const { return 0; }
  // This node is the only member, and its wall clock differs from replicated time. The host may
  // return a command that adds `by_ms` to time_ms() and to its deadlines. The command is appended
  // at once, and later entries are stamped with the new time. With nullptr, time is corrected as in
  // a cluster.
  virtual base::SharedBytes time_step_command(const TimeStep&) { return nullptr; }
  // Called in each turn while this leader is about to promote or demote a member. A configuration
  // has no timestamp, so a host that records the time of such a change can propose a command first.
  virtual void on_voter_change_expected() {}
  // A host that returns a value is also asked for steps when the time of a cluster is ahead of a
  // majority of its clocks (TimeStep::keeps_stamps). The value is the sum of these steps in its
  // state, as a positive number. The host subtracts it from the timestamps of entries to get dates,
  // and includes it in time_ms(). With nullopt, time that is ahead is only slewed.
  virtual std::optional<std::int64_t> time_set_back_ms() const { return std::nullopt; }
  // So much that was applied is not written yet that nothing more should come for the moment.
  virtual bool is_behind() const { return false; }
  // Every member is converting its stored state, so a delay in saving it is no reason to transfer
  // leadership. That changes once the host is behind.
  virtual bool is_migrating() const { return false; }
  // The stored state is damaged and cannot be sent as a snapshot, so another node should lead.
  virtual bool is_damaged() const { return false; }
  // The stored log has this damage. An empty string means that the damaged entries are gone.
  virtual void on_log_damage(const std::string&) {}
  // All entries of one turn were applied.
  virtual void on_applied_batch() {}
  virtual void on_proposal_failed(const FailedProposal& failed) = 0;
  // `why` is a text, such as "node 2 hands over to it".
  virtual void on_became_leader(Term term, const std::string& why) = 0;
  // The node is no member any more, or its disk failed: the process is to stop.
  virtual void on_removed() = 0;
  // This node was set back and takes part in nothing any more. To be kept beyond the process, and
  // given to the next one (DriverOptions::stands_aside): it might meet only such as were set back
  // with it.
  virtual void on_stands_aside() {}
  // The histories of these nodes have diverged from this node's, and nothing shows which side was
  // rolled back. This node takes part in nothing until the set is empty again. The host stores the
  // set and passes it to the next process (DriverOptions::undecided_forks).
  virtual void on_undecided_forks(const std::set<NodeId>&) {}
  // This node's disk was set back to an older copy, and it has gone on from there. The others have
  // a quorum: if the node starts again without its data, they catch it up.
  virtual void on_set_back(const std::string& reason) { on_failure(reason); }
  virtual void on_failure(const std::string& reason) = 0;

  using Made = std::function<void(std::optional<SnapshotMeta>, std::uint64_t total_bytes)>;
  virtual void make_snapshot(Made done) = 0;
  using Bytes = std::function<void(std::optional<base::SharedBytes>)>;
  virtual void read_snapshot(std::uint64_t offset, std::size_t size, Bytes done) = 0;
  virtual void drop_snapshot() = 0;
  using Done = std::function<void(bool ok)>;
  virtual void begin_receive(std::uint64_t total_bytes, Done done) = 0;
  virtual void write_chunk(std::uint64_t offset, base::SharedBytes data, Done done) = 0;
  virtual void drop_received() = 0;
  virtual void install_snapshot(const SnapshotMeta& meta, Done done) = 0;
};

// What a host may ask of its node.
class Proposer {
 public:
  virtual ~Proposer() = default;
  // The host learns of the outcome from apply() or on_proposal_failed(). nullopt: refused now (the
  // queue is full, or the node is stopping). A command of more than command_bytes_max bytes is
  // never appended and fails with ProposalFailure::too_large.
  virtual std::optional<ProposalId> propose(base::SharedBytes command) = 0;
  // The host's state is durable up to here.
  virtual void on_state_durable(Index index) = 0;
  // Reports that the storage of the state has kept up to this index, but postpones its sync on
  // purpose. That wait does not count as a stall, and the log keeps the entries.
  virtual void on_state_progress(Index /*index*/) {}
  virtual const RaftCore& core() const = 0;
  virtual bool stopping() const = 0;
  // Replicated time: the date that a command would get now, as far as this node knows.
  virtual std::int64_t time_ms() = 0;
  // On a leader whose time is behind that of a majority of the nodes' clocks: how late it is. The
  // host may propose to move the time on, and with it the ends of whatever runs.
  virtual std::optional<std::int64_t> time_to_advance_to() { return std::nullopt; }
  // The clocks of this node's machine, if the proposer has any.
  virtual std::optional<ClockReading> machine_clocks() { return std::nullopt; }
  // Call this before and during long steps on the io thread, which delay the ticks. A leader then
  // sends its overdue heartbeats at once. The host is not called.
  virtual void send_overdue_heartbeats() {}
};

}  // namespace raft
