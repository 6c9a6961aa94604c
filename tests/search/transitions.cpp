#include "tests/search/transitions.hpp"

#include "base/assert.hpp"
#include "tests/search/fingerprint.hpp"

namespace search {

constexpr std::uint64_t first_incarnation = 1;

Number Transitions::initial(raft::NodeId id) {
  return add(Machine::with_empty_disk(id, first_incarnation, skips_terms_));
}

const Transition& Transitions::from(Number state, Action action, Number argument) {
  ASSERT(argument < 1U << 24);
  const std::uint64_t key =
      std::uint64_t{state} << 32 | argument << 8 | static_cast<std::uint8_t>(action);
  if (const auto found = known_.find(key); found != known_.end()) return found->second;
  Machine machine = after_input(*nodes_[state].machine, action, argument);
  Transition transition;
  for (const raft::Message& sent : machine.finish_turn(has_slow_disks_))
    transition.messages.push_back(messages_.add(fingerprint(sent), sent));
  transition.next = add(std::move(machine));
  return known_[key] = std::move(transition);
}

Machine Transitions::after_input(const Machine& before, Action action, Number argument) const {
  if (action == Action::restart) return before.restarted();
  if (action == Action::wipe) return before.wiped();
  if (before.has_stopped) return before;
  Machine machine = before;
  if (action == Action::deliver)
    machine.core.step(messages_[argument]);
  else
    machine.perform(action, argument);
  return machine;
}

Number Transitions::add(Machine machine) {
  std::string key = fingerprint(machine);
  if (const auto number = nodes_.find(key)) return *number;
  const auto numbers_of = [this](const auto& log) {
    std::vector<Number> numbers;
    for (raft::Index index(1); index <= log.last_index(); ++index)
      numbers.push_back(entries_.add(fingerprint(log.at(index)), log.at(index)));
    return numbers;
  };
  NodeState state;
  state.log = numbers_of(machine.core.log());
  state.durable_log = numbers_of(machine.disk);
  state.term = machine.core.term().value();
  state.commit = machine.core.commit().value();
  state.leads = machine.core.is_leader();
  state.is_writing = !machine.pending.empty();
  state.was_wiped = machine.core.process().incarnation != first_incarnation;
  state.machine = std::make_unique<const Machine>(std::move(machine));
  return nodes_.add(std::move(key), std::move(state));
}

}  // namespace search
