// Replication and commitment: Raft §5.3, §5.4.2 and §7; pipelining as in the thesis §10.2.
#include <algorithm>
#include <array>
#include <utility>

#include "base/assert.hpp"
#include "base/coverage.hpp"
#include "raft/core/entry_size.hpp"
#include "raft/core/node.hpp"

namespace raft {

Progress* RaftCore::progress_of(NodeId peer) {
  auto* leader = leader_role();
  if (leader == nullptr) return nullptr;
  const auto it = leader->progress.find(peer);
  return it == leader->progress.end() ? nullptr : &it->second;
}

// ---- the leader's side ----

void RaftCore::tick_leader(Leader& leader) {
  for (auto& [peer, progress] : leader.progress) ++progress.ticks_since_heard;
  const std::size_t written = std::exchange(leader.written_bytes, 0);
  leader.catch_up_bytes_left.reset();
  if (written > 0)
    leader.catch_up_bytes_left = std::max(options_.catch_up_bytes_per_tick, 2 * written);
  if (++leader.ticks_since_quorum_check >= options_.election_timeout_ticks) {
    leader.ticks_since_quorum_check = 0;
    const bool heard = has_counting_quorum(leader, [&](NodeId peer) {
      return peer == id() || leader.progress.at(peer).recently_active;
    });
    for (auto& [peer, progress] : leader.progress) progress.recently_active = false;
    if (!heard) {
      become_follower(term_, NodeId());
      return note_role(RoleEvent::leads_no_more, RoleCause::no_quorum, NodeId());
    }
  }
  if (leader.transfer_target && ++leader.transfer_ticks >= options_.election_timeout_ticks) {
    // Aborted: proposals are taken again.
    note_role(RoleEvent::hand_over_failed, RoleCause::handed_over,
              std::exchange(leader.transfer_target, NodeId()));
  }
  if (++leader.ticks_since_heartbeat >= options_.heartbeat_ticks) {
    leader.ticks_since_heartbeat = 0;
    send_heartbeats(leader);
  }
  maintain_members(leader);
}

void RaftCore::append_as_leader(EntryKind kind, base::SharedBytes data) {
  auto* leader = leader_role();
  ASSERT(leader != nullptr);
  leader->uncommitted_bytes += data->size();
  log_.append({log_.last_index() + 1, term_, kind, std::move(data)});
}

void RaftCore::send_appends(Leader& leader) {
  for (auto& [peer, progress] : leader.progress) {
    while (!progress.paused() && progress.next() <= log_.last_index() &&
           bytes_to_send(leader, progress) > 0)
      send_append(leader, peer, progress);
    // A new record may have nothing to send, but where the logs agree must still be found out.
    if (!progress.paused() && progress.state() == Progress::State::probe)
      send_append(leader, peer, progress);
    // An awaited commit follows its entry at once. That is safe, because a follower that lacks the
    // entry rejects the message. (Rejected: doing so for every commit. By the time of the
    // acknowledgement, the next entry has often carried it without a message of its own.)
    if (progress.commit_sent >= commit_ || progress.paused()) continue;
    if (progress.commit_sent >= std::max(progress.match(), progress.commit_awaited)) continue;
    COVER_IF(commit_announced_early, progress.commit_sent >= progress.match());
    send_append(leader, peer, progress);
  }
}

void RaftCore::on_commit_awaited(NodeId peer, Index index) {
  if (auto* progress = progress_of(peer))
    progress->commit_awaited = std::max(progress->commit_awaited, index);
}

bool RaftCore::catches_up(const Progress& progress) const {
  return progress.next() + options_.catch_up_lag < log_.last_index();
}

// A member that was away can take more at once than is left beside it for clients, on its machine
// or on the leader's. Where nobody writes, also for want of its acknowledgement, it gets all.
std::size_t RaftCore::bytes_to_send(const Leader& leader, const Progress& progress) const {
  if (!leader.catch_up_bytes_left || !catches_up(progress)) return options_.message_bytes_max;
  return std::min(options_.message_bytes_max, *leader.catch_up_bytes_left);
}

void RaftCore::send_append(Leader& leader, NodeId to, Progress& progress) {
  const Index previous = progress.next() - 1;
  const auto previous_term = log_.term_at(previous);
  // A node that was the only voter may have committed an entry that no message can carry.
  if (!previous_term || (previous < log_.last_index() && is_oversized(log_.at(previous + 1)))) {
    progress.begin_snapshot();
    snapshots_wanted_.push_back(to);
    return;
  }
  AppendEntries request;
  request.previous = {previous, *previous_term};
  request.commit = commit_;
  request.progress_id = progress.id();
  const std::size_t bytes_max = progress.takes_entries() ? bytes_to_send(leader, progress) : 0;
  if (bytes_max > 0)
    request.entries = log_.slice(progress.next(), log_.last_index(), bytes_max);
  std::size_t bytes = 0;
  for (const Entry& entry : request.entries) bytes += entry.data->size();
  if (auto& left = leader.catch_up_bytes_left; left && catches_up(progress))
    *left -= std::min(*left, bytes);
  progress.commit_sent = std::max(progress.commit_sent, commit_);
  progress.on_sent(previous + request.entries.size(), bytes);
  send(to, std::move(request));
}

void RaftCore::send_heartbeats(Leader& leader) {
  leader.round_sent = leader.reads.latest_round();
  for (const auto& [peer, progress] : leader.progress)
    send(peer, Heartbeat{std::min(commit_, progress.match()), leader.round_sent, progress.id()});
}

// The largest index that a quorum holds durably: in a joint configuration, one of each half.
Index RaftCore::quorum_match(const Leader& leader) const {
  const auto match_of = [&](NodeId peer) {
    if (peer == id()) return log_.persisted();
    return counts(leader, peer) ? leader.progress.at(peer).match() : Index();
  };
  const auto half = [&](bool Member::*votes) {
    std::array<Index, members_max> matches;
    std::size_t count = 0;
    for (const auto& [peer, member] : membership_.current().members)
      if (member.*votes) matches[count++] = match_of(peer);
    ASSERT(count > 0);
    std::sort(matches.begin(), matches.begin() + count);
    return matches[(count - 1) / 2];
  };
  const Index incoming = half(&Member::voter);
  if (!membership_.current().joint) return incoming;
  return std::min(incoming, half(&Member::outgoing));
}

void RaftCore::advance_commit(Leader& leader) {
  const Index index = quorum_match(leader);
  // Raft §5.4.2: only an entry of the own term is committed by counting.
  if (index <= commit_) return;
  if (log_.term_at(index) != term_) return;
  commit_to(index);
  on_committed_as_leader(leader);
}

void RaftCore::commit_to(Index index) {
  ASSERT(index >= commit_ && index <= log_.last_index());
  if (auto* leader = leader_role())
    for (Index committed = commit_ + 1; committed <= index; ++committed) {
      const Entry& entry = log_.at(committed);
      leader->uncommitted_bytes -= entry.data->size();
      if (entry.term == term_) leader->written_bytes += entry.data->size();
    }
  commit_ = index;
}

void RaftCore::on_committed_as_leader(Leader& leader) {
  const Configuration& current = membership_.current();
  if (membership_.current_index() <= commit_) {
    tell_departed(leader);
    if (current.joint) {
      append_configuration(leave_joint(current));
    } else if (!current.is_voter(id())) {
      step_down_removed(leader);
      return;
    }
  }
  maintain_members(leader);
}

void RaftCore::handle(NodeId from, const AppendEntriesResponse& response) {
  auto* progress = progress_of(from);
  if (progress == nullptr) return;
  COVER_IF(old_acknowledgement_in_transfer, progress->state() == Progress::State::snapshot &&
                                                !response.rejected &&
                                                response.index < log_.compacted().index);
  if (progress->id() != response.progress_id) return;
  progress->recently_active = progress->heard = true;
  progress->disconnected = false;
  progress->ticks_since_heard = 0;
  if (response.rejected) {
    // What it acknowledged is gone there (its disk lost it), or the answer is late: it proves anew
    // what it has, under a new number, so that no earlier answer counts.
    if (response.index <= progress->match() && progress->state() != Progress::State::snapshot) {
      leader_role()->progress.erase(from);
      return on_configuration_changed();
    }
    const Index agreement =
        log_.last_index_with_term_at_most(response.hint.term, response.hint.index);
    const bool pipelined = progress->state() == Progress::State::replicate;
    // Everything behind it in the pipeline will be rejected as well, and is sent anew: under a new
    // number, or each of those answers would have it all sent once more.
    if (progress->on_rejected(response.index, agreement) && pipelined)
      progress->renumber(next_progress_id(*leader_role()));
    return;
  }
  if (response.index > log_.last_index()) return;  // not from an entry that we sent
  Leader& leader = *leader_role();
  const bool was_snapshot = progress->state() == Progress::State::snapshot;
  const bool news = progress->on_accepted(response.index);
  if (was_snapshot && response.index >= log_.compacted().index)
    progress->end_snapshot(response.index, true);
  // The commit may complete a change of members: `progress` may be gone, or this leader.
  if (news) advance_commit(leader);
  if (!is_leader() || progress_of(from) == nullptr) return;
  maintain_members(leader);
  check_transfer(leader, from);
}

void RaftCore::handle(NodeId from, const HeartbeatResponse& response) {
  auto* progress = progress_of(from);
  if (progress == nullptr) return;
  // The follower is receiving a long message, and the heartbeats are still behind it.
  if (response.progress_id == 0) return on_bytes_arriving(from);
  if (progress->id() != response.progress_id) return;
  progress->recently_active = progress->heard = true;
  progress->disconnected = false;
  progress->ticks_since_heard = 0;
  progress->on_heartbeat_answered();
  // Something that was sent may be lost: an append without entries makes the follower say so. More
  // than the window is not sent: who answers heartbeats may have a disk that hangs.
  const bool is_all_sent = progress->next() > log_.last_index() || progress->paused();
  if (progress->state() == Progress::State::replicate && progress->match() < log_.last_index() &&
      is_all_sent)
    send_append(*leader_role(), from, *progress);
  if (response.read_round > progress->read_round) {
    progress->round_place = 0;
    for (const auto& [peer, other] : leader_role()->progress)
      progress->round_place += other.read_round >= response.read_round;
    progress->read_round = response.read_round;
    answer_reads(*leader_role());
  }
}

void RaftCore::on_snapshot_sent(NodeId peer, Index index, bool arrived) {
  if (auto* progress = progress_of(peer)) progress->end_snapshot(index, arrived);
}

// ---- the follower's side ----

void RaftCore::handle(NodeId from, const AppendEntries& request) {
  if (is_leader()) return;  // nobody else leads in our term
  heard_from_leader(from);
  // What is committed here equals the leader's log, even where it is compacted away.
  if (request.previous.index + request.entries.size() < commit_) {
    matched_ = std::max(matched_, commit_);
    send_after_persist(from, AppendEntriesResponse{request.progress_id, false, commit_, {}});
    return;
  }
  if (request.previous.index < commit_ || log_.matches(request.previous))
    return accept_entries(request);
  const Index limit = std::min(request.previous.index, log_.last_index());
  const Index hint = log_.last_index_with_term_at_most(request.previous.term, limit);
  send(from, AppendEntriesResponse{request.progress_id, true, request.previous.index,
                                   {hint, log_.term_at(hint).value_or(Term())}});
}

// REQUIRES: the log agrees with the leader's at request.previous.
void RaftCore::accept_entries(const AppendEntries& request) {
  // Two leaders have committed different entries there: disks were set back, or lost what they had
  // acknowledged. None of it is taken, nor acknowledged.
  for (const Entry& entry : request.entries) {
    if (entry.index > commit_) break;
    if (entry.index <= log_.compacted().index || log_.term_at(entry.index) == entry.term) continue;
    contradiction_ = entry.index;
    return;
  }
  const Index known = proven_index();
  for (const Entry& entry : request.entries) {
    if (entry.index <= log_.compacted().index) continue;
    // The data differs within a term only if its leader was reverted to a snapshot with memory.
    if (log_.term_at(entry.index) == entry.term &&
        (entry.index <= known || *log_.at(entry.index).data == *entry.data))
      continue;
    if (entry.index <= log_.last_index()) {
      ASSERT(entry.index > commit_);
      log_.truncate_from(entry.index);
      membership_.truncate_from(entry.index);
    }
    log_.append(entry);
    if (entry.kind == EntryKind::configuration) {
      auto configuration = decode_configuration(*entry.data);
      ASSERT(configuration);  // the leader's core made it and frames are checksummed
      membership_.append({entry.index, entry.term}, std::move(*configuration));
    }
  }
  // Only what this message proved is acknowledged and committed (tests/simulation/scenarios, 10).
  const Index proven = request.previous.index + request.entries.size();
  matched_ = std::max(matched_, proven);
  if (request.commit > commit_) commit_to(std::max(commit_, std::min(request.commit, proven)));
  send_after_persist(leader_, AppendEntriesResponse{request.progress_id, false, proven, {}});
}

void RaftCore::handle(NodeId from, const Heartbeat& heartbeat) {
  if (is_leader()) return;
  heard_from_leader(from);
  send(from, HeartbeatResponse{heartbeat.read_round, heartbeat.progress_id});
  if (heartbeat.commit <= commit_) return;
  if (heartbeat.commit <= matched_) return commit_to(heartbeat.commit);
  // It goes by what an earlier process acknowledged. The disk may have lost that since: it has to
  // be proven to this one. An idle leader sends nothing else.
  send(from, AppendEntriesResponse{heartbeat.progress_id, true, heartbeat.commit, log_.last()});
}

void RaftCore::handle(NodeId from, const InstallSnapshot& request) {
  if (is_leader()) return;
  heard_from_leader(from);
  const LogPosition last = request.meta.last;
  COVER_IF(snapshot_older_than_applied, last.index < applied_);
  if (last.index > commit_) {
    if (log_.matches(last)) {
      commit_to(last.index);  // the log is whole up to there: keep its tail
    } else {
      COVER_IF(log_beyond_snapshot, log_.last_index() > last.index);
      log_.reset(last);
      membership_.reset(last, request.meta.configuration);
      commit_ = applied_ = last.index;
      snapshot_to_install_ = request.meta;
      compacted_to_hand_out_ = std::nullopt;
    }
  }
  matched_ = std::max(matched_, last.index);
  send_after_persist(from, AppendEntriesResponse{request.progress_id, false, commit_, {}});
}

}  // namespace raft
