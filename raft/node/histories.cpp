#include "raft/node/histories.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/assert.hpp"
#include "base/coverage.hpp"
#include "raft/core/time_text.hpp"

namespace raft {
namespace {

// The maximum number of this node's records that are cached. This is enough for a few concurrent
// binary searches.
constexpr std::size_t records_max = 512;

}  // namespace

std::string Fork::describe() const {
  if (has_same_log)
    return fmt::format(
        "this node and node {} have applied the same Raft log with different results, beginning "
        "with record {}. {} Either its data is damaged, or the other nodes were rolled back to old "
        "disk snapshots and only it has the complete history. Keep a copy of its data directory "
        "before you repair it.",
        other.value(), own_first.number,
        is_here ? "This node differs from a majority."
                : "Find the node that differs from the majority.");
  const auto range = [](const Record& first, const Record& last) {
    return fmt::format("{} from {} to {}", last.number - first.number + 1, time_text(first.time_ms),
                       time_text(last.time_ms));
  };
  const std::string both =
      is_hidden
          ? fmt::format("The records at which they diverged were deleted. The last record of this "
                        "node is from {}, and that of node {} is from {}.",
                        time_text(own_last.time_ms), other.value(), time_text(other_last.time_ms))
          : fmt::format("Records that only this node has: {}. Records that only node {} has: {}.",
                        range(own_first, own_last), other.value(), range(other_first, other_last));
  if (is_undecided)
    return fmt::format(
        "the Raft logs of this node and node {} have diverged. One of the two nodes "
        "was rolled back to an old disk snapshot, but this node cannot tell which one. "
        "{}",
        other.value(), both);
  const std::string peer = fmt::format("node {}", other.value());
  return fmt::format(
      "{} was rolled back to an old disk snapshot and then kept running, so its "
      "Raft log has diverged from that of {}. {}",
      is_here ? "this node" : peer, is_here ? peer : "this node", both);
}

// ---- inputs ----

void Histories::restore(bool is_set_back, std::set<NodeId> undecided) {
  set_back_ = is_set_back;
  undecided_ = reported_undecided_ = std::move(undecided);
}

void Histories::on_client_record(std::optional<std::uint64_t> number) {
  if (std::exchange(client_record_, number) == number) return;
  for (auto& [id, other] : others_) judge(id, other);
}

void Histories::receive(NodeId from, std::uint64_t run, const ForkEvidence& evidence) {
  Other& other = others_[from];
  if (other.run != run) return;
  other.evidence = evidence;
  judge(from, other);
}

void Histories::receive(NodeId from, std::uint64_t run, const HistoryNews& news,
                        std::uint64_t incarnation) {
  Other& other = others_[from];
  if (other.run != run) {
    // Keep `seen` only if the other node still has the same data directory. A new data directory
    // lacks the old records, but that is not a rollback.
    const std::uint64_t seen = other.incarnation == incarnation ? other.seen : 0;
    other = Other();
    other.run = run;
    other.incarnation = incarnation;
    other.seen = seen;
  }
  other.was_seen = news.seen;
  other.heard = {news.latest, news.answer};
  other.question = news.question;
  other.committed = news.committed;
  other.agrees = news.agrees;
  review(from, other);
}

void Histories::on_log_match(NodeId from, std::uint64_t run, LogMatch match) {
  Other& other = others_[from];
  if (other.run != run || other.log_match.value_or(LogMatch::unknown) != LogMatch::unknown) return;
  other.log_match = match;
  if (match != LogMatch::unknown) other.is_due = true;
  judge(from, other);
}

void Histories::on_closed(NodeId from, std::uint64_t run) {
  Other& other = others_[from];
  if (other.run != run) other.is_due = true;
}

void Histories::on_record(const Record& own) {
  if (records_.size() >= records_max) records_.erase(records_.begin());
  records_[own.number] = own;
  for (auto& [id, other] : others_) review(id, other);
}

// Schedules messages to the other members. An unfinished comparison gets a message on every tick,
// because messages can be lost. A finished comparison gets one message per interval.
void Histories::tick(const Configuration& members) {
  ++ticks_;
  for (const auto& [id, member] : members.members) {
    if (id == self_) continue;
    Other& other = others_[id];
    const bool is_settled =
        (other.same && other.agrees && !other.lacks_proof()) || other.verdict != Verdict::none;
    if (is_settled && ticks_ % interval_ != 0) continue;
    other.is_due = other.looks_again = true;
  }
  for (auto& [id, other] : others_) {
    // A node without data has no members. It must still repeat a lost response, because a peer that
    // has a verdict on its previous process asks no further question.
    if (other.same && !other.agrees && ticks_ % interval_ == 0) other.is_due = true;
    if (!other.fork_found_tick) continue;
    // Send this node's evidence about the fork even if the other node is not in this node's
    // configuration.
    if (other.verdict == Verdict::none || ticks_ % interval_ == 0) other.is_due = true;
    judge(id, other);
  }
  yield_to_majority(members);
}

// ---- comparing ----

const Record* Histories::own(std::uint64_t number) {
  if (number == latest_.number) return &latest_;
  const auto found = records_.find(number);
  if (found != records_.end()) return &found->second;
  lookups_.insert(number);
  return nullptr;
}

std::uint64_t Histories::next_question(const Other& other) const {
  if (!other.different) return other.same ? 0 : latest_.number;
  const std::uint64_t earliest = other.different->second.number;
  const std::uint64_t searched = std::max(other.same_up_to, other.deleted_up_to);
  return earliest <= searched + 1 ? 0 : (earliest + searched) / 2;
}

// Compares the records of the other node's last message. Returns true if that needs a record of
// this node that has not been looked up yet.
bool Histories::compare(Other& other) {
  bool waits = false;
  for (const Record& theirs : other.heard) {
    if (theirs.number == 0 || theirs.number > latest_.number) continue;
    const Record* const ours = own(theirs.number);
    if (ours == nullptr)
      waits = true;
    else if (ours->hash == Record::hash_of_deleted || theirs.hash == Record::hash_of_deleted)
      other.deleted_up_to = std::max(other.deleted_up_to, theirs.number);
    else if (ours->hash == theirs.hash)
      other.same_up_to = std::max(other.same_up_to, theirs.number);
    else if (!other.different || theirs.number < other.different->second.number)
      other.different = {*ours, theirs};
  }
  // Within one history, a node that has fewer records is at an earlier position of the log.
  const bool has_gone_past =
      applied_.term > other.committed.term || applied_.index > other.committed.index;
  if (!other.different && other.lacks_proof() && latest_.number < other.heard[0].number &&
      has_gone_past) {
    other.deleted_up_to = latest_.number;
    other.different = {latest_, {latest_.number, Record::hash_of_deleted, 0}};
  }
  return waits;
}

void Histories::review(NodeId id, Other& other) {
  const bool waits = compare(other);
  other.seen = std::max(other.seen, other.same_up_to);
  const bool was_same = other.same;
  const bool no_data = latest_.number == 0 || other.heard[0].number == 0;
  other.same =
      !other.different && (other.same || no_data || other.same_up_to > 0 || other.lacks_proof());
  if (other.same != was_same) other.is_due = true;
  // A match resolves an undecided fork only if this node knows its own latest record. Until then,
  // every history appears to match.
  if (other.same && latest_.number != 0 && !other.lacks_proof()) undecided_.erase(id);
  if (other.question > latest_.number) {
    // This node does not have the requested record, so it responds only with its latest record.
    // Every message includes the latest record.
    other.question = 0;
    other.is_due = true;
  } else if (const Record* const answer = other.question ? own(other.question) : nullptr) {
    other.answer = *answer;
    other.question = 0;
    other.is_due = true;
  }
  if (!waits && next_question(other) != 0) other.is_due = true;
  note_fork(id, other);
}

void Histories::note_fork(NodeId id, Other& other) {
  if (!other.different || next_question(other) != 0) return;
  // A difference in record 1 is not a fork. It means that the other node belongs to another
  // cluster, and the handshake refuses such nodes.
  if (other.different->second.number == 1) return;
  if (!other.fork_found_tick) {
    other.fork_found_tick = ticks_;
    other.is_due = true;
  }
  judge(id, other);
}

// ---- deciding ----

// The search for a fork ends without a match just before it only if that record was deleted.
bool Histories::is_hidden(const Other& other) {
  return other.lacks_proof() && other.same_up_to + 1 < other.different->second.number;
}

// Returns the verdict on which side of a fork was rolled back. Both nodes use the same facts, so
// they reach the same conclusion.
//
// The function waits up to one interval for the other node's ForkEvidence. Verdict::undecided is
// also delayed by one interval, because a third node may still show the other node that it was
// rolled back.
Verdict Histories::weigh(const Other& other) const {
  if (other.log_match == LogMatch::same) return Verdict::results_differ;
  const Record& ours = other.different->first;
  const bool has_evidence = client_record_ && other.evidence;
  const bool may_wait =
      other.verdict == Verdict::none && ticks_ < *other.fork_found_tick + interval_;
  if (!has_evidence && may_wait) return Verdict::none;
  bool is_here = set_back_ || other.was_seen >= ours.number;
  bool is_there = other.seen >= ours.number || (other.evidence && other.evidence->is_rolled_back);
  COVER_IF(fork_decided_by_lost_record, other.was_seen >= ours.number);
  // A damaged node can accept a write that the others refuse, so the logs are compared first.
  if (!is_here && !is_there && may_wait && other.log_match == LogMatch::unknown)
    return Verdict::none;
  // If the fork lies among deleted records, either side may have had client writes since then.
  if (has_evidence && !is_hidden(other)) {
    const bool writes_here = *client_record_ >= ours.number;
    const bool writes_there = other.evidence->client_record >= ours.number;
    COVER_IF(fork_decided_by_client_writes, !is_here && !is_there && writes_here != writes_there);
    is_here = is_here || (writes_there && !writes_here);
    is_there = is_there || (writes_here && !writes_there);
  }
  if (is_here == is_there) return may_wait ? Verdict::none : Verdict::undecided;
  return is_here ? Verdict::rolled_back_here : Verdict::rolled_back_there;
}

// Updates the verdict on a fork. A verdict can change when new evidence arrives, for example about
// a client write that was still in flight.
void Histories::judge(NodeId id, Other& other) {
  if (!other.fork_found_tick) return;
  const Verdict verdict = weigh(other);
  if (std::exchange(other.verdict, verdict) == verdict) return;
  COVER_IF(fork_undecided, verdict == Verdict::undecided);
  if (verdict == Verdict::undecided)
    undecided_.insert(id);
  else
    undecided_.erase(id);
  new_forks_.push_back(fork_with(id, other));
  other.is_due = true;
  if (verdict != Verdict::rolled_back_here || std::exchange(set_back_, true)) return;
  for (auto& [peer, its] : others_) its.is_due = its.is_due || its.fork_found_tick.has_value();
}

// The node takes the mark of a rollback, because the host keeps that mark. It still decides the
// fork after a restart, when the logs may have been compacted.
void Histories::yield_to_majority(const Configuration& members) {
  const auto differs = [this](NodeId id) { return verdict_on(id) == Verdict::results_differ; };
  if (set_back_ || !has_diverged() || members.members.empty() || !has_quorum(members, differs))
    return;
  set_back_ = true;
  for (const auto& [id, other] : others_)
    if (differs(id)) new_forks_.push_back(fork_with(id, other));
}

Fork Histories::fork_with(NodeId id, const Other& other) const {
  const bool has_same_log = other.verdict == Verdict::results_differ;
  return {id,
          other.different->first,
          other.different->second,
          latest_,
          other.heard[0],
          other.verdict == Verdict::rolled_back_here || (has_same_log && set_back_),
          other.verdict == Verdict::undecided,
          is_hidden(other),
          has_same_log};
}

// ---- output ----

std::vector<std::pair<NodeId, HistoryNews>> Histories::take_news() {
  std::vector<std::pair<NodeId, HistoryNews>> all;
  for (auto& [id, other] : others_) {
    if (!std::exchange(other.is_due, false)) continue;
    HistoryNews news;
    news.latest = latest_;
    news.answer = std::exchange(other.answer, Record());
    // Send the first record that differs, so that the other node detects the fork too. If that node
    // does not regard this node as a member, it does not search for the fork itself.
    if (other.fork_found_tick && news.answer.number == 0) news.answer = other.different->first;
    news.question = next_question(other);
    if (std::exchange(other.looks_again, false) && other.same) news.question = latest_.number;
    news.seen = other.seen;
    news.agrees = other.same;
    all.emplace_back(id, news);
  }
  return all;
}

std::optional<ForkEvidence> Histories::evidence_for(NodeId id) const {
  const auto other = others_.find(id);
  if (other == others_.end() || !other->second.fork_found_tick || !client_record_)
    return std::nullopt;
  return ForkEvidence{*client_record_, set_back_};
}

std::optional<LogMatch> Histories::log_match_for(NodeId id) const {
  const auto other = others_.find(id);
  if (other == others_.end() || !other->second.different) return std::nullopt;
  return other->second.log_match.value_or(LogMatch::unknown);
}

std::optional<std::set<NodeId>> Histories::take_undecided() {
  if (undecided_ == reported_undecided_) return std::nullopt;
  return reported_undecided_ = undecided_;
}

// ---- queries ----

bool Histories::is_open(NodeId id, std::uint64_t run) const {
  if (stands_aside()) return false;
  if (run == 0) return true;
  const auto other = others_.find(id);
  return other != others_.end() && other->second.run == run && other->second.same &&
         other->second.agrees;
}

bool Histories::is_open(NodeId id) const {
  const auto other = others_.find(id);
  return is_open(id, other == others_.end() ? 0 : other->second.run);
}

bool Histories::is_ahead_of_uncompared(NodeId id, const LogPosition& last) const {
  const auto other = others_.find(id);
  if (other == others_.end() || latest_.number == 0) return false;
  return !up_to_date(last, other->second.committed) &&
         (applied_.index < last.index || other->second.same_up_to < latest_.number);
}

bool Histories::is_outdated(NodeId id) const {
  return std::ranges::any_of(others_, [&](const auto& entry) {
    const auto& [peer, other] = entry;
    if (!other.lacks_proof() || other.different) return false;
    const std::uint64_t theirs = other.heard[0].number;
    return id == self_ ? latest_.number < theirs : id == peer && theirs < latest_.number;
  });
}

bool Histories::stands_aside() const { return set_back_ || !undecided_.empty(); }

// Returns true if the other node was rolled back and the fork was found at least three intervals
// ago. The delay is needed because the other node may only be lagging behind a third node on the
// same branch of the log. If that third node has client writes, the verdict becomes
// Verdict::undecided. Finding the third node takes time.
bool Histories::may_take_back(NodeId id) const {
  constexpr std::uint64_t patience_intervals = 3;
  return verdict_on(id) == Verdict::rolled_back_there &&
         ticks_ >= *others_.at(id).fork_found_tick + patience_intervals * interval_;
}

bool Histories::has_diverged() const {
  return std::ranges::any_of(
      others_, [](const auto& other) { return other.second.fork_found_tick.has_value(); });
}

Verdict Histories::verdict_on(NodeId id) const {
  const auto other = others_.find(id);
  return other == others_.end() ? Verdict::none : other->second.verdict;
}

std::vector<Fork> Histories::forks() const {
  std::vector<Fork> all;
  for (const auto& [id, other] : others_)
    if (other.verdict != Verdict::none) all.push_back(fork_with(id, other));
  return all;
}

}  // namespace raft
