#include "tests/search/machine.hpp"

#include <string>
#include <utility>

#include "base/assert.hpp"
#include "tests/search/inspector.hpp"
#include "violation.hpp"

namespace search {
namespace {

Machine start_machine(raft::NodeId id, std::uint64_t incarnation, const simulation::Disk& disk,
                      bool skips_terms) {
  raft::CoreOptions options;
  options.id = id;
  options.process = {.incarnation = incarnation, .command_version = 1};
  options.founders_all_vote = true;
  options.cold_term_step_max = skips_terms ? 2 : 1;
  return {raft::RaftCore(options, disk.load()), disk, skips_terms};
}

// Whether the disk holds everything that the message promises.
bool is_backed_by(const raft::Message& message, const simulation::Disk& disk) {
  const raft::HardState& durable = disk.hard_state();
  if (durable.term > message.term) return true;
  const bool has_term = durable.term == message.term;
  if (const auto* request = std::get_if<raft::RequestVote>(&message.body))
    return request->pre_vote || (has_term && durable.vote == message.from);
  if (const auto* vote = std::get_if<raft::RequestVoteResponse>(&message.body))
    return vote->pre_vote || !vote->granted || (has_term && durable.vote == message.to);
  if (const auto* response = std::get_if<raft::AppendEntriesResponse>(&message.body))
    return response->rejected || (has_term && response->index <= disk.last_index());
  return true;
}

}  // namespace

Machine Machine::with_empty_disk(raft::NodeId id, std::uint64_t incarnation, bool skips_terms) {
  simulation::State initial;
  for (std::uint64_t member = 1; member <= node_count; ++member)
    initial.configuration.members[raft::NodeId(member)].voter = true;
  return start_machine(id, incarnation, simulation::Disk(initial), skips_terms);
}

Machine Machine::restarted() const {
  return start_machine(core.id(), core.process().incarnation, disk, skips_terms);
}

Machine Machine::wiped() const {
  return with_empty_disk(core.id(), core.process().incarnation + 1, skips_terms);
}

void Machine::perform(Action action, std::uint64_t argument) {
  switch (action) {
    case Action::timeout: return raft::Inspector::expire_election_timer(core);
    case Action::heartbeat: return raft::Inspector::expire_heartbeat_timer(core);
    case Action::disconnect: return core.on_peer_disconnected(core.leader());
    case Action::write: return void(core.propose({base::share(std::to_string(argument))}));
    case Action::forward:
      if (const auto position = core.propose({base::share("from " + std::to_string(argument))}))
        core.on_commit_awaited(raft::NodeId(argument), position->index);
      return;
    case Action::read: return void(core.read_index(argument));
    case Action::transfer: return void(core.transfer_leader(raft::NodeId(argument)));
    case Action::remove: return void(core.remove_member(raft::NodeId(argument)));
    case Action::persist: return persist_oldest();
    default: UNREACHABLE();
  }
}

std::vector<raft::Message> Machine::finish_turn(bool has_slow_disk) {
  for (;;) {
    while (!pending.empty() && !(has_slow_disk && pending.front().token)) persist_oldest();
    if (!core.has_ready()) break;
    raft::Ready ready = core.take_ready();
    for (const raft::Message& message : ready.messages) send(message);
    for (const raft::ReadState& read : ready.reads)
      if (read.ok && read.index.value() < read.context)
        throw simulation::Violation("linearizable_reads", "a read misses a committed entry");
    has_stopped = has_stopped || ready.removed;
    if (ready.token || !ready.messages_after_persist.empty())
      pending.push_back({{ready.hard_state, nullptr, std::move(ready.entries), std::nullopt},
                         ready.token, std::move(ready.messages_after_persist)});
  }
  if (has_stopped) pending.clear();
  return std::exchange(leaving, {});
}

void Machine::persist_oldest() {
  const PendingWrite write = std::move(pending.front());
  pending.erase(pending.begin());
  disk.write(write.batch);
  if (write.token) core.on_persisted(*write.token);
  for (const raft::Message& message : write.messages) send(message);
}

void Machine::send(const raft::Message& message) {
  if (!is_backed_by(message, disk))
    throw simulation::Violation("durable_before_acknowledged",
                                "a vote or an acknowledgement leaves before it is on disk");
  if (message.to == core.id())
    core.step(message);
  else
    leaving.push_back(message);
}

}  // namespace search
