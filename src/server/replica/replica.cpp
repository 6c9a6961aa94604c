#include "server/replica/replica.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/assert.hpp"
#include "base/coverage.hpp"
#include "ipam/gap.hpp"
#include "ipam/index/access/grant_table.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "ipam/model/outcome_codec.hpp"
#include "ipam/release_warnings.hpp"
#include "ipam/write_warnings.hpp"
#include "server/replica/storage_advice.hpp"

namespace server {
namespace {

// The members before the first change of a cluster: its founders, who all voted. A node that was
// added later learns of them from that change alone.
raft::Configuration founders(const raft::Configuration& after_first_change) {
  raft::Configuration before;
  for (const auto& [id, member] : after_first_change.members)
    if (after_first_change.joint ? member.outgoing : member.voter) before.members[id] = member;
  return before;
}

// The version that a stored configuration activates, which is the first one until all initial
// members have reported. It must not include the floor, because old entries are replayed with it.
ipam::CommandVersion version_in_force(const raft::Configuration& members) {
  return static_cast<ipam::CommandVersion>(
      std::max<std::uint32_t>(ipam::command_version_first, members.command_version()));
}

// Keeps the counters, which Raft reads, and the tokens and grants with the objects that they name.
ipam::StateMachine without_address_plan(const ipam::StateMachine& state) {
  ipam::StateMachine kept;
  kept.load_counters(state.counters());
  state.for_each_vrf([&kept](const ipam::Vrf& vrf) { kept.load_vrf(vrf); });
  state.for_each_token([&kept](const ipam::Token& token) { kept.load_token(token); });
  for (const auto& [id, grant] : state.grants().all()) {
    for (const ipam::LabelId label : {grant.site, grant.tenant})
      if (label && !kept.catalog().labels().find(label))
        kept.load_label(state.catalog().labels().find(label).value());
    kept.load_grant(grant);
  }
  return kept;
}

// Asks for whatever has ended, in all networks: where that is nothing, it is learned.
bool is_for_all_ended(const ipam::AddressQuery& query) {
  return query.only_ended && !query.networks.is_given() && !query.before && !query.from;
}

// Changes that state.db has not taken up yet; beyond, writes are refused until it has caught up,
// and the node takes nothing from a leader.
constexpr std::size_t queued_changes_max = 500'000;
// With fewer audit entries, a migration of state.db is too short to explain a stall.
constexpr std::uint64_t long_migration_entries_min = 10'000;

// A smaller snapshot is loaded beside the old state, which goes on serving stale reads.
constexpr std::uint64_t snapshot_beside_state_bytes_max = 4 << 20;

// The number of audit entries that one step of the search for a client write reads.
constexpr std::size_t client_record_page = 1000;

}  // namespace

Replica::Replica(base::Logger& logger, const NodeSpec& spec, std::uint64_t origin,
                 NodeFiles& files, ReplicaEvents events)
    : logger_(logger),
      spec_(spec),
      origin_(origin),
      events_(std::move(events)),
      state_machine_(std::move(files.state_machine)),
      store_(std::move(files.state_store)),
      applied_(files.durable.applied.last),
      plan_changed_(files.durable.applied.last.index),
      configuration_(files.durable.applied.configuration),
      configuration_stored_(files.configuration_stored),
      lost_(files.durable.lost) {
  records_.load(files.first_audit_entry, files.last_audit_entry);
  // A restore creates a new raft.db, and a recovery leaves the end of its gap as the last entry.
  const auto& last = files.last_audit_entry;
  const bool ends_with_gap = last && last->action == ipam::gap_end_action &&
                             last->timestamp == state_machine_.counters().now;
  if (!files.durable.clock_offset_ms || ends_with_gap) lease_expiry_.skip_downtime(state_machine_);
  store_->on_durable([this](std::uint64_t index) {
    store_waits_.note_progress();
    if (index >= migration_index_) migration_index_ = 0;
    if (node_ != nullptr) node_->on_state_durable(raft::Index(index));
  });
  store_->on_progress([this](std::uint64_t index) {
    store_waits_.note_progress();
    if (node_ != nullptr) node_->on_state_progress(raft::Index(index));
  });
  state::ProblemListeners listeners;
  listeners.on_damage = [this](const std::string& what) {
    set_problem(state_damage_, what.empty() ? what : explain_state_damage(spec_, what));
  };
  listeners.on_receive_failure = [this](std::string text) {
    set_problem(receive_failure_, std::move(text));
  };
  store_->on_problems(std::move(listeners));
  if (files.may_start) set_problem(missing_log_, files.missing_log);
}

// ---- storage problems ----

void Replica::set_problem(std::string& problem, std::string text) {
  if (!text.empty() && text != problem) logger_.warning("server", "{}", text);
  problem = std::move(text);
}

void Replica::on_log_damage(const std::string& what) {
  set_problem(log_damage_, what.empty() ? what : explain_log_damage(spec_, what));
}

void Replica::on_caught_up_further() {
  incoming_.received_bytes = 0;
  receive_failure_.clear();
  if (!missing_log_.empty() && raft::up_to_date(applied_, lost_)) missing_log_.clear();
}

StorageProblems Replica::storage_problems() const {
  StorageProblems problems{state_damage_, log_damage_, missing_log_, receive_failure_};
  if (send_failure_.empty() || is_damaged()) return problems;
  const raft::RaftCore& core = node_->core();
  const auto needs_snapshot = [&core](const raft::ProgressStatus& peer) {
    return peer.id != core.id() && peer.match < core.log().compacted().index;
  };
  if (std::ranges::any_of(core.status().progress, needs_snapshot))
    problems.send_failure = send_failure_;
  return problems;
}

void Replica::attach(raft::Proposer& node) {
  node_ = &node;
  keep_leading_ = [&node] { node.send_overdue_heartbeats(); };
  if (is_only_member() && node.machine_clocks())
    boot_.emplace(ipam::Revision(node.core().log().last_index().value()), state_machine_);
}

// ---- clients ----

void Replica::write(const ipam::Command& command, Written done) {
  if (node_->stopping() || !failure_.empty()) return done(WriteFailure::stopping);
  if (is_behind()) return done(WriteFailure::overloaded);
  const ipam::CommandVersion version = command_version();
  auto bytes = ipam::encode(command, version, boot_guard());
  if (!bytes) return done(WriteFailure::too_new);
  if (!LargeWrites::covers(command, bytes->size()))
    return propose(base::share(*std::move(bytes)), std::move(done));
  const raft::RaftCore& core = node_->core();
  const bool may_be_in_log = !core.is_leader() || core.log().last_index() > applied_.index ||
                             state_machine_.has_key(command, version);
  large_writes_.write(command, version, boot_guard(), base::share(*std::move(bytes)), may_be_in_log,
                      std::move(done));
}

void Replica::propose(base::SharedBytes command, Written done) {
  const auto id = node_->propose(std::move(command));
  if (!id) return done(node_->stopping() ? WriteFailure::stopping : WriteFailure::overloaded);
  writes_.emplace(id->sequence, std::move(done));
}

// A node that is alone need not wait until its log says what it knows itself. Who is in its log is
// with it already, applied or not.
// Every member of a quorum knows the floor, because the transport refuses older nodes.
ipam::CommandVersion Replica::command_version() const {
  if (is_only_member()) return spec_.command_version;
  return std::max(version_in_force(configuration_), ipam::command_version_floor);
}

bool Replica::is_only_member() const {
  const raft::Configuration& latest = node_->core().configuration();
  return latest.members.size() == 1 && latest.contains(raft::NodeId(spec_.node_id));
}

bool Replica::is_behind() const { return store_->queued_changes() > queued_changes_max; }

void Replica::complete(const raft::ProposalId& id, WriteResult&& result) {
  if (id.origin != origin_) return;
  if (auto waiting = writes_.extract(id.sequence)) waiting.mapped()(std::move(result));
}

// The query is queued before the changes of later entries, so none of them can evict the outcome.
// REQUIRES: this node proposed the entry.
void Replica::complete_retry(const raft::ProposalId& id, Decided decided) {
  if (!writes_.contains(id.sequence)) return;
  const ipam::OutcomeQuery query{decided.first_revision};
  ask_store(query, [this, id, decided = std::move(decided)](
                       const std::expected<ipam::HistoryAnswer, std::string>& answer) mutable {
    if (!answer && answer.error() == store_timeout_text) return complete(id, WriteFailure::unknown);
    auto outcome = answer.has_value()
                       ? ipam::decode_outcome(std::get<ipam::EncodedOutcome>(*answer).bytes)
                       : std::nullopt;
    if (!outcome) return complete(id, WriteFailure::unreadable);
    decided.outcome = *std::move(outcome);
    complete(id, std::move(decided));
  });
}

void Replica::warn_of_evictions() {
  const ipam::KeyUsage usage = state_machine_.key_usage();
  const ipam::TimeMs now = state_machine_.counters().now;
  logger_.warning("server",
                  "idempotency keys are evicted before their retention has passed, because the "
                  "store is full with {} keys in {} MiB. The oldest key is {} seconds old. A retry "
                  "with an evicted key is executed again. To keep more keys, raise "
                  "--idempotency-keys on every node",
                  usage.keys, usage.bytes >> 20,
                  (now - usage.oldest_stored_at.value_or(now)) / 1000);
}

void Replica::on_proposal_failed(const raft::FailedProposal& failed) {
  if (failed.failure == raft::ProposalFailure::too_large)
    return complete(failed.id, WriteFailure::too_large);
  complete(failed.id, failed.failure == raft::ProposalFailure::refused ? WriteFailure::refused
                                                                       : WriteFailure::unknown);
}

IndexWaiters::Ticket Replica::when_applied(raft::Index index, IndexWaiters::Done done) {
  ASSERT(index > applied_.index);
  return waiters_.add(index, std::move(done));
}

void Replica::ask(ipam::HistoryQuery query, Answered done) {
  if (auto answer = answer_from_memory(query)) return done(*std::move(answer));
  const auto shared = std::make_shared<Answered>(std::move(done));
  const auto* const asked = std::get_if<ipam::AddressQuery>(&query);
  if (asked == nullptr || !is_for_all_ended(*asked))
    return ask_store(std::move(query),
                     [shared](std::expected<ipam::HistoryAnswer, std::string> answer) {
                       (*shared)(std::move(answer));
                     });
  ASSERT(asked->limit > 0);
  auto learn = [this, shared, address = asked->address, ticket = no_history_.ask(asked->address)](
                   std::expected<ipam::HistoryAnswer, std::string> answer) {
    if (answer && std::get<std::vector<ipam::Allocation>>(*answer).empty())
      no_history_.learn(address, ticket);
    (*shared)(std::move(answer));
  };
  ask_store(std::move(query), std::move(learn));
}

// What is active is in memory, just as state.db has it; what has ended is in state.db alone.
std::optional<ipam::HistoryAnswer> Replica::answer_from_memory(
    const ipam::HistoryQuery& query) const {
  std::vector<ipam::Allocation> found;
  if (const auto* one = std::get_if<ipam::AllocationQuery>(&query)) {
    auto active = state_machine_.allocation(one->id);
    if (active) found.push_back(*std::move(active));
    else if (state_machine_.allocation_existed(one->id)) return std::nullopt;
    return found;
  }
  const auto* const asked = std::get_if<ipam::AddressQuery>(&query);
  if (asked && asked->only_ended && no_history_.contains(asked->address)) return found;
  return std::nullopt;
}

void Replica::fail_waiting() {
  waiters_.fail_all();
  for (auto& [sequence, done] : std::exchange(writes_, {})) done(WriteFailure::unknown);
}

void Replica::flush(std::function<void()> done) {
  if (!failure_.empty()) return done();
  // Where it fails on_failure() is told, and the end is the same.
  store_->flush([done = std::move(done)](const state::StateStore::Flushed&) { done(); });
}

// ---- time ----

std::optional<ipam::BootGuard> Replica::boot_guard() const {
  return boot_ && is_only_member() ? boot_->guard(*node_->machine_clocks()) : std::nullopt;
}

// A clock that is behind at the start reports a negative downtime, and downtime moves no deadline.
// A forward step at the start is no downtime: the time was already behind the clock when the server
// stopped, so all deadlines move with it, including those from before the boot.
base::SharedBytes Replica::time_step_command(const raft::TimeStep& step) {
  if (step.keeps_stamps)
    return base::share(
        *ipam::encode({"system", ipam::StepClock{step.by_ms, true}}, command_version()));
  if (!is_only_member()) return nullptr;
  if (boot_) boot_->finish_replay(state_machine_, *node_->machine_clocks());
  std::optional<ipam::BootGuard> guard;
  if (!step.is_at_start)
    guard = boot_guard();
  else if (boot_ && step.by_ms < 0)
    guard = boot_->guard_of_everything(state_machine_);
  COVER_IF(starts_with_forward_step, step.is_at_start && step.by_ms > 0);
  COVER_IF(starts_with_backward_step, step.is_at_start && step.by_ms < 0);
  return base::share(
      *ipam::encode({"system", ipam::StepClock{step.by_ms}}, command_version(), guard));
}

bool Replica::has_due_leases() const {
  // Until the log is replayed, it is not known which leases there are.
  if (boot_ && boot_->is_replaying() && node_->core().is_leader()) return true;
  return state_machine_.is_anything_due(expiry_clock());
}

bool Replica::may_owe_grace() const {
  const raft::RaftCore& core = node_->core();
  return spec_.follows_server &&
         (!core.is_leader() || expiring_ || applied_.index < core.log().last_index());
}

void Replica::expire_leases() {
  if (boot_ && boot_->is_replaying()) return;
  if (expiring_ || !node_->core().is_leader()) return;
  const auto done = [this](WriteResult) { expiring_ = false; };
  const auto late = node_->time_to_advance_to();
  if (late && !is_only_member()) {
    expiring_ = true;
    return write({"system", ipam::AdvanceClock{*late}}, done);
  }
  std::optional<ipam::ExpireLeases> expiry;
  if (spec_.is_server || spec_.follows_server)
    expiry = lease_expiry_.next(state_machine_, expiry_clock());
  else if (has_due_leases())
    expiry.emplace();
  if (!expiry) return;
  expiring_ = true;
  write({"system", *expiry}, done);
}

// ---- the log ----

void Replica::apply(const raft::AppliedEntry& entry) {
  if (!failure_.empty()) return;
  std::vector<ipam::Change> changes;
  state::Position position{entry.position.index.value(), entry.position.term.value(), {}};
  const raft::LogPosition before = std::exchange(applied_, entry.position);
  const ipam::CommandVersion version_before = version_in_force(configuration_);
  if (entry.kind == raft::EntryKind::command)
    position.command_version = apply_command(entry, changes);
  if (entry.kind == raft::EntryKind::configuration) apply_configuration(entry, changes);
  if (!failure_.empty()) {  // not applied, and state.db must not say so: a newer program will
    applied_ = before;
    return;
  }
  // Commands of the floor, and those of a standalone server, can precede the configuration that
  // activates their version, so either of the two triggers a migration.
  position.command_version = std::max(position.command_version, version_in_force(configuration_));
  if (state::has_migration_between(version_before, position.command_version) &&
      state_machine_.counters().next_audit > long_migration_entries_min)
    migration_index_ = position.index;
  // The members as of the beginning of the log are written with the first entry.
  if (entry.kind == raft::EntryKind::configuration || !configuration_stored_) {
    position.configuration = raft::encode(configuration_);
    configuration_stored_ = true;
  }
  if (std::any_of(changes.begin(), changes.end(), ipam::changes_plan))
    plan_changed_ = applied_.index;
  if (boot_ && boot_->is_replaying() && applied_.index.value() >= boot_->last_stored().value())
    boot_->finish_replay(state_machine_, *node_->machine_clocks());
  records_.apply(changes);
  no_history_.apply(changes);
  if (evictions_.note(changes, state_machine_.counters().now)) warn_of_evictions();
  ipam::SharedChanges shared = ipam::share(std::move(changes));
  if (events_.on_changed) events_.on_changed(ipam::Revision(applied_.index.value()), shared);
  store_->append(state_machine_.counters(), std::move(position), std::move(shared));
}

ipam::Outcome Replica::preview(ipam::Command command, std::vector<ipam::Warning>& warnings) {
  command.boot_guard = boot_guard();
  ipam::Outcome outcome =
      state_machine_.preview(ipam::Revision(applied_.index.value() + 1), node_->time_ms(), command,
                             deciding_version(), &warnings, keep_leading_);
  if (!std::holds_alternative<ipam::Error>(outcome))
    std::ranges::move(ipam::release_warnings(state_machine_, command.body),
                      std::back_inserter(warnings));
  return outcome;
}

ipam::CommandVersion Replica::apply_command(const raft::AppliedEntry& entry,
                                            std::vector<ipam::Change>& changes) {
  const auto logged = ipam::decode_command(entry.content, spec_.command_version);
  if (!logged) {
    on_failure(fmt::format("log entry {} contains a command that this version of ipam does not "
                           "support. To continue, install the version that wrote the entry, or a "
                           "newer one", entry.position.index.value()));
    return 0;
  }
  lease_expiry_.before_apply(state_machine_, entry.timestamp_ms, *logged);
  std::vector<std::string> advice;
  std::shared_ptr<const ipam::BeforeWrite> before;
  if (entry.id.origin == origin_) {
    advice = ipam::release_warnings(state_machine_, logged->command.body);
    before = ipam::note_before_write(state_machine_, logged->command, logged->version);
  }
  ipam::Applied applied = state_machine_.apply(ipam::Revision(entry.position.index.value()),
                                               entry.timestamp_ms, logged->command, logged->version,
                                               keep_leading_);
  changes = std::move(applied.changes);
  const bool is_authenticated = logged->command.token || !logged->command.groups.empty();
  if (is_authenticated && entry.id.origin != origin_ && events_.on_write_elsewhere) {
    const ipam::Token* const token = state_machine_.token(logged->command.token);
    events_.on_write_elsewhere(token != nullptr && token->owner ? token->owner->identity
                                                                : logged->command.actor);
  }
  if (entry.id.origin != origin_) return logged->version;
  if (!applied.replayed && !std::holds_alternative<ipam::Error>(applied.outcome)) {
    std::ranges::move(advice, std::back_inserter(applied.warnings));
    if (before)
      ipam::add_write_warnings(*before, state_machine_, applied.outcome, changes, applied.warnings);
  }
  Decided decided{std::move(applied.outcome), applied.replayed,
                  ipam::Revision(entry.position.index.value()), applied.first_revision,
                  ipam::last_audit_action(changes), std::move(applied.warnings)};
  if (applied.needs_stored_outcome)
    complete_retry(entry.id, std::move(decided));
  else
    complete(entry.id, std::move(decided));
  return logged->version;
}

void Replica::apply_configuration(const raft::AppliedEntry& entry,
                                  std::vector<ipam::Change>& changes) {
  auto next = raft::decode_configuration(entry.content);
  ASSERT(next);  // the core has decoded it before
  if (auto checked = check_program(spec_, *next); !checked) return on_failure(checked.error());
  // What a node's own file says of its founders is its own: the audit log has what all nodes have.
  const bool is_of_file = std::all_of(
      configuration_.members.begin(), configuration_.members.end(),
      [](const auto& member) { return member.second.incarnation == 0; });
  if (is_of_file) configuration_ = founders(*next);
  const ipam::Revision revision(entry.position.index.value());
  const ipam::CommandVersion version = version_in_force(*next);
  for (const auto& [id, member] : next->members)
    if (!configuration_.contains(id))
      record_event({"node_added", fmt::format("node-{}", id.value()),
                    fmt::format("Added node {} at {}", id.value(), member.address)},
                   revision, version, changes);
  for (const auto& [id, member] : configuration_.members)
    if (!next->contains(id))
      record_event({"node_removed", fmt::format("node-{}", id.value()),
                    fmt::format("Removed node {}", id.value())},
                   revision, version, changes);
  for (const auto& [id, member] : next->members) {
    const auto before = configuration_.members.find(id);
    if (before == configuration_.members.end()) continue;
    if (before->second.address != member.address)
      record_event({"node_moved", fmt::format("node-{}", id.value()),
                    fmt::format("Node {} is at {} now, and was at {}", id.value(), member.address,
                                before->second.address)},
                   revision, version, changes);
    if (before->second.learner() && member.voter)
      record_event({"node_promoted", fmt::format("node-{}", id.value()),
                    fmt::format("Node {} has caught up and votes now", id.value())},
                   revision, version, changes);
    if (before->second.voter && !member.voter && member.promote)
      record_event({"node_demoted", fmt::format("node-{}", id.value()),
                    fmt::format("Node {} came with another data directory: it votes again once it "
                                "has caught up",
                                id.value())},
                   revision, version, changes);
  }
  configuration_ = std::move(*next);
}

void Replica::record_event(ipam::RecordEvent event, ipam::Revision revision,
                           ipam::CommandVersion version,
                           std::vector<ipam::Change>& changes) {
  ipam::Applied applied = state_machine_.apply(revision, state_machine_.counters().now,
                                               {"system", std::move(event)}, version);
  for (ipam::Change& change : applied.changes) changes.push_back(std::move(change));
}

void Replica::on_applied_batch() {
  on_caught_up_further();
  if (events_.on_batch) events_.on_batch();
  waiters_.on_applied(applied_.index);
}

void Replica::on_became_leader(raft::Term term, const std::string& why) {
  if (!spec_.cluster_mode) return;
  ipam::RecordEvent event{"leader_elected", fmt::format("node-{}", spec_.node_id),
                          fmt::format("Node {} leads in term {}: {}", spec_.node_id, term.value(),
                                      why)};
  write({"system", std::move(event)}, [](WriteResult) {});
}

void Replica::on_removed() {
  // After a restore or recovery, an empty node is a member only according to its own settings.
  const char* const reason =
      applied().value() == 0
          ? "this node has no data and is not a member of the running cluster; run "
            "`ipam cluster add-node` on a member, and then start this node again"
          : "this node was removed from the cluster";
  events_.on_stop_wanted(reason, false);
}

void Replica::on_set_back(const std::string& reason) {
  if (!events_.on_data_outdated) return on_failure(reason);
  events_.on_data_outdated(reason);
}

void Replica::find_record(std::uint64_t number, std::function<void(const raft::Record&)> done) {
  if (const auto found = records_.find(number)) return done(*found);
  const ipam::AuditCut& cut = state_machine_.counters().audit_cut;
  if (number < cut.id.value()) return done({number, raft::Record::hash_of_deleted, 0});
  if (number == cut.id.value()) {
    ipam::AuditEntry last_deleted;
    last_deleted.id = cut.id;
    last_deleted.timestamp = cut.time;
    last_deleted.hash = cut.hash;
    return done(record_of(last_deleted));
  }
  ipam::AuditQuery query;
  query.from = ipam::AuditId(number);
  query.before = ipam::AuditId(number + 1);
  query.limit = 1;
  ask_store(std::move(query), [done = std::move(done)](
                                  const std::expected<ipam::HistoryAnswer, std::string>& answer) {
    if (!answer) return;
    const auto& entries = std::get<std::vector<ipam::AuditEntry>>(*answer);
    if (!entries.empty()) done(record_of(entries.front()));
  });
}

std::optional<std::uint64_t> Replica::latest_client_record() {
  if (!records_.latest_of_client() && !std::exchange(finds_client_record_, true))
    find_client_record(records_.latest().number + 1);
  return records_.latest_of_client();
}

// An entry that cannot be read counts as a client write, because that never discards data.
void Replica::find_client_record(std::uint64_t before) {
  ipam::AuditQuery query;
  query.before = ipam::AuditId(before);
  query.limit = client_record_page;
  store_->query(query, [this,
                        before](const std::expected<ipam::HistoryAnswer, std::string>& answer) {
    std::uint64_t number = before - 1;
    if (answer) {
      const auto& entries = std::get<std::vector<ipam::AuditEntry>>(*answer);
      const auto found = std::ranges::find_if(entries, is_client_write);
      if (found == entries.end() && entries.size() == client_record_page)
        return find_client_record(entries.back().id.value());
      number =
          (found == entries.end() ? state_machine_.counters().audit_cut.id : found->id).value();
    }
    records_.on_client_record_found(number);
    finds_client_record_ = false;
  });
}

void Replica::on_failure(const std::string& reason) {
  if (!failure_.empty()) return;
  failure_ = with_advice(spec_, reason);
  events_.on_stop_wanted(failure_, true);
  fail_waiting();  // nothing is applied any more
}

// ---- snapshots ----

void Replica::make_snapshot(Made done) {
  auto finished = [this, done = std::move(done)](
                      std::expected<state::StateStore::SnapshotFile, std::string> file) {
    if (!file) {
      logger_.warning("server", "cannot create a snapshot for another node: {}", file.error());
      send_failure_ = fmt::format("another node needs a snapshot to catch up, but {}. Check the "
                                  "disk of this node, or run `ipam cluster transfer-leader`.",
                                  file.error());
      return done(std::nullopt, 0);
    }
    send_failure_.clear();
    raft::SnapshotMeta meta;
    meta.last = {raft::Index(file->position.index), raft::Term(file->position.term)};
    const auto configuration = raft::decode_configuration(file->position.configuration);
    ASSERT(configuration);  // written with the first entry
    meta.configuration = *configuration;
    done(std::move(meta), file->bytes);
  };
  store_->make_snapshot(std::move(finished));
}

void Replica::read_snapshot(std::uint64_t offset, std::size_t size, Bytes done) {
  auto finished = [this, done = std::move(done)](std::expected<base::Bytes, std::string> bytes) {
    if (bytes) return done(base::share(std::move(*bytes)));
    logger_.warning("server", "the snapshot cannot be read, so it was not sent to the node that "
                              "needs it: {}", bytes.error());
    done(std::nullopt);
  };
  store_->read_snapshot(offset, size, std::move(finished));
}

void Replica::drop_snapshot() { store_->delete_snapshot(); }

void Replica::begin_receive(std::uint64_t total_bytes, Done done) {
  incoming_ = {total_bytes, 0};
  store_->begin_receive(total_bytes, [this, done = std::move(done)](bool ok) {
    if (ok) receive_failure_.clear();
    done(ok);
  });
}

void Replica::drop_received() {
  incoming_ = {};
  store_->drop_received();
}

void Replica::write_chunk(std::uint64_t offset, base::SharedBytes data, Done done) {
  incoming_.received_bytes = offset + data->size();
  store_->write_chunk(offset, std::move(data), std::move(done));
}

void Replica::install_snapshot(const raft::SnapshotMeta& meta, Done done) {
  const state::Position expected{meta.last.index.value(), meta.last.term.value(),
                                 raft::encode(meta.configuration),
                                 version_in_force(meta.configuration)};
  auto finished = [this, meta,
                   done = std::move(done)](std::expected<state::Loaded, std::string> loaded) {
    if (!loaded) {
      // The core has taken the snapshot's place in the log already; a restart goes on from what is
      // on the disk, which is whole.
      on_failure("this node stops because installing a snapshot failed: " + loaded.error());
      return done(false);
    }
    state_machine_ = std::move(loaded->state_machine);
    is_replacing_state_ = false;
    lease_expiry_ = {};
    records_.load(loaded->first_audit_entry, loaded->last_audit_entry);
    applied_ = meta.last;
    plan_changed_ = meta.last.index;
    no_history_.clear();
    configuration_ = meta.configuration;
    configuration_stored_ = true;
    if (events_.on_replaced)
      events_.on_replaced(ipam::Revision(applied_.index.value()),
                          loaded->last_audit_entry.value_or(ipam::AuditEntry()).revision);
    done(true);
    on_applied_batch();
  };
  // The old state goes first, or the node would need memory for both.
  if (incoming_.total_bytes > snapshot_beside_state_bytes_max) {
    state_machine_ = without_address_plan(state_machine_);
    is_replacing_state_ = true;
  }
  store_->install_received(expected, std::move(finished));
}

}  // namespace server
