// The replicated address plan of one node: applies committed entries to the state machine, hands
// the changes to state.db, and tells the clients of this node what became of their commands.
// The raft::Host of this program. Everything runs on the io thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "base/log.hpp"
#include "ipam/decided.hpp"
#include "ipam/state_machine.hpp"
#include "raft/node/host.hpp"
#include "server/replica/audit_records.hpp"
#include "server/replica/boot_watch.hpp"
#include "server/replica/index_waiters.hpp"
#include "server/replica/key_evictions.hpp"
#include "server/replica/large_writes.hpp"
#include "server/replica/lease_expiry.hpp"
#include "server/replica/no_history.hpp"
#include "server/replica/node_files.hpp"
#include "server/replica/storage_problems.hpp"
#include "server/replica/store_waits.hpp"
#include "server/replica/write_result.hpp"
#include "state/state_store.hpp"

namespace server {

struct ReplicaEvents {
  // The process is to stop; `reason` is a sentence, `failed` whether something is broken.
  std::function<void(const std::string& reason, bool failed)> on_stop_wanted;
  // See raft::Host.
  std::function<void()> on_stands_aside;
  std::function<void(const std::set<raft::NodeId>&)> on_undecided_forks;
  // It is to set its data aside, and start again without.
  std::function<void(const std::string& reason)> on_data_outdated;
  // The change stream; each may be empty. An entry was applied; a batch of them was; the state was
  // replaced by one of that revision.
  std::function<void(ipam::Revision, const ipam::SharedChanges&)> on_changed;
  std::function<void()> on_batch;
  std::function<void(ipam::Revision, ipam::Revision last_audited)> on_replaced;
  // Somebody with a token has written, by way of another node. May be empty. A person with a
  // session or a personal token is named by their identity, because names are not unique.
  std::function<void(const std::string& actor)> on_write_elsewhere;
};

class Replica : public raft::Host {
 public:
  // `origin` is the one in the node's DriverOptions.
  Replica(base::Logger& logger, const NodeSpec& spec, std::uint64_t origin, NodeFiles& files,
          ReplicaEvents events);

  // Must be called once before anything else: the node needs its host, and the host its node.
  void attach(raft::Proposer& node);

  void write(const ipam::Command& command, Written done);
  // What the command would give as the next entry, on what is applied here; nothing is changed.
  ipam::Outcome preview(ipam::Command command, std::vector<ipam::Warning>& warnings);
  // In which this node writes, and decides: all members know it.
  ipam::CommandVersion command_version() const;
  // The version by which a client's write would be decided. A write upgrades a kept version first.
  ipam::CommandVersion deciding_version() const {
    return spec_.only_reads ? ipam::command_version_latest : command_version();
  }
  // Answers within the call where memory knows all that state.db does, otherwise by state.db, as of
  // what is applied now.
  using Answered = std::move_only_function<void(std::expected<ipam::HistoryAnswer, std::string>)>;
  void ask(ipam::HistoryQuery query, Answered done);
  // The same, always by state.db. All questions go to it by this way: some lack what memory adds.
  using AnsweredByStore = std::function<void(std::expected<ipam::HistoryAnswer, std::string>)>;
  void ask_store(ipam::HistoryQuery query, AnsweredByStore done);
  // Calls `done(true)` once this index is applied, `done(false)` when the process stops.
  // REQUIRES: index > applied().
  IndexWaiters::Ticket when_applied(raft::Index index, IndexWaiters::Done done);
  void stop_waiting(const IndexWaiters::Ticket& ticket) { waiters_.remove(ticket); }
  // Called now and then: a leader proposes the end of leases that are due, and to move the time on
  // where that is behind.
  void expire_leases();
  // Called as often: enforces the time limits of state.db, and lets a leader cut the audit log.
  void advance(std::chrono::milliseconds elapsed);
  // Sets how long history and audit entries are kept; 0 keeps them. Nothing is deleted before this
  // is called. The values must suit the settings of all voters, because snapshots and the log carry
  // each deletion to the other nodes.
  void set_retention(ipam::TimeMs history_ms, ipam::TimeMs audit_ms);
  StoreWaits& store_waits() { return store_waits_; }
  // Until a snapshot has been installed, only tokens and grants may be read from the state machine.
  bool is_replacing_state() const { return is_replacing_state_; }
  bool has_due_leases() const;
  // After expire_leases(), returns true while the grace period after a server may still be missing.
  bool may_owe_grace() const;
  ipam::ExpiryClock expiry_clock() const { return {node_->time_ms(), boot_guard()}; }
  // Answers whoever waits for an outcome or an index: there will be none here.
  void fail_waiting();
  // Everything applied so far is in state.db, durably; at the end of a process.
  void flush(std::function<void()> done);

  const ipam::StateMachine& state_machine() const { return state_machine_; }
  state::StateStore& store() { return *store_; }
  const base::Logger& logger() const { return logger_; }
  // After it no VRF and no network was changed; at most applied().
  raft::Index plan_changed() const { return plan_changed_; }
  raft::Index applied() const { return applied_.index; }
  std::uint64_t keys_evicted() const { return evictions_.count(); }
  const std::string& failure() const { return failure_; }
  // How long the state.db thread has had work without finishing any. See StateStore::stall.
  std::chrono::milliseconds state_stall() const { return store_->stall(); }
  StorageProblems storage_problems() const;
  const IncomingSnapshot& incoming_snapshot() const { return incoming_; }

