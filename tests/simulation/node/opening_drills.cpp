// The drills that begin a run, while all nodes still have the binary of the previous release.
#include <algorithm>
#include <utility>

#include "base/coverage.hpp"
#include "drills.hpp"

namespace simulation {

using raft::NodeId;

void Drills::begin_opening(std::function<void()> done) {
  abandon_at_ = opening_drill_time_max;
  other_ = NodeId();
  done_ = [this, done = std::move(done)] {
    world_.network.heal();
    if (other_) cluster_.node(other_).start();
    done();
  };
  await_convergence();
  if (cluster_.settings().is_standalone)
    upgrade_with_clock_difference();
  else
    lose_membership_change();
  world_.events.push(world_.now, EventKind::drill);
}

// Tests that an uncommitted membership change does not activate a new command version. Only one
// learner still has the old binary, so removing it would activate the new version. The leader
// appends the removal, but that log entry is lost. The oracle checks that no command uses the new
// version.
void Drills::lose_membership_change() {
  script_.then([this] { other_ = cluster_.add_node()->id(); });
  script_.until([this] {
    if (world_.oracle.configuration().contains(other_)) return true;
    if (is_due(second)) cluster_.change_members(true, other_);
    return false;
  });
  for (const NodeId id : voters()) {
    script_.then([this, id] { cluster_.upgrade(id, ipam::command_version_latest); });
    script_.wait(300 * millisecond);
  }
  script_.until([this] {
    const SimulatedNode* const leader = cluster_.leader();
    const auto is_upgraded = [this](NodeId id) {
      return world_.oracle.configuration().members.at(id).command_version ==
             ipam::command_version_latest;
    };
    if (leader == nullptr || !std::ranges::all_of(voters(), is_upgraded)) return false;
    subject_ = leader->id();
    term_ = leader->core().term();
    return leader->core().commit() == leader->core().log().last_index();
  });
  script_.then([this] {
    for (const NodeId id : voters()) {
      world_.network.cut(id, subject_);
      world_.network.cut(subject_, id);
    }
    subject().change_members({raft::MemberAction::remove, other_, ""},
                             [](const raft::MemberChangeReply&) {});
  });
  script_.until([this] { return !subject().core().configuration().contains(other_); });
  script_.until([this] { return has_new_leader() && !subject().core().is_leader(); });
  // The old leader encodes these commands while the removal is still in its log. They then reach
  // the new leader.
  script_.then([this] { world_.network.heal(); });
  script_.until([this] {
    if (subject().core().configuration().contains(other_)) return true;
    write_nothing(subject());
    return false;
  });
  script_.then(
      [] { base::coverage::count(base::coverage::Situation::member_change_lost_in_upgrade); });
  script_.wait(500 * millisecond);
}

// Changes the wall clocks, and then upgrades the node. The old process does not correct the
// replicated time, so the new one starts with the correction pending. The oracle checks that the
// lease does not end early.
void Drills::upgrade_with_clock_difference() {
  const ipam::Prefix prefix = *ipam::parse_prefix("192.0.2.0/24");
  write_and_wait([=] { return ipam::Command{"client", ipam::CreateNetwork{prefix, "", {}}}; });
  write_and_wait([=] {
    ipam::Allocate lease;
    lease.network = prefix;
    lease.ttl_seconds = 10;
    return ipam::Command{"client", std::move(lease)};
  });
  script_.then([this] {
    subject().corrects_time = false;
    faults_.set_all_clocks(world_.random.chance(70) ? 7'200'000 : -7'200'000);
  });
  script_.wait(2 * second);
  script_.then([this] {
    cluster_.upgrade(subject_, ipam::command_version_latest);
    // Set a long uptime. Shortly after a boot, the boot guard would protect the lease anyway.
    subject().set_uptime(3'600'000);
  });
  script_.wait(2 * second);
}

}  // namespace simulation
