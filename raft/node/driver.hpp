// The host loop of RaftCore as a pure object: it orders what a Ready asks for (write, then answer),
// stamps and forwards proposals, groups reads, streams snapshots, cuts the log, and gives up on
// what takes too long. raft/node/node is the coroutine shell that performs its Output; the
// simulator performs it on simulated disks. Pure; on a node it lives on the io thread.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "raft/core/node.hpp"
#include "raft/node/commit_watch.hpp"
#include "raft/node/digests.hpp"
#include "raft/node/entry_ages.hpp"
#include "raft/node/envelope.hpp"
#include "raft/node/forwarded.hpp"
#include "raft/node/histories.hpp"
#include "raft/node/member_changes.hpp"
#include "raft/node/proposals.hpp"
#include "raft/node/role_text.hpp"
#include "raft/node/snapshot_transfer.hpp"
#include "raft/node/storage_watch.hpp"
#include "raft/node/timekeeping.hpp"
#include "raft/storage/log_store.hpp"

namespace raft {

struct DriverOptions {
  CoreOptions core;
  std::uint64_t origin = 0;  // random, one per process: names this node's proposals
  std::uint64_t proposal_timeout_ticks = 100;
  std::uint64_t read_timeout_ticks = 100;
  std::uint64_t read_retry_ticks = 10;
  std::uint64_t member_change_timeout_ticks = 200;
  std::uint64_t snapshot_resend_ticks = 40;  // at least; longer on a slow link
  std::uint64_t snapshot_give_up_ticks = 1200;
  std::size_t snapshot_chunk_bytes = raft::snapshot_chunk_bytes;  // at most
  std::size_t proposals_queue_max = 65536;  // one of each connection, and a reserve
  std::size_t proposals_per_message_max = 4096;
  std::size_t proposal_bytes_per_message_max = 4u << 20;  // a larger command is sent on its own
  // A leader whose write takes longer than this hands over, if another voter is better off.
  std::uint64_t disk_stall_ticks = 10;
  // So often nodes tell each other what their clocks say.
  std::uint64_t clock_interval_ticks = 10;
  // Every so many entries, the digests of the members' states are compared.
  std::uint64_t digest_interval_entries = 1024;
  // So often a node compares its history with another's that had the same.
  std::uint64_t history_interval_ticks = 20;
  // This node was found to be set back before it was started (Host::on_stands_aside).
  bool stands_aside = false;
  // The log is cut when it is twice as long; it keeps this many entries for a follower that was
  // away for a moment, and what one that is there has not got yet.
  std::uint64_t log_entries_kept = 10000;
  // It is cut to the half when it takes more memory, whoever needs it.
  std::uint64_t log_bytes_max = 512u << 20;
  std::uint64_t tick_ms = 50;  // Node sets this to NodeOptions::tick.
  // What Host::on_undecided_forks last reported in an earlier process.
  std::set<NodeId> undecided_forks = {};
  // Works like disk_stall_ticks for an applied entry that Driver::on_state_durable has not covered
  // yet, and for a host that is behind. 0 turns this off, for hosts that save their state rarely.
  std::uint64_t state_stall_ticks = 0;
  // Works like log_entries_kept for the memory that the entries take. The log is compacted at
  // whichever limit it reaches first. 0 turns this off.
  std::uint64_t log_bytes_kept = 0;
  // On a node with peers, log_bytes_kept removes only entries that the node has had for this long.
  // A follower does not know what the other followers need, but it may become their leader.
  std::uint64_t log_bytes_age_ticks = 0;
};

struct AppliedEntry {
  LogPosition position;
  EntryKind kind = EntryKind::noop;
  ProposalId id;                  // of a command
  std::int64_t timestamp_ms = 0;  // of a command: replicated time
  base::SharedBytes data;
  base::BytesView content;  // the command or the configuration; a view into data
};

struct ReadReply {
  std::uint64_t id = 0;
  bool ok = false;  // false: no leader confirmed it in time
};

struct HandOver {
  NodeId to;
  HandOverCause cause = HandOverCause::operator_asked;
};

// Tells whether a member reports that the cluster has moved on without this node, through a forced
// recovery or a command version that this node lacks.
enum class RecoveryReport : std::uint8_t {
  none,
  awaited,  // The first attempt to connect to a member has not ended yet.
  received,
};

struct Output {
  // Write it, then call on_persisted(). There is none as long as one is under way.
  std::optional<PersistBatch> persist;
  // To be sent now. Where a send fails for certain, on_not_sent() wants to know.
  std::vector<Message> messages;
  // To be applied in order.
  std::vector<AppliedEntry> applied;
  // To be answered after `applied`.
  std::vector<ReadReply> reads;
  std::vector<FailedProposal> failed_proposals;
  std::vector<MemberChangeReply> member_changes;
  std::vector<SnapshotWork> snapshot_work;
  // Replace the state by the received snapshot, durably; then on_snapshot_installed(). Nothing is
  // written or applied until then.
  std::optional<SnapshotMeta> install;
  bool became_leader = false;
  // For people: what became of this node's role, and whom it asks to lead.
  std::deque<RoleChange> role_changes;
  std::optional<HandOver> handing_over;
  bool removed = false;  // this node is no member any more: stop
  // The state of this node differs from that of a majority, as of this entry: stop.
  std::optional<Index> diverged;
  // Records of the host's state machine that are wanted (Driver::on_record).
  std::set<std::uint64_t> lookups;
  // Nodes whose history was found to be another one.
  std::vector<Fork> forks;
  // This node was set back, and this one leads others that would catch it up if it had no data.
  NodeId taken_back_by;
  // For Host::on_undecided_forks, if the set has changed.
  std::optional<std::set<NodeId>> undecided_forks;

