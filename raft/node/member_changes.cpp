#include "raft/node/member_changes.hpp"

#include <optional>
#include <utility>

#include "base/try.hpp"

namespace raft {
namespace {

constexpr std::uint64_t retry_after_ticks = 4;

// Succeeds if the change has begun.
std::expected<void, Refusal> attempt_change(RaftCore& core, RemovalCheck& removals,
                                            unsigned election_timeout_ticks,
                                            const MemberChange& change) {
  const auto without_value = [](const auto& result) -> std::expected<void, Refusal> {
    TRY_VOID(result);
    return {};
  };
  switch (change.action) {
    case MemberAction::add: return without_value(core.add_member(change.node_id, change.address));
    case MemberAction::remove:
      TRY_VOID(removals.check(core, change.node_id));
      return without_value(core.remove_member(change.node_id));
    case MemberAction::move: return without_value(core.move_member(change.node_id, change.address));
    case MemberAction::lead: break;
  }
  const NodeId target = change.node_id ? change.node_id : successor(core, election_timeout_ticks);
  if (target == core.id())
    return core.is_leader() ? std::expected<void, Refusal>() : std::unexpected(Refusal::not_leader);
  return without_value(core.transfer_leader(target));
}

// As of what is committed at this node, or as of the leader that it knows.
bool is_done(const RaftCore& core, const MemberChange& change, NodeId leader_before) {
  if (change.action == MemberAction::lead) {
    if (change.node_id) return core.leader() == change.node_id;
    return core.leader() && leader_before && core.leader() != leader_before;
  }
  const Configuration& committed = core.configuration_at(core.commit());
  const auto it = committed.members.find(change.node_id);
  if (change.action == MemberAction::add || change.action == MemberAction::move)
    return it != committed.members.end() && it->second.address == change.address;
  return it == committed.members.end() && !committed.members.empty();
}

// The reason may pass by itself: also a change that is under way, such as the promotion of a node
// that was just added, takes a few round trips.
bool is_temporary(Refusal refusal) {
  return refusal == Refusal::not_leader || refusal == Refusal::not_ready ||
         refusal == Refusal::transferring || refusal == Refusal::overloaded ||
         refusal == Refusal::change_in_progress;
}

}  // namespace

void MemberChanges::add(std::uint64_t id, const MemberChange& change) {
  pending_[id] = {change,        Stage::waiting, now_ticks_ + timeout_ticks_, 0,
                  Refusal::not_leader, NodeId()};
}

void MemberChanges::tick() {
  ++now_ticks_;
  for (auto item = pending_.begin(); item != pending_.end();) {
    const auto current = item++;
    if (current->second.deadline_tick > now_ticks_) continue;
    const Pending& pending = current->second;
    if (pending.stage != Stage::waiting)
      answer(current, MemberChangeOutcome::unknown);
    else if (pending.last_refusal == Refusal::change_in_progress)
      answer(current, MemberChangeOutcome::refused, pending.last_refusal);
    else
      answer(current, MemberChangeOutcome::no_leader);
  }
}

void MemberChanges::advance(RaftCore& core, RemovalCheck& removals, std::vector<Message>& out) {
  for (auto item = pending_.begin(); item != pending_.end();) {
    const auto current = item++;
    if (current->second.stage == Stage::appended &&
        is_done(core, current->second.change, current->second.leader_before))
      answer(current, MemberChangeOutcome::committed);
    else if (current->second.stage == Stage::waiting && current->second.retry_tick <= now_ticks_)
      attempt(current, core, removals, out);
  }
}

void MemberChanges::attempt(Item item, RaftCore& core, RemovalCheck& removals,
                            std::vector<Message>& out) {
  Pending& pending = item->second;
  pending.retry_tick = now_ticks_ + retry_after_ticks;
  if (pending.change.action == MemberAction::lead) {
    if (is_done(core, pending.change, pending.leader_before))
      return answer(item, MemberChangeOutcome::committed);
    if (core.leader()) pending.leader_before = core.leader();
  }
  if (core.is_leader()) {
    const auto begun = attempt_change(core, removals, election_timeout_ticks_, pending.change);
    if (begun) {
      pending.stage = Stage::appended;
      return;
    }
    pending.silent = removals.silent();
    return on_refused(item, begun.error());
  }
  if (!core.leader()) return;
  pending.stage = Stage::forwarded;
  out.push_back({core.id(), core.leader(), Term(),
                 ChangeMembersRequest{item->first, pending.change.action, pending.change.node_id,
                                      pending.change.address}});
}

void MemberChanges::on_silent(const SilentMembers& silent) {
  const auto item = pending_.find(silent.context);
  if (item != pending_.end()) item->second.silent = silent.nodes;
}

void MemberChanges::on_response(const ChangeMembersResponse& response) {
  const auto item = pending_.find(response.context);
  if (item == pending_.end() || item->second.stage != Stage::forwarded) return;
  if (response.appended) {
    item->second.stage = Stage::appended;
    return;
  }
  item->second.stage = Stage::waiting;
  on_refused(item, static_cast<Refusal>(response.refusal));
}

void MemberChanges::on_refused(Item item, Refusal refusal) {
  item->second.last_refusal = refusal;
  if (!is_temporary(refusal)) answer(item, MemberChangeOutcome::refused, refusal);
}

void MemberChanges::fail_all() {
  while (!pending_.empty()) answer(pending_.begin(), MemberChangeOutcome::unknown);
}

void MemberChanges::answer(Item item, MemberChangeOutcome outcome, Refusal refusal) {
  replies_.push_back({item->first, outcome, refusal, std::move(item->second.silent)});
  pending_.erase(item);
}

void change_members(RaftCore& core, RemovalCheck& removals, unsigned election_timeout_ticks,
                    NodeId from, const ChangeMembersRequest& request, std::vector<Message>& out) {
  const auto begun = attempt_change(core, removals, election_timeout_ticks,
                                    {request.action, request.node_id, request.address});
  if (!begun && begun.error() == Refusal::would_lose_quorum && !removals.silent().empty())
    out.push_back({core.id(), from, Term(), SilentMembers{request.context, removals.silent()}});
  const auto reason = static_cast<std::uint8_t>(begun.error_or(Refusal{}));
  out.push_back(
      {core.id(), from, Term(), ChangeMembersResponse{request.context, begun.has_value(), reason}});
}

NodeId successor(const RaftCore& core, unsigned election_timeout_ticks) {
  return successor(core, election_timeout_ticks, [](const ProgressStatus&) { return true; });
}

NodeId successor(const RaftCore& core, unsigned election_timeout_ticks,
                 const std::function<bool(const ProgressStatus&)>& is_suitable) {
  NodeId found;
  std::size_t best = members_max;
  for (const ProgressStatus& peer : core.status().progress) {
    if (!core.configuration().is_voter(peer.id) || peer.rank > best) continue;
    if (peer.disconnected || !is_suitable(peer)) continue;
    if (peer.ticks_since_heard.value_or(~0ull) > election_timeout_ticks) continue;
    best = peer.rank;
    found = peer.id;
  }
  return found;
}

}  // namespace raft
