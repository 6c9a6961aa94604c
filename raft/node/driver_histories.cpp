// The part of Driver that connects the comparison of histories (histories.hpp) to the Raft core.
#include <algorithm>

#include "base/crc32c.hpp"
#include "raft/node/driver.hpp"

namespace raft {
namespace {

// Identifies the log up to `last` by its last command and the entries after it. An index and a term
// can be used twice after a rollback, but the id and the timestamp that begin a command cannot.
// Returns nullopt if that command was compacted.
std::optional<std::uint32_t> fingerprint_of(const Log& log, Index last) {
  constexpr std::size_t command_bytes_read = 64;
  std::uint32_t crc = 0;
  for (Index index = last; index > log.compacted().index; index = index - 1) {
    const Entry& entry = log.at(index);
    const base::BytesView data = *entry.data;
    if (entry.kind == EntryKind::command)
      return base::crc32c(data.substr(0, command_bytes_read), crc);
    crc = base::crc32c(data, crc + 1);  // The increment makes empty entries count.
  }
  return std::nullopt;
}

}  // namespace

void Driver::on_latest_record(const Record& latest) {
  histories_.on_latest(latest);
  histories_.on_applied({applied_, core_.log().term_at(applied_).value_or(Term())});
}

void Driver::hear_history(const Message& message, const HistoryNews& news) {
  histories_.receive(message.from, message.sender.run, news, message.sender.incarnation);
  if (histories_.is_open(message.from, message.sender.run) && !histories_.is_outdated(message.from))
    core_.on_committed_elsewhere(news.committed);
  follow_verdicts();
  if (news.takes_back && histories_.verdict_on(message.from) == Verdict::rolled_back_here)
    output_.taken_back_by = message.from;
}

// Only the node that has applied at least as much can compare. The other one adopts its result.
void Driver::compare_logs(const Message& message, const LogEvidence& evidence) {
  LogMatch match = evidence.match;
  if (match == LogMatch::unknown && evidence.applied <= applied_)
    if (const auto own = fingerprint_of(core_.log(), evidence.applied))
      match = *own == evidence.fingerprint ? LogMatch::same : LogMatch::different;
  histories_.on_log_match(message.from, message.sender.run, match);
  follow_verdicts();
}

// Raft takes entries with the same index and term to be equal, so it could append to a diverged
// log. Once the leader has compacted its own log, the outdated member gets a snapshot instead.
void Driver::compact_for_outdated() {
  const auto is_outdated = [this](const auto& member) {
    return member.first != core_.id() && histories_.is_outdated(member.first);
  };
  if (!core_.is_leader() || std::ranges::none_of(core_.configuration().members, is_outdated)) {
    outdated_up_to_ = Index();
    return;
  }
  if (!outdated_up_to_) outdated_up_to_ = applied_;
  if (state_durable_ >= outdated_up_to_) core_.compact(outdated_up_to_);
}

// A leader that lacks committed entries was either deposed, or was rolled back and leads a term for
// the second time. Raft would take the entries of that term for the peer's, so the two exchange no
// Raft messages until their records show which it is. A deposed leader steps down in any case,
// because it has no quorum.
bool Driver::awaits_comparison(NodeId peer) const {
  return core_.is_leader() && histories_.is_ahead_of_uncompared(peer, core_.log().last());
}

// A leader that is reverted to a snapshot with memory fills the same indexes of its term a second
// time. The position of its own uncommitted entry therefore proves nothing to a former leader. It
// rejects such a message, so that its successor sends the entries and the core compares their data.
bool Driver::asks_for_own_entries(const Message& message, const AppendEntries& append) {
  const Index proven = core_.proven_index();
  if (message.term < core_.term() || append.previous.term != led_term_ ||
      append.previous.index <= proven)
    return false;
  const LogPosition hint{proven, core_.log().term_at(proven).value_or(Term())};
  const AppendEntriesResponse rejection{append.progress_id, true, append.previous.index, hint};
  output_.messages.push_back({core_.id(), message.from, message.term, rejection});
  return true;
}

void Driver::follow_verdicts() {
  // An outdated leader steps down. It does not campaign again while it lacks entries.
  if (core_.is_leader() && core_.lacks_entries() && histories_.is_outdated(core_.id()))
    core_.stand_aside();
  if (histories_.stands_aside() || is_left_behind())
    core_.stand_aside();
  else
    core_.take_part();
}

void Driver::tell_history() {
  follow_verdicts();
  const Index commit = core_.commit();
  for (auto& [to, news] : histories_.take_news()) {
    news.committed = {commit, core_.log().term_at(commit).value_or(Term())};
    news.takes_back = histories_.may_take_back(to) && core_.can_do_without(to);
    output_.messages.push_back({core_.id(), to, Term(), news});
    if (const auto match = histories_.log_match_for(to)) {
      const auto own = fingerprint_of(core_.log(), applied_);
      output_.messages.push_back(
          {core_.id(), to, Term(), LogEvidence{own ? applied_ : Index(), own.value_or(0), *match}});
    }
    if (const auto evidence = histories_.evidence_for(to))
      output_.messages.push_back({core_.id(), to, Term(), *evidence});
  }
  output_.undecided_forks = histories_.take_undecided();
  output_.lookups = histories_.take_lookups();
  output_.forks = histories_.take_forks();
}

bool Driver::may_send(const Message& message) const {
  if (is_left_behind()) return false;
  const auto* const append = std::get_if<AppendEntries>(&message.body);
  if (append && append->previous.index < outdated_up_to_ && histories_.is_outdated(message.to))
    return false;
  return std::holds_alternative<HistoryNews>(message.body) ||
         std::holds_alternative<LogEvidence>(message.body) ||
         std::holds_alternative<ForkEvidence>(message.body) ||
         (histories_.is_open(message.to) && !awaits_comparison(message.to));
}

}  // namespace raft
