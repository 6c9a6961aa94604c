#include "raft/node/driver.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "base/coverage.hpp"
#include "raft/node/envelope.hpp"

namespace raft {
namespace {

// A minute, with the usual election timeout of a second.
constexpr std::uint64_t low_disk_patience_elections = 60;
// A low disk keeps only this part of log_bytes_kept, so that the store has room to rewrite the log.
constexpr std::uint64_t low_disk_log_divisor = 8;
// A transfer that fails holds up writes for an election timeout, so it is not repeated at once.
constexpr std::uint64_t stall_patience_elections = 3;

bool is_heartbeat(const Message& message) {
  return std::holds_alternative<Heartbeat>(message.body);
}

// Returns true for the messages of a leader or a candidate.
bool claims_leadership(const MessageBody& body) {
  const auto is_one_of = [&body]<class... Bodies>() {
    return (std::holds_alternative<Bodies>(body) || ...);
  };
  return is_one_of.operator()<RequestVote, AppendEntries, Heartbeat, InstallSnapshot, SnapshotChunk,
                              TimeoutNow, NotMember, StateDiverged, LeaderTime>();
}

bool is_of_election(const MessageBody& body) {
  return std::holds_alternative<RequestVote>(body) ||
         std::holds_alternative<RequestVoteResponse>(body) ||
         std::holds_alternative<TimeoutNow>(body);
}

}  // namespace

Driver::Driver(const DriverOptions& options, DurableState durable)
    : options_(options),
      time_(core_, durable.clock_offset_ms, options.clock_interval_ticks),
      core_(options.core, std::move(durable)),
      proposals_(options.origin, options.proposal_timeout_ticks, options.proposals_queue_max),
      forwarded_to_us_(options.core.id,
                       {options.proposals_per_message_max, options.proposal_bytes_per_message_max,
                        options.proposals_queue_max, options.core.election_timeout_ticks,
                        options.proposal_timeout_ticks}),
      member_changes_(options.member_change_timeout_ticks, options.core.election_timeout_ticks),
      removals_(options.core.election_timeout_ticks),
      sender_(options.core.id, options.snapshot_resend_ticks, options.snapshot_give_up_ticks,
              options.snapshot_chunk_bytes),
      receiver_(options.core.id),
      histories_(options.core.id, options.history_interval_ticks),
      commit_watch_(options.proposal_timeout_ticks, options.core.election_timeout_ticks),
      storage_watch_(core_, {options.disk_stall_ticks, options.state_stall_ticks, options.tick_ms}),
      entry_ages_(options.log_bytes_age_ticks),
      applied_(core_.applied()),
      next_read_context_(options.origin + 1) {
  histories_.restore(options.stands_aside, options.undecided_forks);
  follow_verdicts();
}

void Driver::tick(const ClockReading& now) {
  ++now_ticks_;
  entry_ages_.tick(now_ticks_);
  time_.tick();
  time_.advance(now, output_.messages);
  storage_watch_.tick({applied_, state_durable_, host_behind_, sender_.active()}, output_.messages);
  tick_core();
  histories_.tick(core_.configuration());
  follow_verdicts();
  commit_watch_.tick(core_, output_.messages);
  if (const auto cause = storage_watch_.stall()) leave_stalled_storage(*cause);
  if ((disk_low_ || host_damaged_) && now_ticks_ >= low_disk_retry_tick_) leave_low_disk();
  proposals_.tick(core_.leader() && core_.configuration().members.size() > 1 && !is_stopping_);
  forwarded_to_us_.tick();
  member_changes_.tick();
  removals_.tick();
  sender_.tick();
  // Known, but not applied here in time: a snapshot may be on its way instead.
  std::erase_if(reads_known_, [&](const auto& known) {
    if (known.second.deadline_tick > now_ticks_) return false;
    output_.reads.push_back({known.second.id, false});
    return true;
  });
}

void Driver::tick_core() {
  for (const NodeId peer : std::exchange(arriving_from_, {}))
    if (histories_.is_open(peer)) core_.on_bytes_arriving(peer);
  // A candidate's requests wait for its disk, so slow disks make rivals likely. Two rivals
  // would start a new term together while the deciding voter, which may need two writes, is busy.
  // The delay outlasts the measurement of the own write for as long as a disk is stalled.
  const auto is_stalled = [this](const auto& one) { return storage_watch_.is_stalled(one.first); };
  const bool keeps_delay = !core_.leader() && !is_writing_vote() &&
                           std::ranges::any_of(core_.configuration().members, is_stalled);
  if (!keeps_delay)
    core_.set_election_delay(static_cast<unsigned>(2 * storage_watch_.own_write_ticks()));
  if (!is_writing_vote() && !abstains()) core_.tick();
  // The order of the responses shows an idle leader which successor is the quickest.
  if (now_ticks_ % std::max(1u, options_.core.election_timeout_ticks / 2) == 0) core_.ask_members();
}

void Driver::on_recovery_report(RecoveryReport report) {
  if (std::exchange(recovery_report_, report) != report) follow_verdicts();
}

bool Driver::abstains() const {
  return recovery_report_ == RecoveryReport::awaited && !core_.leader() &&
         now_ticks_ <= options_.core.election_timeout_ticks;
}

// Returns true while an undecided election waits for this node's disk. The node then neither times
// out nor responds to pre-votes, so only a quorum that does not need it can start another term.
bool Driver::is_writing_vote() const {
  if (core_.leader()) return false;
  const auto is_vote = [](const Message& message) {
    return std::holds_alternative<RequestVoteResponse>(message.body);
  };
  return std::ranges::any_of(writing_messages_, is_vote) ||
         std::ranges::any_of(gathered_messages_, is_vote);
}

bool Driver::propose(const ProposalId& id, base::SharedBytes command) {
  return proposals_.add(id, std::move(command));
}

void Driver::read(std::uint64_t read_id) {
  next_read_context_ += read_id;  // A reverted process repeats its counters, but not this ID.
  reads_new_.push_back({read_id, now_ticks_ + options_.read_timeout_ticks});
}

void Driver::change_members(std::uint64_t change_id, const MemberChange& change) {
  member_changes_.add(change_id, change);
}

NodeId Driver::hand_over(HandOverCause cause) {
  if (cause == HandOverCause::stopping) is_stopping_ = true;
  if (!core_.is_leader()) return NodeId();
  const unsigned patience_ticks = options_.core.election_timeout_ticks;
  const NodeId sound = successor(core_, patience_ticks, [this](const ProgressStatus& peer) {
    return !storage_watch_.is_stalled(peer.id);
  });
  return transfer_to(sound ? sound : successor(core_, patience_ticks), cause);
}

NodeId Driver::transfer_to(NodeId target, HandOverCause cause) {
  if (!target || !core_.transfer_leader(target)) return NodeId();
  hand_over_cause_ = cause;
  return target;
}

// If all disks are equally slow, a transfer would only add a slow election.
void Driver::leave_stalled_storage(HandOverCause cause) {
  if (!core_.is_leader() || now_ticks_ < stall_retry_tick_) return;
  // Creating a snapshot may keep the host busy, and a successor would have to start it again.
  const bool may_be_busy = sender_.active() && core_.awaits_snapshot(sender_.peer()) &&
                           storage_watch_.began_during_snapshot();
  if (cause == HandOverCause::state_stalled && (may_be_busy || host_migrating_) && !host_behind_)
    return;
  const unsigned patience_ticks = options_.core.election_timeout_ticks;
  const NodeId target = successor(core_, patience_ticks, [this](const ProgressStatus& peer) {
    return peer.state == Progress::State::replicate && storage_watch_.is_better_off(peer.id);
  });
  COVER_IF(stalled_leader_stays, !target && successor(core_, patience_ticks));
  // If every quorum includes a slow log, the election and all later commits would wait for it too.
  const auto is_fast = [&](NodeId voter) {
    return voter == successor(core_, patience_ticks, [&](const ProgressStatus& peer) {
             return peer.id == voter && storage_watch_.is_better_off(voter);
           });
  };
  if (cause == HandOverCause::disk_stalled &&
      !(core_.can_do_without(core_.id()) && has_quorum(core_.configuration(), is_fast)))
    return;
  if (!transfer_to(target, cause)) return;
  COVER_IF(stalled_state_moves_leader, cause == HandOverCause::state_stalled);
  stall_retry_tick_ = now_ticks_ + stall_patience_elections * patience_ticks;
}

// The successor's disk may be as full, and it hands over too: once in a while each, or leadership
// would go round for ever, with entries for the disks that are full.
void Driver::leave_low_disk() {
  if (!hand_over(host_damaged_ ? HandOverCause::damaged : HandOverCause::disk_low)) return;
  low_disk_retry_tick_ =
      now_ticks_ + low_disk_patience_elections * options_.core.election_timeout_ticks;
}

void Driver::on_disk_low(bool low) {
  disk_low_ = low;
  low_disk_retry_tick_ = 0;
  core_.set_reluctant(low || host_damaged_);
}

void Driver::on_host_damaged(bool damaged) {
  if (std::exchange(host_damaged_, damaged) != damaged) on_disk_low(disk_low_);
}

void Driver::on_digest(Index index, std::uint64_t digest) {
  digests_.report(core_.id(), index, digest);
  if (!core_.is_leader() && core_.leader())
    output_.messages.push_back({core_.id(), core_.leader(), Term(), StateDigest{index, digest}});
}

void Driver::judge_digests() {
  if (!core_.is_leader()) return;
  for (const Digests::Verdict& verdict : digests_.judge(core_.configuration())) {
    const StateDiverged diverged{verdict.index, verdict.expected};
    if (verdict.node == core_.id())
      output_.diverged = verdict.index;
    else
      output_.messages.push_back({core_.id(), verdict.node, Term(), diverged});
  }
}

void Driver::check_digest(const StateDiverged& verdict) {
  const auto own = digests_.of(core_.id(), verdict.index);
  if (own && *own != verdict.expected) output_.diverged = verdict.index;
}

void Driver::on_peer_disconnected(NodeId peer) {
  arriving_from_.erase(peer);
  core_.on_peer_disconnected(peer);
}

void Driver::fail_pending() {
  proposals_.fail_all();
  member_changes_.fail_all();
  for (const auto& read : std::exchange(reads_new_, {})) output_.reads.push_back({read.id, false});
  for (const auto& [context, group] : std::exchange(reads_asked_, {}))
    for (const auto& read : group.reads) output_.reads.push_back({read.id, false});
  for (const auto& [index, read] : std::exchange(reads_known_, {}))
    output_.reads.push_back({read.id, false});
}

// ---- messages ----

void Driver::receive(Message message) {
  if (message.to != core_.id() || is_left_behind()) return;
  if (const auto* news = std::get_if<HistoryNews>(&message.body))
    return hear_history(message, *news);
  if (const auto* evidence = std::get_if<ForkEvidence>(&message.body)) {
    histories_.receive(message.from, message.sender.run, *evidence);
    return follow_verdicts();
  }
  if (const auto* evidence = std::get_if<LogEvidence>(&message.body))
    return compare_logs(message, *evidence);
  if (abstains() && is_of_election(message.body)) return;
  if (histories_.is_outdated(message.from) && claims_leadership(message.body)) return;
  if (awaits_comparison(message.from)) return;
  if (histories_.is_open(message.from, message.sender.run))
    handle_driver_message(message);
  else
    histories_.on_closed(message.from, message.sender.run);
}

void Driver::handle_driver_message(Message& message) {
  if (auto* forward = std::get_if<ForwardProposals>(&message.body)) {
    forwarded_to_us_.add(message.from, std::move(forward->proposals), output_.messages);
  } else if (const auto* refused = std::get_if<ForwardRefused>(&message.body)) {
    for (const ProposalId& id : refused->ids)
      if (!forwarded_to_us_.refused_by_successor(id, output_.messages)) proposals_.refused(id);
  } else if (const auto* chunk = std::get_if<SnapshotChunk>(&message.body)) {
    receive_chunk(message, *chunk);
  } else if (const auto* response = std::get_if<SnapshotChunkResponse>(&message.body)) {
    sender_.on_response(message.from, *response);
  } else if (const auto* request = std::get_if<ChangeMembersRequest>(&message.body)) {
    raft::change_members(core_, removals_, options_.core.election_timeout_ticks, message.from,
                         *request, output_.messages);
  } else if (const auto* silent = std::get_if<SilentMembers>(&message.body)) {
    member_changes_.on_silent(*silent);
  } else if (const auto* changed = std::get_if<ChangeMembersResponse>(&message.body)) {
    member_changes_.on_response(*changed);
  } else if (const auto* appended = std::get_if<AppendEntriesResponse>(&message.body)) {
    core_.step(message);
    // Where the log was cut further meanwhile, the next snapshot is asked for at once.
    if (sender_.on_appended(message.from, *appended))
      core_.on_snapshot_sent(message.from, appended->index, true);
  } else if (const auto* install = std::get_if<InstallSnapshot>(&message.body)) {
    // Only with its bytes here can the core take it; the sender repeats itself until then.
    const bool needed = message.term >= core_.term() && install->meta.last.index > core_.commit();
    if (installing_) return receiver_.tell_complete(message.from, install->meta.last);
    if (needed && !receiver_.complete(install->meta.last))
      return receiver_.tell_missing(message.from, *install);
    core_.step(message);
    // At once: a chunk of another snapshot must not take the place of these bytes any more.
    while (!installing_ && core_.has_ready()) take_ready();
  } else if (const auto* digest = std::get_if<StateDigest>(&message.body)) {
    digests_.report(message.from, digest->index, digest->digest);
  } else if (const auto* diverged = std::get_if<StateDiverged>(&message.body)) {
    check_digest(*diverged);
  } else if (const auto* time = std::get_if<LeaderTime>(&message.body)) {
    time_.hear(message.term, *time);
  } else if (const auto* clock = std::get_if<MemberClock>(&message.body)) {
    time_.hear(message.from, *clock);
  } else if (const auto* delay = std::get_if<StorageDelay>(&message.body)) {
    storage_watch_.hear(message.from, *delay);
  } else if (std::holds_alternative<CommitStalled>(message.body)) {
    if (message.from == core_.leader()) commit_watch_.on_leader_stalled();
  } else if (const auto* vote = std::get_if<RequestVote>(&message.body)) {
    if (!vote->pre_vote || !is_writing_vote()) core_.step(message);
  } else {
    if (const auto* append = std::get_if<AppendEntries>(&message.body)) {
      if (host_behind_ && !append->entries.empty()) return;  // as if it were lost: it comes again
      if (asks_for_own_entries(message, *append)) return;
      // Before anything else can be stamped here: a node may lead as soon as it holds an entry.
      if (message.term >= core_.term()) time_.hear(*append);
    }
    core_.step(message);
  }
}

void Driver::on_not_sent(const Message& message) {
  if (const auto* forward = std::get_if<ForwardProposals>(&message.body)) {
    // One of this node's own may have come back to be passed on: whoever sent it is told, and it is
    // not tried from here as well.
    std::vector<Proposal> own;
    for (const Proposal& proposal : forward->proposals)
      if (!forwarded_to_us_.refused_by_successor(proposal.id, output_.messages))
        own.push_back(proposal);
    proposals_.put_back(std::move(own));
  } else if (const auto* request = std::get_if<ChangeMembersRequest>(&message.body)) {
    member_changes_.on_response(
        {request->context, false, static_cast<std::uint8_t>(Refusal::not_leader)});
  } else if (std::holds_alternative<SnapshotChunk>(message.body)) {
    sender_.on_chunk_not_sent();
  }
}

void Driver::on_state_time(std::int64_t timestamp_ms) { time_.on_state_time(timestamp_ms); }

std::optional<TimeStep> Driver::wanted_time_step(const ClockReading& now) {
  time_.advance(now, output_.messages);
  return time_.wanted_step(now);
}

bool Driver::step_time(const Proposal& proposal, std::int64_t by_ms, const ClockReading& now) {
  const auto position = append({proposal}, now);
  if (position) time_.step(by_ms, position->index);
  return position.has_value();
}

// ---- proposals ----

std::expected<LogPosition, Refusal> Driver::append(const std::vector<Proposal>& proposals,
                                                   const ClockReading& now) {
  const std::int64_t stamp_ms = time_.stamp(now);
  std::vector<base::SharedBytes> sealed;
  sealed.reserve(proposals.size());
  for (const Proposal& proposal : proposals)
    sealed.push_back(seal(proposal.id, stamp_ms, *proposal.command));
  return core_.propose(std::move(sealed));
}

void Driver::route_proposals(const ClockReading& now) {
  append_forwarded(now);
  proposals_.leader_is(core_.leader(), options_.core.election_timeout_ticks / 2);
  bool moving = !commit_watch_.holds_proposals(core_);
  if (core_.is_leader() && !time_.can_stamp()) return;  // for a moment after the election
  while (moving && proposals_.has_queued() && core_.leader()) {
    auto proposals = proposals_.take_queued(options_.proposals_per_message_max,
                                            options_.proposal_bytes_per_message_max);
    if (core_.is_leader())
      moving = append_own(std::move(proposals), now);
    else
      forward_own(std::move(proposals));
  }
}

// False where they have to wait.
bool Driver::append_own(std::vector<Proposal> proposals, const ClockReading& now) {
  if (proposals.empty()) return true;
  const auto first = append(proposals, now);
  if (first) {
    for (std::size_t i = 0; i < proposals.size(); ++i)
      proposals_.appended(proposals[i].id, first->index + i);
    return true;
  }
  // Overloaded is answered at once; the other reasons pass.
  if (first.error() == Refusal::overloaded) {
    for (const Proposal& proposal : proposals) proposals_.refused(proposal.id);
    return true;
  }
  proposals_.put_back(std::move(proposals));
  return false;
}

void Driver::forward_own(std::vector<Proposal> proposals) {
  if (proposals.empty()) return;
  proposals_.forwarded(proposals, core_.leader());
  output_.messages.push_back(
      {core_.id(), core_.leader(), Term(), ForwardProposals{std::move(proposals)}});
}

void Driver::append_forwarded(const ClockReading& now) {
  const bool hands_over = static_cast<bool>(core_.transfer_target());
  if (hands_over) forwarded_to_us_.note_hand_over();
  if (forwarded_to_us_.empty()) return;
  const bool takes_them = core_.is_leader() && !hands_over;
  if (takes_them && !time_.can_stamp()) return;
  const bool is_held = takes_them && commit_watch_.holds_proposals(core_);
  if (is_held && !commit_watch_.is_stalled()) return;
  if (takes_them && !is_held && !host_behind_ &&
      append(forwarded_to_us_.proposals(), now).has_value())
    return forwarded_to_us_.appended(core_);
  if (takes_them || !forwarded_to_us_.passes_on())
    return forwarded_to_us_.refuse(output_.messages);
  if (!core_.is_leader() && core_.leader())
    forwarded_to_us_.pass_on(core_.leader(), output_.messages);
}

// ---- reads ----

void Driver::ask_reads() {
  const auto is_over = [&](const WaitingRead& read) {
    if (read.deadline_tick > now_ticks_) return false;
    output_.reads.push_back({read.id, false});
    return true;
  };
  for (auto it = reads_asked_.begin(); it != reads_asked_.end();) {
    auto& [context, group] = *it;
    const bool is_due = group.retry_tick <= now_ticks_;
    if (is_due) std::erase_if(group.reads, is_over);
    // No answer: the question or the answer was lost, or the leader. Or that is far away: asked in
    // the same words again, it may answer the first time.
    if (is_due && !group.reads.empty() && core_.read_index(context))
      group.retry_tick = now_ticks_ + options_.read_retry_ticks;
    if (group.retry_tick > now_ticks_) {
      ++it;
      continue;
    }
    reads_new_.insert(reads_new_.end(), group.reads.begin(), group.reads.end());
    it = reads_asked_.erase(it);
  }
  std::erase_if(reads_new_, is_over);
  if (reads_new_.empty()) return;
  const std::uint64_t context = next_read_context_;
  if (!core_.read_index(context)) return;
  ++next_read_context_;
  reads_asked_[context] = {std::exchange(reads_new_, {}), now_ticks_ + options_.read_retry_ticks};
}

void Driver::answer_reads() {
  while (!reads_known_.empty() && reads_known_.begin()->first <= applied_) {
    output_.reads.push_back({reads_known_.begin()->second.id, true});
    reads_known_.erase(reads_known_.begin());
  }
}

// ---- the turn ----

Output Driver::take_output(const ClockReading& now) {
  time_.advance(now, output_.messages);
  route_proposals(now);
  member_changes_.advance(core_, removals_, output_.messages);
  ask_reads();
  compact_log();
  compact_for_outdated();
  while (!installing_ && core_.has_ready()) take_ready();
  advance_snapshots();
  // With the entries of this turn, where there are some: who holds a lease's entry knows its time.
  if (const auto offset = time_.take_offset_to_save(now)) gathered_.clock_offset_ms = offset;
  begin_persist();
  judge_digests();
  tell_history();
  answer_reads();
  const bool leads = core_.is_leader();
  if (leads && !was_leader_) {
    output_.became_leader = true;
    leader_since_tick_ = now_ticks_;
  }
  was_leader_ = leads;
  if (leads) led_term_ = core_.term();
  tell_role();
  for (auto& failed : proposals_.take_failed()) output_.failed_proposals.push_back(failed);
  for (auto& reply : member_changes_.take_replies()) output_.member_changes.push_back(reply);
  if (std::ranges::any_of(output_.messages, is_heartbeat)) heartbeat_sent_ms_ = now.monotonic_ms;
  return std::exchange(output_, {});
}

// An empty heartbeat commits nothing and confirms no read, so it needs no turn. (Rejected: an extra
// tick. Its turn would wait behind the next step, or apply entries in the middle of a request.)
std::vector<Message> Driver::take_overdue_heartbeats(const ClockReading& now) {
  const std::uint64_t overdue_ms = options_.tick_ms * (options_.core.heartbeat_ticks + 1);
  if (std::cmp_less(now.monotonic_ms - heartbeat_sent_ms_, overdue_ms)) return {};
  if (!core_.is_leader() || core_.lacks_entries()) return {};
  heartbeat_sent_ms_ = now.monotonic_ms;
  std::vector<Message> heartbeats;
  for (const auto& [id, member] : core_.configuration().members)
    if (id != core_.id()) heartbeats.push_back({core_.id(), id, core_.term(), Heartbeat{}});
  return heartbeats;
}

void Driver::tell_role() {
  output_.role_changes = core_.take_role_changes();
  const NodeId successor = core_.transfer_target();
  if (successor && successor != told_successor_)
    output_.handing_over = HandOver{successor, hand_over_cause_};
  told_successor_ = successor;
  if (!successor) hand_over_cause_ = HandOverCause::operator_asked;
}

void Driver::take_ready() {
  Ready ready = core_.take_ready();
  for (Message& message : ready.messages) output_.messages.push_back(std::move(message));
  if (ready.hard_state) gathered_.hard_state = ready.hard_state;
  if (ready.snapshot) {
    gathered_.snapshot = ready.snapshot;
    gathered_.entries.clear();
    gathered_.compacted.reset();
    output_.install = std::move(ready.snapshot);
    installing_ = true;
  }
  if (!ready.entries.empty()) {
    entry_ages_.on_appended(ready.entries.front().index, now_ticks_);
    auto& entries = gathered_.entries;
    // What gathered and was cut from the log since then must not be written after all.
    while (!entries.empty() && entries.back().index >= ready.entries.front().index)
      entries.pop_back();
    entries.insert(entries.end(), std::make_move_iterator(ready.entries.begin()),
                   std::make_move_iterator(ready.entries.end()));
  }
  if (ready.compacted) gathered_.compacted = ready.compacted;
  if (ready.token) gathered_token_ = ready.token;
  for (Message& message : ready.messages_after_persist)
    gathered_messages_.push_back(std::move(message));
  for (const Entry& entry : ready.committed) apply(entry);
  for (const ReadState& state : ready.reads) {
    const auto it = reads_asked_.find(state.context);
    if (it == reads_asked_.end()) continue;
    for (const WaitingRead& read : it->second.reads) {
      if (state.ok)
        reads_known_.emplace(state.index, read);
      else
        reads_new_.push_back(read);
    }
    reads_asked_.erase(it);
  }
  for (const NodeId peer : ready.snapshots_wanted) sender_.want(peer);
  if (ready.removed) output_.removed = true;
}

void Driver::begin_persist() {
  if (writing_ || installing_) return;
  if (gathered_.empty()) {
    // Everything those messages wait for is durable already.
    std::vector<Message> messages = std::exchange(gathered_messages_, {});
    bool to_self = false;
    for (Message& message : messages) {
      if (message.to == core_.id()) {
        core_.step(message);
        to_self = true;
      } else {
        output_.messages.push_back(std::move(message));
      }
    }
    if (to_self) {
      while (!installing_ && core_.has_ready()) take_ready();
      begin_persist();
    }
    return;
  }
  writing_ = true;
  storage_watch_.on_write_begun();
  output_.persist = std::exchange(gathered_, {});
  writing_token_ = std::exchange(gathered_token_, std::nullopt);
  writing_messages_ = std::exchange(gathered_messages_, {});
}

void Driver::on_persisted() {
  ASSERT(writing_);
  writing_ = false;
  storage_watch_.on_write_done();
  if (writing_token_) core_.on_persisted(*writing_token_);
  for (Message& message : std::exchange(writing_messages_, {})) {
    if (message.to == core_.id())
      core_.step(message);
    else
      output_.messages.push_back(std::move(message));
  }
}

void Driver::apply(const Entry& entry) {
  ASSERT(entry.index == applied_ + 1);
  AppliedEntry applied{{entry.index, entry.term}, entry.kind, {}, 0, entry.data, *entry.data};
  if (entry.kind == EntryKind::command) {
    const auto envelope = open_envelope(*entry.data);
    ASSERT(envelope);  // sealed by a leader's driver, and checksummed since
    applied.id = envelope->id;
    applied.timestamp_ms = envelope->timestamp_ms;
    applied.content = envelope->command;
    time_.on_applied(entry.index, applied.timestamp_ms);
  }
  applied_ = entry.index;
  proposals_.applied(entry.index, applied.id);
  output_.applied.push_back(std::move(applied));
}

// The log is cut only up to what the host's state holds durably. Each cut is a write: not for a few
// entries.
void Driver::compact_log() {
  const Log& log = core_.log();
  const Index compacted = log.compacted().index, last = log.last_index();
  const std::uint64_t kept = options_.log_entries_kept;
  const std::uint64_t bytes_kept = options_.log_bytes_kept / (disk_low_ ? low_disk_log_divisor : 1);
  const bool is_large = log.bytes() > options_.log_bytes_max;
  const bool has_many_entries = last - compacted >= 2 * kept;
  const bool has_many_bytes =
      bytes_kept != 0 && log.bytes() / 2 >= bytes_kept && last_aged_entry() > compacted;
  if (!is_large && !has_many_entries && !has_many_bytes) return;
  const Index possible = std::min(state_durable_, core_.applied());
  if (is_large) {
    const Index half = compacted + (last - compacted + 1) / 2;
    if (possible >= half) core_.compact(half);
    return;
  }
  const Index allowed = std::min(possible, needed_by_followers());
  const Index aged = std::min(allowed, last_aged_entry());
  if (has_many_bytes && aged >= log.index_leaving(log.bytes() - bytes_kept / 2))
    return core_.compact(std::min(aged, log.index_leaving(bytes_kept)));
  if (!has_many_entries) return;
  const Index target = std::min(allowed, last - kept);
  if (target >= compacted + kept / 2) core_.compact(target);
}

Index Driver::last_aged_entry() const {
  const std::optional<Index> young = entry_ages_.first_young();
  const bool has_peers = core_.configuration().members.size() > 1;
  return young && has_peers && !disk_low_ ? *young - 1 : core_.log().last_index();
}

void Driver::cut_log() {
  core_.compact(std::min({state_durable_, core_.applied(), needed_by_followers()}));
}

// What comes after it has to be there for those that are heard, or each would need a snapshot, and
// where more is written than the log keeps while that one is on its way, one after the other for
// ever.
Index Driver::needed_by_followers() const {
  Index needed = sender_.needed_after().value_or(core_.log().last_index());
  // A leader that is new may not have heard yet from who is there.
  const std::uint64_t patience_ticks = options_.core.election_timeout_ticks;
  const bool is_new = now_ticks_ <= leader_since_tick_ + patience_ticks;
  for (const ProgressStatus& peer : core_.status().progress) {
    if (peer.state == Progress::State::snapshot) continue;  // being sent, or still to be made
    if (peer.ticks_since_heard ? *peer.ticks_since_heard <= patience_ticks : is_new)
      needed = std::min(needed, peer.match);
  }
  return needed;
}

// ---- snapshots ----

void Driver::receive_chunk(const Message& message, const SnapshotChunk& chunk) {
  if (message.term < core_.term()) return;  // from a leader that was deposed
  on_bytes_arriving(message.from);
  const bool is_new = chunk.meta.last.index > core_.commit();
  COVER_IF(second_snapshot_during_install, is_new && installing_);
  COVER_IF(chunk_of_committed_snapshot, !is_new);
  receiver_.on_chunk(message.from, chunk, is_new && !installing_);
  if (is_new) return;
  // The leader does not know how much this node has, for example because the acknowledgement of an
  // installation was lost. It sends no entries until it knows, so the core acknowledges its commit.
  core_.step({message.from, message.to, message.term,
              InstallSnapshot{chunk.meta, chunk.progress_id}, message.sender});
}

void Driver::advance_snapshots() {
  const NodeId peer = sender_.peer();
  const std::uint64_t progress_id = core_.progress_id(peer);
  if (sender_.active() && progress_id != 0 && !core_.awaits_snapshot(peer)) sender_.finish();
  sender_.keep_waiting_if([this](NodeId waiting) { return core_.awaits_snapshot(waiting); });
  sender_.advance(core_.term(), progress_id);
  if (const auto failed = sender_.take_failed()) core_.on_snapshot_sent(*failed, Index(), false);
  if (!installing_) receiver_.on_committed(core_.commit());
  for (Message& message : sender_.take_messages()) output_.messages.push_back(std::move(message));
  for (Message& message : receiver_.take_messages()) output_.messages.push_back(std::move(message));
  for (SnapshotWork& work : sender_.take_work()) output_.snapshot_work.push_back(std::move(work));
  for (SnapshotWork& work : receiver_.take_work()) output_.snapshot_work.push_back(std::move(work));
}

void Driver::on_snapshot_made(std::optional<SnapshotMeta> meta, std::uint64_t total_bytes) {
  sender_.on_made(std::move(meta), total_bytes);
}

void Driver::on_snapshot_read(std::uint64_t offset, std::optional<base::SharedBytes> data) {
  sender_.on_read(offset, std::move(data));
}

void Driver::on_snapshot_installed() {
  ASSERT(installing_);
  COVER(snapshot_installed);
  installing_ = false;
  receiver_.reset();
  applied_ = core_.log().compacted().index;
  proposals_.skipped(applied_);
  state_durable_ = std::max(state_durable_, applied_);
  COVER_IF(entries_during_install, core_.log().last_index() > applied_);
}

}  // namespace raft