  // ---- raft::Host ----
  void apply(const raft::AppliedEntry& entry) override;
  bool is_behind() const override;
  bool is_migrating() const override { return migration_index_ != 0; }
  bool is_damaged() const override { return !state_damage_.empty(); }
  void on_log_damage(const std::string& what) override;
  std::optional<std::uint64_t> digest() const override {
    return state_machine_.counters().digest;
  }
  raft::Record first_record() const override { return records_.first(); }
  raft::Record latest_record() const override { return records_.latest(); }
  void find_record(std::uint64_t number, std::function<void(const raft::Record&)> done) override;
  std::int64_t time_ms() const override {
    return state_machine_.counters().now + state_machine_.counters().set_back;
  }
  std::optional<std::int64_t> time_set_back_ms() const override {
    return state_machine_.counters().set_back;
  }
  std::optional<std::uint64_t> latest_client_record() override;
  base::SharedBytes time_step_command(const raft::TimeStep& step) override;
  void on_voter_change_expected() override;
  void on_applied_batch() override;
  void on_proposal_failed(const raft::FailedProposal& failed) override;
  void on_became_leader(raft::Term term, const std::string& why) override;
  void on_removed() override;
  void on_stands_aside() override {
    if (events_.on_stands_aside) events_.on_stands_aside();
  }
  void on_undecided_forks(const std::set<raft::NodeId>& nodes) override {
    if (events_.on_undecided_forks) events_.on_undecided_forks(nodes);
  }
  void on_set_back(const std::string& reason) override;
  void on_failure(const std::string& reason) override;
  void make_snapshot(Made done) override;
  void read_snapshot(std::uint64_t offset, std::size_t size, Bytes done) override;
  void drop_snapshot() override;
  void begin_receive(std::uint64_t total_bytes, Done done) override;
  void drop_received() override;
  void write_chunk(std::uint64_t offset, base::SharedBytes data, Done done) override;
  void install_snapshot(const raft::SnapshotMeta& meta, Done done) override;

 private:
  void propose(base::SharedBytes command, Written done);
  std::optional<ipam::HistoryAnswer> answer_from_memory(const ipam::HistoryQuery& query) const;
  // Returns the version in which the command was written.
  ipam::CommandVersion apply_command(const raft::AppliedEntry& entry,
                                     std::vector<ipam::Change>& changes);
  void apply_configuration(const raft::AppliedEntry& entry, std::vector<ipam::Change>& changes);
  void record_event(ipam::RecordEvent event, ipam::Revision revision,
                    ipam::CommandVersion version, std::vector<ipam::Change>& changes);
  bool is_only_member() const;
  void cut_audit_log();
  // Proposes an entry that changes nothing if the latest one is older than `age_max_ms`, and
  // returns whether it did.
  bool refresh_log_time(ipam::TimeMs age_max_ms);
  std::optional<ipam::BootGuard> boot_guard() const;
  void find_client_record(std::uint64_t before);
  void complete(const raft::ProposalId& id, WriteResult&& result);
  void complete_retry(const raft::ProposalId& id, Decided decided);
  void warn_of_evictions();
  void set_problem(std::string& problem, std::string text);
  void on_caught_up_further();

  base::Logger& logger_;
  const NodeSpec spec_;
  const std::uint64_t origin_;
  const ReplicaEvents events_;
  raft::Proposer* node_ = nullptr;
  std::function<void()> keep_leading_;  // One large command can outlast the election timeout.
  ipam::StateMachine state_machine_;
  StoreWaits store_waits_;
  std::unique_ptr<state::StateStore> store_;
  bool is_probing_store_ = false;
  std::uint64_t migration_index_ = 0;  // This entry starts a long migration and is not durable yet.
  bool is_tidying_ = false;  // A command from replica_upkeep.cpp is in flight.
  ipam::TimeMs searched_for_cut_ = 0;  // The audit entries before this time have been cut.
  ipam::TimeMs log_time_refreshed_at_ = 0;  // before a change of the voters
  bool is_replacing_state_ = false;
  AuditRecords records_;
  bool finds_client_record_ = false;  // state.db is being searched for it
  std::optional<BootWatch> boot_;     // only if this node was the only member at its start
  ipam::TimeMs history_retention_ms_ = 0, audit_retention_ms_ = 0;
  LeaseExpiry lease_expiry_;
  NoHistory no_history_;
  KeyEvictions evictions_;
  raft::LogPosition applied_;
  raft::Index plan_changed_;  // where it is not known: what was applied when it began to be
  raft::Configuration configuration_;  // as of applied_
  bool configuration_stored_;
  bool expiring_ = false;  // an ExpireLeases or AdvanceClock of ours is under way
  std::string failure_;
  // Each of these explains a storage problem, and is empty while there is none.
  std::string state_damage_, log_damage_, missing_log_, receive_failure_, send_failure_;
  IncomingSnapshot incoming_;
  const raft::LogPosition lost_;  // The log had reached this position before it lost entries.
  std::unordered_map<std::uint64_t, Written> writes_;  // by sequence
  LargeWrites large_writes_{std::bind_front(&Replica::propose, this)};
  IndexWaiters waiters_;
};

}  // namespace server
