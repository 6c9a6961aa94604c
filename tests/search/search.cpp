#include "tests/search/search.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <stdexcept>
#include <type_traits>

#include "base/text.hpp"
#include "tests/search/model.hpp"
#include "violation.hpp"

namespace search {
namespace {

// Keeps only a 64-bit hash of each state. (Rejected: std::unordered_set, which allocates a node for
// each of them.)
class VisitedStates {
 public:
  // Returns whether the state is new.
  bool insert(const ClusterState& state) {
    static_assert(std::has_unique_object_representations_v<ClusterState>, "padding is hashed");
    const std::string_view bytes(reinterpret_cast<const char*>(&state), sizeof state);
    const auto hash = std::max<std::uint64_t>(1, std::hash<std::string_view>()(bytes));
    if (std::exchange(slot_of(hash), hash) == hash) return false;
    if (++count_ > slots_.size() / 4 * 3) grow();
    return true;
  }

 private:
  std::uint64_t& slot_of(std::uint64_t hash) {
    for (std::size_t at = hash;; ++at) {
      std::uint64_t& slot = slots_[at & (slots_.size() - 1)];
      if (slot == 0 || slot == hash) return slot;
    }
  }
  void grow() {
    const auto hashes = std::exchange(slots_, std::vector<std::uint64_t>(slots_.size() * 2));
    for (const std::uint64_t hash : hashes)
      if (hash != 0) slot_of(hash) = hash;
  }

  std::vector<std::uint64_t> slots_ = {0, 0, 0, 0};  // The size is a power of two, and 0 is free.
  std::size_t count_ = 0;
};

// How the search first reached a state. States are numbered in that order.
struct Arrival {
  Number from = 0;
  Step step;
};

std::string step_name(Step step) {
  return fmt::format("{}:{}{}", action_names[static_cast<std::size_t>(step.action)], step.node + 1,
                     step.peer == step.node ? "" : fmt::format(":{}", step.peer + 1));
}

std::string path_to(Arrival last, const std::deque<Arrival>& arrivals) {
  std::string path = step_name(last.step);
  for (Number state = last.from; state != 0; state = arrivals[state].from)
    path.insert(0, step_name(arrivals[state].step) + ",");
  return path;
}

}  // namespace

Verdict explore(const Bounds& bounds) {
  Model model(bounds);
  std::deque<ClusterState> queue = {model.initial()};
  std::deque<Arrival> arrivals(1);
  VisitedStates visited;
  visited.insert(queue.front());
  for (Number from = 0; !queue.empty(); ++from, queue.pop_front()) {
    if (arrivals.size() > bounds.states_max) return {"unfinished", arrivals.size(), {}};
    for (const Step step : model.steps(queue.front())) {
      ClusterState next = queue.front();
      try {
        if (!model.take(next, step) || !visited.insert(next)) continue;
      } catch (const simulation::Violation& violation) {
        return {violation.invariant, arrivals.size(), path_to({from, step}, arrivals)};
      }
      queue.push_back(next);
      arrivals.push_back({from, step});
    }
  }
  return {"complete", arrivals.size(), {}};
}

Replay replay(const Bounds& bounds, std::string_view path) {
  Model model(bounds);
  ClusterState state = model.initial();
  std::string trace;
  for (const std::string_view name : base::split(path, ",")) {
    const std::vector<Step> possible = model.steps(state);
    const auto step = std::ranges::find(possible, name, step_name);
    if (step == possible.end())
      throw std::invalid_argument(fmt::format("{}the step {} is not possible here", trace, name));
    const std::string message = model.describe_message(state, *step);
    const auto note = [&](const std::string& result) {
      trace += fmt::format("  {:14}{:48}{}\n", name, result, message);
    };
    try {
      model.take(state, *step);
    } catch (const simulation::Violation& violation) {
      note(violation.what());
      return {violation.invariant, trace};
    }
    note(model.describe_node(state, step->node));
  }
  return {{}, trace};
}

}  // namespace search
