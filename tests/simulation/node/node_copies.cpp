// The part of SimulatedNode that rolls its machine back to an older copy of its disk.
#include <fmt/format.h>

#include <utility>

#include "base/coverage.hpp"
#include "simulated_node.hpp"
#include "violation.hpp"

namespace simulation {

using raft::NodeId;

SimulatedNode::SimulatedNode(NodeWorld& world, const SimulatedNode& original, const DiskCopy& copy,
                             NodeId place, OtherHistory& other)
    : SimulatedNode(world, original.id_, place, original.settings_, original.founders_, &other) {
  disk_.set_back(*copy.image);
  model_ = copy.model;
  cut_off_ = copy.cut_off;
  in_flight_ = copy.in_flight;
  lost_ = copy.lost;
  installed = original.installed;
}

// Decides whether to accept a message if two processes may be running with the sender's node ID.
// The rule is the same as in Listener::twin_of().
bool SimulatedNode::lets_in(const raft::Message& message, std::uint64_t reached) {
  constexpr Time silence = 3 * second;
  auto& [first, heard] = process_->let_in[message.from];
  const std::uint64_t counts =
      raft::run_that_counts(reached, first, world_.now < heard + silence);
  if (counts != 0 && counts != message.sender.run) return false;
  first = message.sender.run;
  heard = world_.now;
  return true;
}

std::string SimulatedNode::directory() const { return fmt::format("node-{}", id_.value()); }

std::optional<DiskCopy> SimulatedNode::copy_disk() const {
  if (suspect || damaged_ || removed_ || disk_.off() || disk_.lies() || recovering() ||
      generation_ == 0)
    return std::nullopt;
  return DiskCopy{disk_.durable_image(), model_,     cut_off_, in_flight_, lost_,
                  !clock_was_set_,       clock_sets_};
}

void SimulatedNode::set_back(const DiskCopy& copy) {
  ASSERT(!process_);
  invariants().set_back(id_, model_.hard_state().term, model_.last_index());
  lost_ = model_.last();
  disk_.set_back(*copy.image);
  model_ = copy.model;
  cut_off_ = copy.cut_off;
  in_flight_ = copy.in_flight;
  clock_was_set_ = clock_was_set_ || !has_clock_of(copy);
}

void SimulatedNode::set_back(const DiskCopy& copy, OtherHistory& other) {
  ASSERT(!process_ && is_of_cluster());
  left_ = std::exchange(model_, copy.model);
  invariants().watch(id_, &left_);
  invariants_ = &other.invariants;
  oracle_ = &other.oracle;
  invariants().watch(id_, &model_);
  lost_ = copy.lost;
  disk_.set_back(*copy.image);
  in_flight_ = copy.in_flight;
  clock_was_set_ = clock_was_set_ || !has_clock_of(copy);
}

void SimulatedNode::wipe() {
  ASSERT(!process_);
  invariants().lost_tail(id_, model_.last_index());
  disk_.wipe();
  model_ = Disk(State());
  in_flight_.reset();
  lost_ = {};
}

// Moves this node's diverged data aside, because the other nodes have continued without it. The
// node then starts empty and catches up.
void SimulatedNode::begin_anew() {
  base::coverage::count(base::coverage::Situation::data_set_aside);
  if (is_of_cluster() || !world_.others_are_quorum)
    throw Violation("sets_aside_for_quorum",
                    fmt::format("node {} sets its data aside, and no quorum has a history that "
                                "is known to replace it",
                                id_.value()));
  stop(Stop::gracefully);
  wipe();
  files_.open(directory() + "/set-aside-1", sqlite::FileMode::create)->sync();
  files_.sync_directory(directory());
  answered_at = 0;
  invariants_ = &world_.invariants;
  oracle_ = &world_.oracle;
  invariants().watch(id_, &model_);
  invariants().lost_tail(id_, left_.last_index());
  restart_after(0);
}

}  // namespace simulation
