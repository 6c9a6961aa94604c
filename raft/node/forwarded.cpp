#include "raft/node/forwarded.hpp"

#include <map>
#include <utility>

#include "raft/node/envelope.hpp"

namespace raft {

void ForwardedProposals::add(NodeId from, std::vector<Proposal> proposals,
                             std::vector<Message>& out) {
  for (Proposal& proposal : proposals) {
    if (proposal.command->size() > command_bytes_max)
      out.push_back({self_, from, Term(), ForwardRefused{{proposal.id}}});
    else
      waiting_.push_back({from, std::move(proposal)});
  }
}

void ForwardedProposals::tick() {
  ++now_ticks_;
  std::erase_if(passed_on_,
                [&](const auto& item) { return item.second.forget_tick <= now_ticks_; });
}

std::vector<Proposal> ForwardedProposals::proposals() const {
  std::vector<Proposal> out;
  out.reserve(waiting_.size());
  for (const Waiting& waiting : waiting_) out.push_back(waiting.proposal);
  return out;
}

void ForwardedProposals::appended(RaftCore& core) {
  Index index = core.log().last_index() - waiting_.size();
  for (const Waiting& waiting : waiting_) core.on_commit_awaited(waiting.from, ++index);
  waiting_.clear();
}

void ForwardedProposals::refuse(std::vector<Message>& out) {
  std::map<NodeId, ForwardRefused> refused;
  for (const Waiting& waiting : waiting_) refused[waiting.from].ids.push_back(waiting.proposal.id);
  waiting_.clear();
  for (auto& [to, body] : refused) out.push_back({self_, to, Term(), std::move(body)});
}

void ForwardedProposals::pass_on(NodeId leader, std::vector<Message>& out) {
  std::vector<Proposal> batch;
  std::size_t bytes = 0;
  const auto send = [&] {
    if (!batch.empty())
      out.push_back({self_, leader, Term(), ForwardProposals{std::exchange(batch, {})}});
    bytes = 0;
  };
  for (Waiting& waiting : waiting_) {
    passed_on_[waiting.proposal.id] = {waiting.from, now_ticks_ + limits_.remembered_ticks};
    const std::size_t size = waiting.proposal.command->size();
    if (batch.size() >= limits_.proposals_per_message_max ||
        bytes + size > limits_.bytes_per_message_max)
      send();
    bytes += size;
    batch.push_back(std::move(waiting.proposal));
  }
  send();
  waiting_.clear();
}

bool ForwardedProposals::refused_by_successor(const ProposalId& id, std::vector<Message>& out) {
  const auto item = passed_on_.extract(id);
  if (item) out.push_back({self_, item.mapped().from, Term(), ForwardRefused{{id}}});
  return static_cast<bool>(item);
}

}  // namespace raft
