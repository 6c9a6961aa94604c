// Scripts in which nodes start with wrong clocks. The oracle checks the dates and the leases.
#include "scripted_run.hpp"

namespace simulation {
namespace {

void bootstrap_with_lease(ScriptedRun& run) {
  run.bootstrap();
  const ipam::Prefix prefix = *ipam::parse_prefix("192.0.2.0/24");
  run.commit({"client", ipam::CreateNetwork{prefix, "", {}}});
  ipam::Allocate lease;
  lease.network = prefix;
  lease.ttl_seconds = 600;
  run.commit({"client", std::move(lease)});
  run.wait(2 * second);
}

// All nodes restart, and the one whose clock was set ahead in the meantime wins the election.
void first_leader_is_ahead(ScriptedRun& run) {
  bootstrap_with_lease(run);
  for (const std::uint64_t number : {1, 2, 3}) run.stop(number, Stop::gracefully);
  run.node(1).set_wall_clock(2 * hour_ms, /*is_promised=*/true);
  for (const std::uint64_t number : {1, 2, 3}) run.node(number).start();
  run.elect(1);
  run.recover();
  run.wait(5 * second);
}

// A standalone server boots with a clock that is ahead or behind. The clock is corrected shortly
// before the boot guard ends.
void boot_with_wrong_clock(ScriptedRun& run) {
  bootstrap_with_lease(run);
  SimulatedNode& node = run.node(1);
  run.stop(1, Stop::power_cut);
  node.set_wall_clock(run.variant() == 0 ? 2 * hour_ms : -2 * hour_ms, /*is_promised=*/true);
  node.set_uptime(raft::ReplicatedClock::clock_is_set_after_ms - 8000);
  run.recover();
  run.wait(5 * second);
  node.set_wall_clock(0, /*is_promised=*/true);
  run.wait(20 * second);
}

void standalone_upgrade(ScriptedRun& run) { run.run_opening_drill(); }

void standalone_drills(ScriptedRun& run) {
  run.bootstrap();
  run.run_closing_drills();
}

void stand_alone(NodeSettings& settings) { settings.is_standalone = true; }

void stand_alone_before_upgrade(NodeSettings& settings) {
  settings.is_standalone = true;
  settings.first_version = ipam::command_version_floor;
}

}  // namespace

std::vector<NodeScript> clock_scripts() {
  return {{"first_leader_is_ahead", first_leader_is_ahead},
          {"boot_with_wrong_clock", boot_with_wrong_clock, 2, 1, stand_alone},
          {"standalone_upgrade", standalone_upgrade, 8, 1, stand_alone_before_upgrade},
          {"standalone_drills", standalone_drills, 3, 1, stand_alone}};
}

}  // namespace simulation