  bool empty() const {
    return !persist && messages.empty() && applied.empty() && reads.empty() &&
           failed_proposals.empty() && member_changes.empty() && snapshot_work.empty() &&
           !install && !became_leader && !removed && !diverged && lookups.empty() &&
           forks.empty() && !taken_back_by && !undecided_forks;
  }
};

class Driver {
 public:
  Driver(const DriverOptions& options, DurableState durable);
  Driver(const Driver&) = delete;
  Driver& operator=(const Driver&) = delete;

  // ---- inputs ----
  // `now` here and in take_output(): this node's clocks, read just before the call.
  void tick(const ClockReading& now);
  void receive(Message message);
  // False: the queue is full; nothing was taken and no failure will be reported.
  bool propose(const ProposalId& id, base::SharedBytes command);
  void read(std::uint64_t read_id);
  void change_members(std::uint64_t change_id, const MemberChange& change);
  // Transfers leadership to the quickest up-to-date voter; 0: there is none, or no need.
  // A voter whose storage is stalled is the last choice.
  NodeId hand_over(HandOverCause cause);
  void on_peer_disconnected(NodeId peer);
  // A part of a message from `peer` has arrived. It counts as contact at the next tick.
  void on_bytes_arriving(NodeId peer) { arriving_from_.insert(peer); }
  // While there is a report, the node is suspended: it has no leader and exchanges no messages. Its
  // elections wait for one only during its first election timeout, because the member may be down.
  void on_recovery_report(RecoveryReport report);
  // The disk of this node is nearly full (or not any more): it should not lead.
  void on_disk_low(bool low);
  // A node with damaged state avoids leading in the same way.
  void on_host_damaged(bool damaged);
  // The host has not taken up yet what was applied (or has now): nothing more is taken from the
  // leader, nor for other nodes, or what waits there would grow without a limit.
  void on_host_behind(bool behind) { host_behind_ = behind; }
  // See Host::is_migrating().
  void on_host_migrating(bool migrating) { host_migrating_ = migrating; }
  // After the entry was applied: whether on_digest() wants to know.
  bool wants_digest(Index index) const {
    return index.value() % options_.digest_interval_entries == 0;
  }
  void on_digest(Index index, std::uint64_t digest);
  // The latest record of the host's state machine, and one that Output::lookups asked for.
  void on_latest_record(const Record& latest);
  void on_record(const Record& record) { histories_.on_record(record); }
  // See Host::latest_client_record. It is needed only while Histories::has_diverged().
  void on_client_record(std::optional<std::uint64_t> number) {
    histories_.on_client_record(number);
  }
  // The time of the host's state, also after it was loaded from files or from a snapshot.
  void on_state_time(std::int64_t timestamp_ms);
  // See Host::time_set_back_ms.
  void on_time_set_back(std::int64_t total_ms) { time_.on_set_back(total_ms); }
  // See Host::time_step_command. step_time() appends the command ahead of all waiting proposals,
  // and returns false if the log refused it.
  std::optional<TimeStep> wanted_time_step(const ClockReading& now);
  bool step_time(const Proposal& proposal, std::int64_t by_ms, const ClockReading& now);

  // ---- completions ----
  void on_persisted();
  void on_not_sent(const Message& message);
  // The state of the host is durable up to here: the log before it may be cut.
  void on_state_durable(Index index) { state_durable_ = std::max(state_durable_, index); }
  void on_state_progress(Index index) { storage_watch_.on_state_progress(index); }
  // Cuts the log up to there now, however few entries it has: an operator wants the room. What a
  // follower that is heard still waits for stays, so that it needs no snapshot for that.
  void cut_log();
  void on_snapshot_made(std::optional<SnapshotMeta> meta, std::uint64_t total_bytes);
  void on_snapshot_read(std::uint64_t offset, std::optional<base::SharedBytes> data);
  void on_snapshot_begun(bool ok) { receiver_.on_begun(ok); }
  void on_snapshot_written(bool ok) { receiver_.on_written(ok); }
  void on_snapshot_installed();
  // No client will be answered by this process any more; everything pending fails in the next
  // Output.
  void fail_pending();

  // ---- output ----
  Output take_output(const ClockReading& now);
  // Returns the heartbeats of a leader whose ticks are late. This may be called in the middle of
  // performing an Output.
  std::vector<Message> take_overdue_heartbeats(const ClockReading& now);
  // False: the two have not found yet that they have one history, or have found that they have not.
  // To be asked before each message is sent; on_not_sent() wants to know.
  bool may_send(const Message& message) const;

