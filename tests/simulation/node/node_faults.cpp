#include "node_faults.hpp"

#include <algorithm>

#include "raft/node/member_clocks.hpp"

namespace simulation {

using raft::NodeId;

namespace {

constexpr const char* fault_names[] = {
    "power_cut",  "power_cut_of_many", "power_cut_at_call", "kill",        "restart",
    "pause",      "isolate",           "split",             "one_way",     "bridge",
    "stranded_leader",
    "bad_network", "disconnect",       "slow_disk",         "clock_rate",  "wall_clock",
    "wall_clocks",
    "add_member", "remove_member",     "transfer",          "sync_fails",  "call_fails",
    "disk_full",  "disk_lies",         "bit_rot",           "left_behind",
    "foreign_member", "clone", "snapshot_script", "stalled_state", "slow_disks"};
static_assert(std::size(fault_names) == node_fault_kinds);

// All that a data directory has.
constexpr const char* files[] = {"raft.db", "raft.db-wal", "raft.last",   "state.db",
                                 "state.db-wal", "snapshot.db", "incoming.db"};

constexpr std::size_t members_wanted_max = 6;
constexpr Time usual_write_delay = 3 * millisecond;

}  // namespace

const char* name_of(NodeFaultKind kind) { return fault_names[static_cast<std::size_t>(kind)]; }

std::vector<NodeFault> plan_node_faults(std::uint64_t seed, Time until) {
  using Kind = NodeFaultKind;
  const FaultMix<Kind> mix{
      .kind_count = node_fault_kinds,
      .in_every_plan = {Kind::power_cut, Kind::power_cut_at_call, Kind::kill, Kind::add_member,
                        Kind::remove_member, Kind::left_behind, Kind::snapshot_script},
      .gap_seconds_max = 6,
      .brief_percent = 40,
      .duration_max = 8 * second};
  return draw_fault_plan(seed ^ 0x6661756c747332, mix, until);
}

NodeFaultInjector::NodeFaultInjector(NodeWorld& world, NodeCluster& cluster,
                                     std::vector<NodeFault> plan)
    : world_(world), cluster_(cluster), plan_(std::move(plan)),
      usual_quality_(world.network.quality) {}

// Most are as NTP keeps them.
void NodeFaultInjector::set_clocks() {
  for (std::size_t i = 0; i < cluster_.size(); ++i)
    set_clock_right(cluster_.node(cluster_.id_at(i)), world_.random);
  if (world_.random.chance(50))
    spoil_clock(cluster_.node(cluster_.id_at(world_.random.below(cluster_.size()))), world_.random);
}

void NodeFaultInjector::set_clock_right(SimulatedNode& node, base::Random& random) {
  node.set_wall_clock(static_cast<std::int64_t>(random.below(10)) - 5);
  if (wrong_clock_ != node.id()) return;
  wrong_clock_ = {};
  righted_ = {node.id(), world_.now + raft::MemberClocks::silent_after_ms * millisecond};
}

void NodeFaultInjector::spoil_clock(SimulatedNode& node, base::Random& random) {
  if (wrong_clock_ && wrong_clock_ != node.id()) return;
  if (righted_.first != node.id() && world_.now < righted_.second) return;
  wrong_clock_ = node.id();
  constexpr std::int64_t most_ms[] = {300'000, 3 * 3'600'000, 10 * 86'400'000};
  const auto most = static_cast<std::uint64_t>(most_ms[random.below(std::size(most_ms))]);
  const auto off_ms = static_cast<std::int64_t>(random.below(2 * most)) -
                      static_cast<std::int64_t>(most);
  node.set_wall_clock(off_ms);
  world_.clock_is_wrong();
}

NodeId NodeFaultInjector::ensure_wrong_clock(SimulatedNode& node) {
  spoil_clock(node, world_.random);
  return wrong_clock_;
}

void NodeFaultInjector::set_all_write_delays(Time delay) {
  for (std::size_t i = 0; i < cluster_.size(); ++i)
    cluster_.node(cluster_.id_at(i)).write_delay_min = delay;
}

// As where none had heard of NTP, and now all do. What is wrong stays so.
void NodeFaultInjector::set_all_clocks(std::int64_t by_ms) {
  world_.clocks_were_set(by_ms);
  for (std::size_t i = 0; i < cluster_.size(); ++i)
    cluster_.node(cluster_.id_at(i)).note_clock_set();
}

void NodeFaultInjector::start(const std::vector<bool>& skipped) {
  for (std::size_t number = 0; number < plan_.size(); ++number)
    if (plan_[number].at >= world_.now && (number >= skipped.size() || !skipped[number]))
      world_.events.push(plan_[number].at, EventKind::fault, {}, number);
}

void NodeFaultInjector::stop(SimulatedNode& node, Stop how, Time down) {
  if (!node.running()) return;
  node.stop(how);
  world_.events.push(world_.now + down, EventKind::restart, node.id());
}

void NodeFaultInjector::partition(NodeFaultKind kind, base::Random& random) {
  const NodeId center = choose_victim(cluster_, random);
  if (!center) return;
  const std::uint64_t sides = random.next();
  cut_links(kind, {center, sides}, cluster_, world_.network, random);
}

void NodeFaultInjector::strand_leader(base::Random& random) {
  SimulatedNode* const leader = cluster_.leader();
  if (leader == nullptr) return;
  const auto running = cluster_.running();
  const NodeId companion = running[random.below(running.size())];
  const auto stranded = [&](NodeId id) { return id == leader->id() || id == companion; };
  for (std::size_t i = 0; i < cluster_.size(); ++i) {
    const NodeId id = cluster_.id_at(i);
    // Longer than the cut: the next leader comes while the write of the last one is under way.
    if (stranded(id)) cluster_.node(id).slow_until = world_.now + 6 * second;
    for (std::size_t j = 0; j < i; ++j)
      if (stranded(id) != stranded(cluster_.id_at(j)))
        world_.network.cut_both(id, cluster_.id_at(j));
  }
}

void NodeFaultInjector::leave_behind(SimulatedNode& node, Time away, base::Random& random) {
  if (node.disk().lies()) return;
  node.trouble_in_snapshot = random.chance(70);
  const bool in_order = random.chance(50);
  // The others count it among those that are there for an election timeout.
  stop(node, in_order ? Stop::gracefully : Stop::killed, away + 2 * second);
}

void NodeFaultInjector::change_members(NodeFaultKind kind, base::Random& random) {
  SimulatedNode* const leader = cluster_.leader();
  // A broken node is replaced before anything else changes.
  if (leader == nullptr || cluster_.damaged() || cluster_.recovering()) return;
  const raft::Configuration& configuration = leader->core().configuration();
  const auto& members = configuration.members;
  if (kind == NodeFaultKind::add_member) {
    if (members.size() >= members_wanted_max) return;
    if (SimulatedNode* const fresh = cluster_.add_node()) {
      fresh->start();
      cluster_.change_members(true, fresh->id());
    }
    return;
  }
  // The smaller the cluster, the less often it shrinks.
  if (members.size() <= 1 || (members.size() <= 3 && random.chance(70))) return;
  auto it = members.begin();
  std::advance(it, static_cast<std::ptrdiff_t>(random.below(members.size())));
  const NodeId leaver = random.chance(20) ? leader->id() : it->first;
  // Of two who remain none may be lost: there is one that its disk may take away for good.
  const bool is_needed = damaged_ && damaged_ != leaver && members.contains(damaged_) &&
                         cluster_.node(damaged_).suspect;
  if (is_needed && (configuration.joint || configuration.voter_count() <= 3)) return;
  // Somebody takes two machines away at a time, and removes one of them first.
  const NodeId other = choose_victim(cluster_, random);
  if (random.chance(30) && other && other != leaver)
    stop(cluster_.node(other), Stop::killed, (1 + random.below(6)) * second);
  cluster_.change_members(false, leaver);
}

// Damage may take a node away for good: the others must be able to go on without it.
bool NodeFaultInjector::may_damage(NodeId id) {
  SimulatedNode* const leader = cluster_.leader();
  if (leader == nullptr || cluster_.damaged() || cluster_.recovering()) return false;
  const raft::Configuration& members = leader->core().configuration();
  if (members.joint || members.voter_count() < 3 || !members.contains(id)) return false;
  if (!cluster_.node(id).is_of_cluster()) return false;
  return !damaged_ || damaged_ == id || !members.contains(damaged_) ||
         !cluster_.node(damaged_).suspect;
}

void NodeFaultInjector::spoil(SimulatedNode& node, const NodeFault& fault,
                              base::Random& random) {
  switch (fault.kind) {
    case NodeFaultKind::power_cut_at_call:
      if (random.chance(50))
        node.cut_power_at_rare_write = true;
      else if (!node.disk().lies())
        node.disk().lose_power_at(1 + random.below(60));
      break;
    case NodeFaultKind::sync_fails: node.disk().fail_sync(1 + random.below(4)); break;
    case NodeFaultKind::call_fails:
      if (random.chance(50)) {
        node.disk().fail_call(1 + random.below(100));
      } else {  // by file: most calls are of a few
        const char* const file = files[random.below(std::size(files))];
        node.disk().fail_call(1 + random.below(40), file);
      }
      break;
    case NodeFaultKind::disk_full: node.disk().set_full(true); break;
    case NodeFaultKind::disk_lies:
      if (!may_damage(node.id())) break;
      damaged_ = node.id();
      node.suspect = true;
      node.disk().cancel_power_cut();
      // Not state.db: tests/unit/state has what it notices.
      node.disk().lie_about({"raft.db", "raft.db-wal"});
      // So that a vote is among what gets lost.
      if (SimulatedNode* const leader = cluster_.leader(); leader != nullptr && random.chance(50))
        leader->transfer_leader(cluster_.id_at(random.below(cluster_.size())));
      break;
    default:  // bit_rot
      if (!may_damage(node.id())) break;
      damaged_ = node.id();
      node.suspect = true;
      for (std::uint64_t bits = 1 + random.below(16); bits > 0; --bits)
        (void)node.disk().flip_bit(random.chance(70) ? "raft.db" : "raft.db-wal", random);
      stop(node, Stop::killed, fault.duration);
      break;
  }
}

void NodeFaultInjector::begin(std::size_t number) {
  const NodeFault& fault = plan_[number];
  base::Random random(fault.salt);
  const NodeId id = choose_victim(cluster_, random);
  world_.trace.record(world_.now, TraceKind::fault, id, number,
                      static_cast<std::uint64_t>(fault.kind));
  if (!id) return;
  SimulatedNode& node = cluster_.node(id);
  victims_.emplace_back(number, id);
  world_.events.push(world_.now + fault.duration, EventKind::fault_ended, {}, number);
  switch (fault.kind) {
    case NodeFaultKind::power_cut: stop(node, Stop::power_cut, fault.duration); break;
    case NodeFaultKind::power_cut_of_many:
      for (const NodeId other : cluster_.running())
        if (random.chance(70))
          stop(cluster_.node(other), Stop::power_cut, random.below(fault.duration));
      break;
    case NodeFaultKind::kill: stop(node, Stop::killed, fault.duration); break;
    case NodeFaultKind::restart: stop(node, Stop::gracefully, fault.duration); break;
    case NodeFaultKind::pause:  // as in level 1
      node.paused_until = std::max(node.paused_until, world_.now + fault.duration);
      node.resumes_at = node.paused_until;
      break;
    case NodeFaultKind::isolate:
    case NodeFaultKind::split:
    case NodeFaultKind::one_way:
    case NodeFaultKind::bridge: partition(fault.kind, random); break;
    case NodeFaultKind::stranded_leader: strand_leader(random); break;
    case NodeFaultKind::bad_network:
      degrade_links(world_.network.quality, 400 * millisecond, random);
      if (random.chance(50)) world_.network.quality.bytes_per_second = thin_link_bytes_per_second;
      break;
    case NodeFaultKind::disconnect:
      for (const NodeId other : cluster_.running())
        if (other != id && random.chance(60)) cluster_.node(other).on_disconnected(id);
      break;
    case NodeFaultKind::slow_disk:
      node.write_delay_max = 20 * millisecond + random.below(3 * second);
      break;
    case NodeFaultKind::clock_rate: node.tick_period = (25 + random.below(75)) * millisecond; break;
    case NodeFaultKind::wall_clock: spoil_clock(node, random); break;
    case NodeFaultKind::wall_clocks:
      set_all_clocks(static_cast<std::int64_t>(random.below(7'200'000)) - 600'000);
      break;
    case NodeFaultKind::stalled_state:
      node.state_stalled_until = world_.now + fault.duration;
      break;
    case NodeFaultKind::slow_disks: set_all_write_delays(random.below(2 * second)); break;
    case NodeFaultKind::add_member:
    case NodeFaultKind::remove_member: change_members(fault.kind, random); break;
    case NodeFaultKind::left_behind: leave_behind(node, fault.duration, random); break;
    case NodeFaultKind::snapshot_script: snapshot_faults_.begin_one(random); break;
    case NodeFaultKind::clone: cluster_.clone(id); break;
    case NodeFaultKind::foreign_member:
      if (SimulatedNode* const foreign = cluster_.add_foreign_node()) foreign->start();
      break;
    case NodeFaultKind::transfer:
      node.transfer_leader(cluster_.id_at(random.below(cluster_.size())));
      break;
    default: spoil(node, fault, random); break;
  }
}

void NodeFaultInjector::end(std::size_t number) {
  if (over_) return;
  const NodeFault& fault = plan_[number];
  world_.trace.record(world_.now, TraceKind::fault_ended, {}, number);
  const auto mine =
      std::ranges::find_if(victims_, [&](const auto& pair) { return pair.first == number; });
  SimulatedNode& node = cluster_.node(mine->second);
  victims_.erase(mine);
  switch (fault.kind) {
    case NodeFaultKind::isolate:
    case NodeFaultKind::split:
    case NodeFaultKind::one_way:
    case NodeFaultKind::bridge:
    case NodeFaultKind::stranded_leader: world_.network.heal(); break;
    case NodeFaultKind::bad_network: world_.network.quality = usual_quality_; break;
    case NodeFaultKind::slow_disk: node.write_delay_max = usual_write_delay; break;
    case NodeFaultKind::slow_disks: set_all_write_delays(0); break;
    case NodeFaultKind::disk_full: node.disk().set_full(false); break;
    case NodeFaultKind::wall_clock:
      if (wrong_clock_ == node.id() && world_.random.chance(70))
        set_clock_right(node, world_.random);
      break;
    case NodeFaultKind::left_behind:
      if (node.running()) break;
      for (const NodeId other : cluster_.running()) cluster_.node(other).cut_log();
      break;
    case NodeFaultKind::disk_lies:
      if (node.disk().lies()) {
        stop(node, Stop::power_cut, second);
        node.disk().lie_about({});
      }
      break;
    default: break;
  }
}

void NodeFaultInjector::end_amid_snapshot() {
  base::Random random(world_.random.next());
  for (const NodeId id : cluster_.running()) {
    const char* const file = random.chance(70) ? "snapshot.db" : "incoming.db";
    cluster_.node(id).disk().fail_call(1 + random.below(60), file);
    cluster_.node(id).cut_log();
  }
  change_members(NodeFaultKind::add_member, random);
  for (std::size_t i = 0; i < cluster_.size(); ++i)
    cluster_.node(cluster_.id_at(i)).trouble_in_snapshot = random.chance(50);
}

void NodeFaultInjector::end_all() {
  over_ = true;
  snapshot_faults_.end_all();
  world_.network.heal();
  world_.network.quality = {.keeps_order = true};
  for (std::size_t i = 0; i < cluster_.size(); ++i) {
    SimulatedNode& node = cluster_.node(cluster_.id_at(i));
    node.paused_until = 0;
    node.write_delay_max = usual_write_delay;
    node.tick_period = cluster_.settings().tick;
    node.disk().set_full(false);
    node.disk().fail_call(0);
    node.disk().fail_sync(0);
    node.disk().cancel_power_cut();
    node.cut_power_at_rare_write = false;
    node.trouble_in_snapshot = false;
    node.slow_until = node.state_stalled_until = node.write_delay_min = 0;
    node.next_install_takes = 0;
    if (node.disk().lies() && node.running()) {
      node.stop(Stop::power_cut);
      node.disk().lie_about({});
    }
    if (!node.running() && !node.was_removed() && !node.damaged()) node.start();
  }
}

}  // namespace simulation
