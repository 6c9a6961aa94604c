#include "faults.hpp"

#include <algorithm>

namespace simulation {

using raft::NodeId;

namespace {
constexpr const char* fault_names[] = {
    "crash",       "crash_many", "pause", "isolate",    "split",         "one_way",
    "bridge",      "leader_spoke", "slow_disk", "bad_network", "clock",  "add_member",
    "remove_member", "transfer", "disconnect", "lose_tail", "wipe"};
static_assert(std::size(fault_names) == fault_kinds);

constexpr std::size_t members_wanted_max = 7;
}  // namespace

const char* name_of(FaultKind kind) { return fault_names[static_cast<std::size_t>(kind)]; }

std::vector<Fault> plan_faults(std::uint64_t seed, Time until) {
  const FaultMix<FaultKind> mix{
      .kind_count = fault_kinds,
      .in_every_plan = {FaultKind::crash, FaultKind::add_member, FaultKind::remove_member},
      .gap_seconds_max = 8,
      .brief_percent = 30,
      .duration_max = 10 * second};
  return draw_fault_plan(seed ^ 0x6661756c74, mix, until);
}

FaultInjector::FaultInjector(World& world, Cluster& cluster, std::vector<Fault> plan,
                             bool is_reckless)
    : world_(world), cluster_(cluster), plan_(std::move(plan)),
      usual_quality_(world.network.quality), founders_(cluster.size()), is_reckless_(is_reckless) {}

void FaultInjector::start(const std::vector<bool>& skipped) {
  for (std::size_t number = 0; number < plan_.size(); ++number)
    if (number >= skipped.size() || !skipped[number])
      world_.events.push(plan_[number].at, EventKind::fault, {}, number);
}

void FaultInjector::crash(NodeId id, Time down) {
  Host& host = cluster_.host(id);
  if (!host.running()) return;
  host.crash();
  world_.events.push(world_.now + down, EventKind::restart, id);
}

void FaultInjector::partition(FaultKind kind, base::Random& random) {
  const NodeId center = choose_victim(cluster_, random);
  if (!center) return;
  const std::uint64_t sides = random.next();
  NodeId spoke = center;
  while (cluster_.size() > 1 && spoke == center)
    spoke = cluster_.id_at(random.below(cluster_.size()));
  if (kind == FaultKind::leader_spoke)
    cut_links(FaultKind::isolate, {center, sides, spoke}, cluster_, world_.network, random);
  else
    cut_links(kind, {center, sides}, cluster_, world_.network, random);
}

void FaultInjector::change_members(FaultKind kind, base::Random& random) {
  Host* const leader = cluster_.leader();
  if (leader == nullptr || leader->paused_until > world_.now) return;
  const auto& members = leader->core().configuration().members;
  if (kind == FaultKind::add_member) {
    if (members.size() < members_wanted_max) rejoin_or_add(random, *leader);
    return;
  }
  // Who remains could be too few, where one of them has lost its disk.
  if (!allows(!any_wiped())) return;
  // The smaller the cluster, the less often it shrinks.
  if (members.size() <= 1 || (members.size() <= 3 && random.chance(60))) return;
  auto it = members.begin();
  std::advance(it, static_cast<std::ptrdiff_t>(random.below(members.size())));
  leader->remove_member(random.chance(20) ? leader->id() : it->first);
}

void FaultInjector::rejoin_or_add(base::Random& random, Host& leader) {
  if (random.chance(40)) {
    const NodeId id = cluster_.id_at(random.below(cluster_.size()));
    // A change that an earlier leader began may yet make it a voter: then its disk counts. Who is
    // down may know of one.
    bool counted = false;
    for (std::size_t i = 0; i < cluster_.size(); ++i) {
      const Host& host = cluster_.host(cluster_.id_at(i));
      counted = counted || (host.running() ? host.core().configuration().contains(id)
                                           : host.id() != id && !host.was_removed());
    }
    if (!leader.core().configuration().contains(id) && leader.add_member(id)) {
      Host& host = cluster_.host(id);
      host.allow_restart();
      if (host.running()) return;
      if (random.chance(50) && allows(!counted)) host.wipe(false);
      host.start();
    }
    return;
  }
  Host* const host = cluster_.add_host();
  if (host == nullptr) return;
  leader.add_member(host->id());
  host->start();
}

bool FaultInjector::allows(bool keeps_quorum) {
  if (is_reckless_ && !keeps_quorum) has_risked_quorum_ = true;
  return keeps_quorum || is_reckless_;
}

// If all initial members start empty with their first settings, they bootstrap a new cluster.
bool FaultInjector::has_other_founder_with_data(NodeId id) {
  for (std::size_t i = 0; i < founders_; ++i) {
    const Host& founder = cluster_.host(cluster_.id_at(i));
    if (founder.id() != id && founder.disk().last_index() > raft::Index()) return true;
  }
  return false;
}

// A node that lost entries does not vote for a while: the others must be able to go on without it.
bool FaultInjector::may_lose_tail(NodeId id) {
  Host* const leader = cluster_.leader();
  if (leader == nullptr || (tail_loser_ && tail_loser_ != id)) return false;
  const raft::Configuration& configuration = leader->core().configuration();
  if (configuration.joint || configuration.voter_count() < 3) return false;
  // A node may still have an earlier leader's uncommitted change, and then needs its quorum.
  const auto is_other = [&](NodeId voter) { return voter != id; };
  // The leader's latest change may be among the lost entries, and then the one before applies.
  if (!raft::has_quorum(leader->core().configuration_at(leader->core().commit()), is_other))
    return false;
  for (const auto& [member, unused] : configuration.members) {
    const Disk& disk = cluster_.host(member).disk();
    const raft::Index settled =
        std::max(disk.compacted().index, world_.invariants.committed_last());
    for (raft::Index index = settled + 1; index <= disk.last_index(); ++index)
      if (disk.at(index).kind == raft::EntryKind::configuration &&
          !raft::has_quorum(raft::decode_configuration(*disk.at(index).data).value(), is_other))
        return false;
  }
  return !any_wiped();
}

// Its data directory is not the one that the members know.
bool FaultInjector::is_stranger(const raft::Configuration& configuration, NodeId id) {
  const auto member = configuration.members.find(id);
  return member != configuration.members.end() &&
         member->second.incarnation != cluster_.host(id).incarnation();
}

bool FaultInjector::any_wiped() {
  Host* const leader = cluster_.leader();
  if (leader == nullptr) return true;
  const raft::Configuration& configuration = leader->core().configuration();
  return std::ranges::any_of(configuration.members, [&](const auto& item) {
    return item.second.promote || is_stranger(configuration, item.first);
  });
}

// A quorum of the others has everything, and knows which data directory is about to go.
bool FaultInjector::may_wipe(NodeId id) {
  Host* const leader = cluster_.leader();
  if (leader == nullptr || leader->core().configuration().joint) return false;
  // Others may still go by the configuration before one that is not committed.
  if (leader->core().configuration_index() > leader->core().commit()) return false;
  const raft::Configuration& configuration = leader->core().configuration();
  if (!configuration.contains(id) || is_stranger(configuration, id)) return false;
  // Who has a change that an earlier leader did not commit needs the quorum of that (seed 566).
  const auto intact = [&](NodeId voter) {
    const Host& host = cluster_.host(voter);
    return voter != id && host.running() && !is_stranger(configuration, voter) &&
           host.disk().last_index() >= world_.invariants.committed_last() && !host.recovering() &&
           host.core().configuration() == configuration;
  };
  // The leader may promote who was caught up before it hears that the disk has gone (seed 314).
  raft::Configuration promoted = configuration;
  for (auto& [member, record] : promoted.members) record.voter = record.voter || record.promote;
  return raft::has_quorum(configuration, intact) && raft::has_quorum(promoted, intact);
}

void FaultInjector::add_member() {
  base::Random random(world_.random.next());
  change_members(FaultKind::add_member, random);
}

void FaultInjector::begin(std::size_t number) {
  const Fault& fault = plan_[number];
  base::Random random(fault.salt);
  const NodeId id = choose_victim(cluster_, random);
  world_.trace.record(world_.now, TraceKind::fault, id, number,
                      static_cast<std::uint64_t>(fault.kind));
  if (!id) return;
  Host& host = cluster_.host(id);
  world_.events.push(world_.now + fault.duration, EventKind::fault_ended, {}, number);
  switch (fault.kind) {
    case FaultKind::crash:
      crash(id, fault.duration);
      if (random.chance(50))
        for (const NodeId other : cluster_.running()) cluster_.host(other).on_disconnected(id);
      break;
    case FaultKind::crash_many:
      for (const NodeId other : cluster_.running())
        if (random.chance(70)) crash(other, random.below(fault.duration));
      break;
    case FaultKind::pause:  // one that is shorter ends no other: what waits would be overtaken
      host.paused_until = std::max(host.paused_until, world_.now + fault.duration);
      break;
    case FaultKind::isolate:
    case FaultKind::split:
    case FaultKind::one_way:
    case FaultKind::bridge:
    case FaultKind::leader_spoke: partition(fault.kind, random); break;
    case FaultKind::slow_disk:
      host.write_delay_max = 50 * millisecond + random.below(2 * second);
      break;
    case FaultKind::bad_network:
      degrade_links(world_.network.quality, 600 * millisecond, random);
      break;
    case FaultKind::clock: host.tick_period = (50 + random.below(150)) * millisecond; break;
    case FaultKind::add_member:
    case FaultKind::remove_member: change_members(fault.kind, random); break;
    case FaultKind::transfer:
      if (Host* const leader = cluster_.leader())
        leader->transfer_leader(cluster_.id_at(random.below(cluster_.size())));
      break;
    case FaultKind::disconnect:
      for (const NodeId other : cluster_.running())
        if (random.chance(60)) cluster_.host(other).on_disconnected(id);
      break;
    case FaultKind::lose_tail:
      if (!allows(may_lose_tail(id))) break;
      tail_loser_ = id;
      host.lose_tail_entries = 1 + random.below(5);
      crash(id, fault.duration);
      break;
    case FaultKind::wipe:
      if (!allows(may_wipe(id))) break;
      crash(id, fault.duration);
      host.wipe(has_other_founder_with_data(id));
      break;
  }
}

void FaultInjector::end(std::size_t number) {
  if (over_) return;
  const Fault& fault = plan_[number];
  world_.trace.record(world_.now, TraceKind::fault_ended, {}, number);
  base::Random random(fault.salt);
  switch (fault.kind) {
    case FaultKind::isolate:
    case FaultKind::split:
    case FaultKind::one_way:
    case FaultKind::bridge:
    case FaultKind::leader_spoke: world_.network.heal(); break;
    case FaultKind::slow_disk:
      for (std::size_t i = 0; i < cluster_.size(); ++i)
        cluster_.host(cluster_.id_at(i)).write_delay_max = 5 * millisecond;
      break;
    case FaultKind::bad_network: world_.network.quality = usual_quality_; break;
    default: break;
  }
}

Time FaultInjector::end_all() {
  Time well_from = world_.now;
  over_ = true;
  world_.network.heal();
  world_.network.quality = {.keeps_order = true};
  for (std::size_t i = 0; i < cluster_.size(); ++i) {
    Host& host = cluster_.host(cluster_.id_at(i));
    // What a paused node missed waits for the end of its pause, its ticks too.
    well_from = std::max(well_from, host.paused_until);
    host.write_delay_max = 5 * millisecond;
    host.tick_period = 100 * millisecond;
    if (!host.running() && !host.was_removed()) host.start();
  }
  return well_from;
}

}  // namespace simulation