  // Replicated time, as far as this node knows.
  std::int64_t time_ms(const ClockReading& now) { return time_.now_ms(now); }
  const Timekeeping& timekeeping() const { return time_; }
  const RaftCore& core() const { return core_; }
  const Histories& histories() const { return histories_; }
  bool is_commit_stalled() const { return commit_watch_.is_stalled(); }
  // Handed out in Output::applied (or by an installed snapshot).
  Index applied() const { return applied_; }
  // What has to be applied here before the latest read is answered, as the leader said; 0: none
  // waits.
  Index awaited() const {
    return reads_known_.empty() ? Index() : reads_known_.rbegin()->first;
  }
  std::size_t pending_proposals() const { return proposals_.size(); }
  // Somebody waits to hear from this node what became of a proposal. Not for ever: each has a time.
  bool owes_outcomes() const { return proposals_.size() > 0 || !forwarded_to_us_.empty(); }
  std::optional<SnapshotProgress> snapshot_progress() const { return sender_.progress(); }

 private:
  struct WaitingRead {
    std::uint64_t id;
    std::uint64_t deadline_tick;
  };
  struct ReadGroup {
    std::vector<WaitingRead> reads;
    std::uint64_t retry_tick = 0;
  };

  void tick_core();
  bool is_left_behind() const { return recovery_report_ == RecoveryReport::received; }
  bool abstains() const;
  bool is_writing_vote() const;
  void route_proposals(const ClockReading& now);
  bool append_own(std::vector<Proposal> proposals, const ClockReading& now);
  void forward_own(std::vector<Proposal> proposals);
  void append_forwarded(const ClockReading& now);
  std::expected<LogPosition, Refusal> append(const std::vector<Proposal>& proposals,
                                             const ClockReading& now);
  void ask_reads();
  void answer_reads();
  void tell_role();
  NodeId transfer_to(NodeId target, HandOverCause cause);
  void leave_stalled_storage(HandOverCause cause);
  void leave_low_disk();
  void take_ready();
  void begin_persist();
  void apply(const Entry& entry);
  void compact_log();
  Index last_aged_entry() const;
  Index needed_by_followers() const;
  void receive_chunk(const Message& message, const SnapshotChunk& chunk);
  void advance_snapshots();
  void handle_driver_message(Message& message);
  void hear_history(const Message& message, const HistoryNews& news);
  void compare_logs(const Message& message, const LogEvidence& evidence);
  bool awaits_comparison(NodeId peer) const;
  bool asks_for_own_entries(const Message& message, const AppendEntries& append);
  void follow_verdicts();
  void tell_history();
  void compact_for_outdated();
  void judge_digests();
  void check_digest(const StateDiverged& verdict);

  const DriverOptions options_;
  Timekeeping time_;
  RaftCore core_;
  Proposals proposals_;
  ForwardedProposals forwarded_to_us_;
  MemberChanges member_changes_;
  RemovalCheck removals_;
  SnapshotSender sender_;
  SnapshotReceiver receiver_;
  Digests digests_;
  Histories histories_;
  CommitWatch commit_watch_;
  StorageWatch storage_watch_;
  EntryAges entry_ages_;
  Index applied_;
  Index state_durable_;
  // While a member is outdated, it receives no entries up to this index. 0: none is outdated.
  Index outdated_up_to_;
  std::uint64_t now_ticks_ = 0;
  bool is_stopping_ = false;
  bool was_leader_ = false;
  Term led_term_;  // The latest term in which this process was the leader.
  RecoveryReport recovery_report_ = RecoveryReport::none;
  std::uint64_t leader_since_tick_ = 0;
  std::int64_t heartbeat_sent_ms_ = 0;  // This is a reading of the monotonic clock.
  std::set<NodeId> arriving_from_;  // See on_bytes_arriving().

  // Writing: what has gathered since the write under way began.
  bool writing_ = false;
  bool disk_low_ = false;
  bool host_damaged_ = false;
  bool host_behind_ = false;
  bool host_migrating_ = false;
  std::uint64_t low_disk_retry_tick_ = 0;  // when it may hand over for that again
  std::uint64_t stall_retry_tick_ = 0;     // the same for stalled storage
  NodeId told_successor_;
  HandOverCause hand_over_cause_ = HandOverCause::operator_asked;
  bool installing_ = false;
  PersistBatch gathered_;
  std::optional<PersistToken> gathered_token_;
  std::vector<Message> gathered_messages_;
  std::optional<PersistToken> writing_token_;
  std::vector<Message> writing_messages_;

  // Reads: new ones wait for the next turn, asked ones for their index, known ones for the apply.
  std::vector<WaitingRead> reads_new_;
  std::unordered_map<std::uint64_t, ReadGroup> reads_asked_;
  std::multimap<Index, WaitingRead> reads_known_;
  std::uint64_t next_read_context_;  // of no other process of this node: answers may come late

  Output output_;
};

}  // namespace raft
