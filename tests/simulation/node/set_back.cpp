#include "set_back.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "violation.hpp"

namespace simulation {

using raft::NodeId;

SetBack::SetBack(NodeWorld& world, NodeCluster& cluster, NodeWorkload& workload,
                 std::uint64_t seed)
    : world_(world), cluster_(cluster), workload_(workload), random_(seed ^ 0x636f70696573) {
  if (random_.chance(80)) copy_at_ = (40 + random_.below(55)) * second;
  grows_ = random_.chance(40);
}

void SetBack::operate() {
  if (other_ != nullptr && grows_) grow();
  if (copy_at_ == 0 || world_.now < copy_at_) return;
  std::map<NodeId, DiskCopy> copies;
  for (const auto& [id, member] : world_.oracle.configuration().members) {
    auto copy = cluster_.node(id).copy_disk();
    // If the disk cannot be copied now, operate() tries again a second later.
    if (!copy) return;
    copies.emplace(id, *std::move(copy));
  }
  copy_at_ = 0;
  copies_ = std::move(copies);
  other_ = &world_.others.emplace_back(OtherHistory{world_.invariants, world_.oracle});
  // In the history of the rolled-back nodes, all other nodes count as stopped from now on.
  for (std::size_t i = 0; i < cluster_.size(); ++i) other_->invariants.stopped(cluster_.id_at(i));
  for (const auto& [id, copy] : copies_) other_->invariants.watch(id, &copy.model);
}

// Adds a member to the cluster. The rolled-back nodes and the other nodes can both have a quorum
// only if the cluster has gained members since the disk copies were made.
void SetBack::grow() {
  SimulatedNode* const leader = cluster_.leader();
  if (leader == nullptr || cluster_.damaged() || cluster_.recovering()) return;
  const raft::Configuration& members = leader->core().configuration();
  // If the previous new node is not a member, repeat the request to add it, but only once. That
  // node may also have been added and then removed again.
  const NodeId waiting = std::exchange(newcomer_, NodeId());
  if (waiting && !members.contains(waiting)) return cluster_.change_members(true, waiting);
  if (members.members.size() >= 2 * (copies_.size() / 2 + 1) + 1) return;
  SimulatedNode* const fresh = cluster_.add_node();
  if (fresh == nullptr) return;
  newcomer_ = fresh->id();
  fresh->start();
  cluster_.change_members(true, newcomer_);
}

// Chooses the nodes to roll back. The leader is usually included, because the rolled-back nodes
// would otherwise follow it without an election. A node whose disk copy has an empty log is never
// chosen, because it could not vote, like a node that lost its disk.
std::vector<NodeId> SetBack::draw_nodes() {
  const SimulatedNode* const leader = cluster_.leader();
  std::vector<NodeId> nodes;
  for (const auto& [id, copy] : copies_) {
    const bool leads = leader != nullptr && leader->id() == id;
    const bool is_drawn =
        world_.oracle.configuration().is_voter(id) && random_.chance(leads ? 90 : 60);
    if (is_drawn && copy.model.last_index() > raft::Index(0))
      nodes.push_back(id);
  }
  return nodes;
}

// Returns whether these nodes were a quorum when the disk copies were made. Returns false if the
// log had no records then, because the nodes were not a cluster yet.
bool SetBack::may_go_on(const std::vector<NodeId>& nodes) {
  if (other_->oracle.records() == 0) return false;
  return raft::has_quorum(other_->oracle.configuration(),
                          [&](NodeId id) { return std::ranges::contains(nodes, id); });
}

void SetBack::restart() {
  for (const NodeId id : nodes_)
    if (cluster_.node(id).running()) cluster_.node(id).stop(Stop::killed);
  for (const NodeId id : nodes_) cluster_.node(id).start();
}

void SetBack::part() {
  for (const NodeId one : nodes_)
    for (std::size_t i = 0; i < cluster_.size(); ++i) {
      const NodeId other = cluster_.id_at(i);
      if (std::ranges::contains(nodes_, other)) continue;
      world_.network.cut(one, other);
      world_.network.cut(other, one);
    }
}

bool SetBack::begin() {
  if (other_ == nullptr || cluster_.damaged() || cluster_.recovering()) return false;
  const raft::Configuration& members = world_.oracle.configuration();
  const auto is_left = [&](NodeId id) { return !std::ranges::contains(nodes_, id); };
  // A random choice rarely gives both sides a quorum, so runs that have added members for this
  // purpose try several times.
  for (int tries = grows_ ? 30 : 1; tries > 0; --tries) {
    nodes_ = draw_nodes();
    if (may_go_on(nodes_) && raft::has_quorum(members, is_left)) break;
  }
  const bool any_left = std::ranges::any_of(members.members, [&](const auto& item) {
    return item.second.voter && is_left(item.first);
  });
  if (!any_left && !nodes_.empty()) nodes_.erase(nodes_.begin());
  if (nodes_.empty()) return false;
  const bool has_lost_writes = world_.oracle.has_own_client_write(other_->oracle);
  const bool apart = has_lost_writes && may_go_on(nodes_) && (grows_ || random_.chance(75));
  // Skip the rollback if the sides are to stay connected but the copy has a single voter. Such a
  // voter would continue before it could hear from any other node.
  if (!apart && other_->oracle.configuration().voter_count() == 1) return false;
  others_go_on_ = !apart || raft::has_quorum(members, is_left);
  for (const NodeId id : nodes_) {
    SimulatedNode& node = cluster_.node(id);
    if (node.running()) node.stop(Stop::killed);
    if (apart)
      node.set_back(copies_.at(id), *other_);
    else
      node.set_back(copies_.at(id));
  }
  if (apart) {
    part();
    // A message from before the rollback would tell a node what it has lost, so that it would
    // rightly refuse to vote. A real connection ends with its process.
    for (const NodeId id : nodes_) world_.network.lose_in_flight(id);
  }
  others_forget_ = apart && random_.chance(50);
  for (const NodeId id : others_forget_ ? cluster_.running() : std::vector<NodeId>()) {
    cluster_.node(id).stop(Stop::gracefully);
    cluster_.node(id).start();
  }
  for (const NodeId id : nodes_) cluster_.node(id).start();
  ++(apart ? world_.statistics.gone_apart : world_.statistics.set_back);
  has_clients_ = !others_forget_ || random_.chance(50);
  if (has_clients_) workload_.go_on();
  enter(apart ? Stage::apart : Stage::together, (apart ? 6 : 3) * second);
  return true;
}

void SetBack::enter(Stage stage, Time lasts) {
  stage_ = stage;
  stage_began_ = world_.now;
  stage_ends_ = world_.now + lasts;
}

void SetBack::check_answers() {
  for (const NodeId id : nodes_)
    if (!cluster_.node(id).is_of_cluster() && cluster_.node(id).answered_at > stage_began_)
      throw Violation("one_history_answers",
                      fmt::format("node {} was set back and went on, has heard of others that were "
                                  "not, and answers",
                                  id.value()));
  for (const auto& [id, member] : world_.oracle.configuration().members)
    if (is_undecided_ && cluster_.node(id).answered_at > stage_began_)
      throw Violation("one_history_answers",
                      fmt::format("node {} answers although a fork is undecided", id.value()));
}

// Returns whether the rolled-back nodes have diverged from the others. If clients are writing, this
// requires a client write on the rolled-back side, so that the expected outcome is known.
bool SetBack::has_gone_on() const {
  return has_clients_ ? other_->oracle.has_own_client_write(world_.oracle)
                      : other_->oracle.has_own_record(world_.oracle);
}

// Returns whether each rolled-back node has an entry from a leader elected after the rollback.
bool SetBack::have_all_followed() {
  raft::Term copied;
  for (const NodeId id : nodes_) copied = std::max(copied, copies_.at(id).model.last().term);
  return std::ranges::all_of(
      nodes_, [&](NodeId id) { return cluster_.node(id).model().last().term > copied; });
}

void SetBack::meet() {
  workload_.insist_on({});
  is_undecided_ = others_forget_ && other_->oracle.has_own_client_write(world_.oracle);
  others_go_on_ = others_go_on_ && !is_undecided_;
  world_.others_are_quorum = others_go_on_;
  world_.network.heal();
  enter(Stage::meeting, 4 * second);
}

SetBack::Outcome SetBack::advance() {
  if (stage_ == Stage::met || stage_ == Stage::apart_again) check_answers();
  if (world_.now < stage_ends_) return Outcome::under_way;
  switch (stage_) {
    case Stage::apart:
      if (!has_gone_on()) {
        // After 15 seconds, force a write to the rolled-back nodes. The random commands may all
        // have been refused, or sent to nodes that are not members. Without clients, the nodes may
        // have nothing to record.
        if (world_.now >= stage_began_ + 15 * second) {
          workload_.insist_on(nodes_);
          if (!std::exchange(has_clients_, true)) workload_.go_on();
        }
        // The limit of 35 seconds also leaves time for a power cut.
        if (world_.now < stage_began_ + 35 * second) return Outcome::under_way;
        throw Violation("liveness", "nodes that were set back are a quorum, and do nothing");
      }
      // A node that still waits for a snapshot has not diverged, and could rejoin the others.
      if (!have_all_followed() && world_.now < stage_began_ + 35 * second)
        return Outcome::under_way;
      meet();
      return Outcome::under_way;
    case Stage::meeting:
      if (!has_clients_) workload_.go_on();
      enter(Stage::met, 3 * second);
      return Outcome::under_way;
    case Stage::met:
      if (others_go_on_) break;
      part();
      restart();
      enter(Stage::apart_again, 4 * second);
      return Outcome::under_way;
    default: break;
  }
  workload_.stop();
  return others_go_on_ ? Outcome::all_come_back : Outcome::nobody_answers;
}

}  // namespace simulation
