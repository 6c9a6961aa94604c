#include "raft/node/removal_check.hpp"

namespace raft {

std::expected<void, Refusal> RemovalCheck::check(RaftCore& core, NodeId leaver) {
  silent_.clear();
  Configuration remaining = core.configuration();
  // No check is needed unless a leader removes a voter. If the removal is invalid, RaftCore refuses
  // it with a more specific reason.
  if (!core.is_leader() || !remaining.is_voter(leaver)) return {};
  remaining.members.erase(leaver);
  auto [item, is_new] = questions_.try_emplace(leaver);
  Question& question = item->second;
  if (is_new || question.term != core.term() ||
      now_ticks_ - question.checked_tick > patience_ticks_) {
    const std::uint64_t round = core.ask_members();
    if (round == 0) {
      questions_.erase(item);
      return std::unexpected(Refusal::not_ready);
    }
    question = {core.term(), round, now_ticks_, now_ticks_};
  }
  question.checked_tick = now_ticks_;
  const auto answered = [&](NodeId peer) { return core.has_answered(peer, question.round); };
  if (has_quorum(remaining, answered)) {
    questions_.erase(item);
    return {};
  }
  if (now_ticks_ - question.asked_tick < patience_ticks_)
    return std::unexpected(Refusal::not_ready);
  for (const auto& [peer, member] : remaining.members)
    if (member.voter && !answered(peer)) silent_.push_back(peer);
  questions_.erase(item);
  return std::unexpected(Refusal::would_lose_quorum);
}

}  // namespace raft
