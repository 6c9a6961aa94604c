#include "node_cluster.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "violation.hpp"

namespace simulation {

using raft::NodeId;

namespace {

// An operator's request is given up after 200 ticks, and a slow clock ticks every 100 ms.
constexpr Time request_lasts_max = 25 * second;

std::string address_of(NodeId id) { return fmt::format("node-{}:5000", id.value()); }

}  // namespace

raft::Configuration founding_configuration(std::size_t size) {
  raft::Configuration configuration;
  for (std::size_t number = 1; number <= size; ++number) {
    raft::Member member;
    member.address = address_of(NodeId(number));
    member.voter = true;
    configuration.members[NodeId(number)] = member;
  }
  return configuration;
}

NodeCluster::NodeCluster(NodeWorld& world, const NodeSettings& settings, std::size_t size)
    : world_(world), settings_(settings) {
  std::map<std::uint64_t, std::string> founders;
  for (std::size_t number = 1; number <= size; ++number)
    founders[number] = address_of(NodeId(number));
  for (std::size_t number = 1; number <= size; ++number)
    nodes_.push_back(
        std::make_unique<SimulatedNode>(world_, NodeId(number), settings_, founders));
}

SimulatedNode* NodeCluster::leader() {
  return leader_among(nodes_, [](const SimulatedNode& one) { return one.is_of_cluster(); });
}

std::vector<NodeId> NodeCluster::running() const { return running_among(nodes_); }

SimulatedNode* NodeCluster::add_node() {
  if (nodes_.size() >= nodes_max || settings_.is_standalone) return nullptr;
  nodes_.push_back(std::make_unique<SimulatedNode>(world_, NodeId(nodes_.size() + 1), settings_,
                                                   std::map<std::uint64_t, std::string>()));
  // Now and then somebody installs the program that the others no longer run.
  const bool is_updated = world_.now >= settings_.update_begins && !world_.random.chance(30);
  if (is_updated) nodes_.back()->installed = ipam::command_version_latest;
  return nodes_.back().get();
}

SimulatedNode* NodeCluster::add_foreign_node() {
  if (nodes_.size() >= nodes_max || !foreign_.empty() || settings_.is_standalone) return nullptr;
  const NodeId id(nodes_.size() + 1);
  raft::Configuration alone;
  alone.members[id].address = address_of(id);
  alone.members[id].voter = true;
  OtherHistory& history =
      world_.others.emplace_back(OtherHistory{Invariants(), Oracle(std::move(alone))});
  nodes_.push_back(std::make_unique<SimulatedNode>(
      world_, id, settings_, std::map<std::uint64_t, std::string>{{id.value(), address_of(id)}},
      &history));
  foreign_.push_back({id, world_.now + 10 * second});
  return nodes_.back().get();
}

void NodeCluster::clone(NodeId id) {
  if (clone_ || !node(id).is_of_cluster()) return;
  const auto copy = node(id).copy_disk();
  // One that needs nobody is a cluster of its own.
  if (!copy || world_.oracle.configuration().voter_count() < 3) return;
  OtherHistory& history =
      world_.others.emplace_back(OtherHistory{world_.invariants, world_.oracle});
  for (std::size_t number = 0; number < size(); ++number)
    history.invariants.stopped(id_at(number));
  clone_ = std::make_unique<SimulatedNode>(world_, node(id), *copy, place_of_clone, history);
  clone_->start();
}

SimulatedNode& NodeCluster::sender_of(const raft::Message& message) {
  const bool is_clones = clone_ && clone_->running() && clone_->run() == message.sender.run;
  return is_clones ? *clone_ : node(message.from);
}

bool NodeCluster::is_let_in(SimulatedNode& receiver, const raft::Message& message) {
  if (!clone_ || message.from != clone_->id()) return true;
  const SimulatedNode& original = node(message.from);
  const bool is_reached =
      original.running() && world_.network.connected(receiver.id(), message.from);
  return receiver.lets_in(message, is_reached ? original.run() : 0);
}

void NodeCluster::change_members(bool add, NodeId id) {
  const auto ids = running();
  std::vector<NodeId> askable;
  for (const NodeId one : ids)
    if (node(one).paused_until <= world_.now && node(one).is_of_cluster()) askable.push_back(one);
  if (askable.empty()) return;
  SimulatedNode& asked = node(askable[world_.random.below(askable.size())]);
  const auto action = add ? raft::MemberAction::add : raft::MemberAction::remove;
  if (!add) {
    RemovalRequest& removal = removals_[id];
    if (removal.last == 0 || world_.now > removal.last + request_lasts_max)
      removal.first = world_.now;
    removal.last = world_.now;
  }
  asked.change_members({action, id, add ? address_of(id) : ""}, [](raft::MemberChangeReply) {});
}

void NodeCluster::check_removal(SimulatedNode& node) {
  if (!node.running() || !node.is_of_cluster() || !node.core().is_leader()) return;
  const raft::RaftCore& core = node.core();
  const raft::Configuration& members = core.configuration();
  const raft::LogPosition position{core.configuration_index(), core.term()};
  if (!members.joint || core.log().term_at(position.index) != position.term ||
      std::exchange(checked_, position) == position)
    return;
  for (const auto& [leaver, member] : members.members) {
    if (!member.outgoing || member.voter || member.promote) continue;
    raft::Configuration remaining = members;
    remaining.joint = false;
    const auto has_lived = [&, asked_at = removals_[leaver].first](NodeId id) {
      return this->node(id).lived_at() > asked_at;
    };
    if (!raft::has_quorum(remaining, has_lived))
      throw Violation("removal_leaves_quorum",
                      fmt::format("node {} removes node {}, and those that remain are gone",
                                  node.id().value(), leaver.value()));
  }
}

void NodeCluster::operate() {
  update_programs();
  replace_damaged();
  try_foreign_nodes();
}

bool NodeCluster::is_operator_done() const {
  const auto is_settled = [this](const auto& one) {
    return one->installed == ipam::command_version_latest &&
           (!one->damaged() || std::ranges::count(replaced_, one->id()) > 0);
  };
  return replacements_.empty() && foreign_.empty() && std::ranges::all_of(nodes_, is_settled);
}

void NodeCluster::try_foreign_nodes() {
  SimulatedNode* const lead = leader();
  if (lead == nullptr || foreign_.empty()) return;
  const ForeignNode& one = foreign_.front();
  const bool is_member = lead->core().configuration().contains(one.id);
  // Without data it would be a new node like any other.
  const bool has_data = node(one.id).oracle().records() > 0;
  if (world_.now < one.tried_until) {
    if (!is_member && has_data) change_members(true, one.id);
  } else if (is_member) {
    change_members(false, one.id);
  } else if (world_.now > one.tried_until + request_lasts_max) {  // also the last request is over
    node(one.id).retire();
    foreign_.erase(foreign_.begin());
  }
}

void NodeCluster::update_programs() {
  for (const auto& node : nodes_) {
    const Time due = settings_.update_begins + node->id().value() * settings_.update_gap;
    if (node->installed == ipam::command_version_latest || world_.now < due) continue;
    upgrade(node->id(), ipam::command_version_latest);
  }
}

void NodeCluster::upgrade(NodeId id, ipam::CommandVersion version) {
  node(id).installed = version;
  if (node(id).running()) {
    node(id).stop(Stop::gracefully);
    world_.events.push(world_.now + 100 * millisecond, EventKind::restart, id);
  }
  node(id).corrects_time = true;
}

void NodeCluster::replace_damaged() {
  SimulatedNode* const lead = leader();
  if (lead == nullptr) return;
  const raft::Configuration& members = lead->core().configuration();
  if (members.joint) return;
  for (const auto& broken : nodes_) {
    if (!broken->damaged() || std::ranges::count(replaced_, broken->id()) > 0) continue;
    if (members.contains(broken->id())) return change_members(false, broken->id());
    replaced_.push_back(broken->id());
    if (SimulatedNode* const fresh = add_node()) {
      replacements_.push_back(fresh->id());
      fresh->start();
    }
    return;
  }
  std::erase_if(replacements_, [&](NodeId id) { return members.contains(id); });
  if (!replacements_.empty()) change_members(true, replacements_.front());
}

bool NodeCluster::converged() {
  return have_converged(nodes_, leader(), [](SimulatedNode& one, const raft::LogPosition& last) {
    return one.replica().applied() == last.index;
  });
}

bool NodeCluster::leader_knows_all_logs() {
  const raft::CoreStatus status = leader()->core().status();
  return std::ranges::all_of(status.progress, [&](const raft::ProgressStatus& peer) {
    return peer.match == status.last;
  });
}

bool NodeCluster::removed_have_stopped() { return have_removed_stopped(nodes_, leader()); }

bool NodeCluster::recovering() const {
  return std::any_of(nodes_.begin(), nodes_.end(),
                     [](const auto& node) { return node->recovering(); });
}

bool NodeCluster::damaged() const {
  return std::any_of(nodes_.begin(), nodes_.end(),
                     [](const auto& node) { return node->damaged(); });
}

std::string NodeCluster::describe() const {
  std::string text;
  for (const auto& node : nodes_) {
    text += fmt::format("\n  node {}: ", node->id().value());
    if (!node->running()) {
      text += node->was_removed() ? "stopped, removed" : node->damaged() ? "damaged" : "down";
      continue;
    }
    text += describe_core(node->core(), node->replica().applied());
  }
  return text;
}

}  // namespace simulation
