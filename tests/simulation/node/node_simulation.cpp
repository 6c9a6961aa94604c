#include "node_simulation.hpp"

#include <fmt/format.h>
#include <sqlite3.h>

#include <algorithm>

#include "run.hpp"
#include "state/checks/schema.hpp"
#include "violation.hpp"

namespace simulation {

using raft::NodeId;

namespace {

bool draw_is_standalone(std::uint64_t seed) {
  return base::Random(seed ^ 0x616c6f6e65).chance(8);
}

std::size_t draw_size(std::uint64_t seed) {
  if (draw_is_standalone(seed)) return 1;
  constexpr std::size_t sizes[] = {1, 2, 3, 3, 3, 3, 3, 4, 5, 5};
  return sizes[base::Random(seed ^ 0x73697a65).below(std::size(sizes))];
}

// Limits are drawn too: small ones make rare paths common.
NodeSettings draw_settings(std::uint64_t seed) {
  base::Random random(seed ^ 0x73657474696e6773);
  NodeSettings settings = production_settings();
  raft::DriverOptions& driver = settings.driver;
  driver.core.cold_term_step_max = term_step_of_seed(seed);
  driver.proposal_timeout_ticks = 20 + random.below(80);
  driver.read_timeout_ticks = 20 + random.below(80);
  driver.read_retry_ticks = 10;
  driver.snapshot_resend_ticks = 5 + random.below(40);
  driver.snapshot_give_up_ticks = 60 + random.below(random.chance(70) ? 100 : 440);
  // As long as in production: whoever waits for that is too late at the end of a run.
  if (random.chance(50)) driver.snapshot_give_up_ticks = 1200;
  driver.snapshot_chunk_bytes = 1000 + random.below(random.chance(50) ? 20'000 : 200'000);
  driver.log_entries_kept = 20 + random.below(80);
  if (random.chance(50)) driver.log_bytes_max = 5000 + random.below(50'000);
  driver.digest_interval_entries = 1 + random.below(20);
  if (random.chance(30)) driver.proposals_queue_max = 1 + random.below(4);
  if (random.chance(30)) driver.proposals_per_message_max = 1 + random.below(3);
  if (random.chance(30)) driver.proposal_bytes_per_message_max = 1 + random.below(2000);
  if (random.chance(50)) driver.core.message_bytes_max = 1 + random.below(4000);
  if (random.chance(30)) driver.core.uncommitted_bytes_max = 500 + random.below(5000);
  if (random.chance(30)) driver.core.committed_per_ready_max = 1 + random.below(10);
  if (random.chance(50)) driver.core.promotion_lag_max = random.below(10);
  if (random.chance(50)) driver.core.progress.inflight_messages_max = 1 + random.below(8);
  if (random.chance(30)) driver.core.progress.inflight_bytes_max = 1 + random.below(5000);
  if (random.chance(50)) {
    driver.core.catch_up_lag = random.below(20);
    driver.core.catch_up_bytes_per_tick = random.below(2000);
  }
  settings.tuning.wal_pages_max = static_cast<int>(2 + random.below(100));
  settings.tuning.raft_wal_pages_max = settings.tuning.wal_pages_max;
  settings.tuning.backup_pages_per_step = static_cast<int>(1 + random.below(20));
  settings.lazy_turns = random.chance(50);
  if (random.chance(50)) settings.up_ms = 3'600'000;
  settings.update_begins = random.below(50) * second;
  settings.update_gap = random.below(5) * second;
  settings.is_standalone = draw_is_standalone(seed);
  settings.has_opening_drill =
      !random.chance(25) &&
      (settings.is_standalone ? random.chance(70) : draw_size(seed) >= 3 && random.chance(30));
  if (settings.has_opening_drill) settings.update_begins += opening_drill_time_max;
  if (random.chance(35)) {  // The transactions of state.db stay open, and outgrow their cache.
    settings.tuning.busy_changes_min = 1 + random.below(5);
    settings.tuning.busy_cache_pages = static_cast<int>(10 + random.below(40));
    settings.tuning.repeatable_changes_max = random.below(2000);
  }
  if (random.chance(25)) driver.log_bytes_kept = 1000 + random.below(20'000);
  if (random.chance(50)) driver.log_bytes_age_ticks = 1 + random.below(100);
  return settings;
}

}  // namespace

NodeSettings production_settings() {
  NodeSettings settings;
  raft::DriverOptions& driver = settings.driver;
  driver.core.election_timeout_ticks = 20;
  driver.core.heartbeat_ticks = 2;
  driver.core.founders_all_vote = true;
  driver.core.cold_term_step_max = raft::server_term_step_max;
  driver.core.command_version_floor = ipam::command_version_floor;
  driver.disk_stall_ticks = 20;
  driver.state_stall_ticks = 100;
  return settings;
}

NodeSimulation::NodeSimulation(const SimulationOptions& options)
    : NodeSimulation(options, draw_settings(options.seed), draw_size(options.seed)) {
  world_.network.quality = draw_quality(options.seed, 40 * millisecond);
}

NodeSimulation::NodeSimulation(const SimulationOptions& options, const NodeSettings& settings,
                               std::size_t size)
    : options_(options),
      world_(options.seed, founding_configuration(size)),
      cluster_(world_, settings, size),
      workload_(world_, cluster_, options.seed, options.has_node_mutant),
      faults_(world_, cluster_, plan_node_faults(options.seed, faults_until(options.duration))),
      set_back_(world_, cluster_, workload_, options.seed),
      wrong_boot_(world_, cluster_, workload_, options.seed) {
  world_.trace.echo_to(options.trace_out);
  // The salts of write-ahead logs are SQLite's own random numbers. Only the first run of a process
  // computes the schemas, so that must not draw from the seeded sequence.
  const state::Migrations migrations = state::known_migrations();
  for (std::size_t count = 0; count <= migrations.size(); ++count)
    state::expected_schema(migrations.first(count));
  sqlite3_test_control(SQLITE_TESTCTRL_PRNG_SEED, static_cast<int>(options.seed | 1), nullptr);
}

Outcome NodeSimulation::run() {
  const auto begin = [this] {
    faults_.set_clocks();
    for (std::size_t i = 0; i < cluster_.size(); ++i) cluster_.node(cluster_.id_at(i)).start();
    workload_.start();
    const auto start_faults = [this] { faults_.start(options_.skipped_faults); };
    if (cluster_.settings().has_opening_drill)
      drills_.begin_opening(start_faults);
    else
      start_faults();
    world_.events.push(faults_until(options_.duration), EventKind::quiet);
    world_.events.push(second, EventKind::operate);
  };
  const auto machine_of = [this](NodeId id) { return &cluster_.node(id); };
  const auto step = [this](const Event& event) {
    dispatch(event);
    return stage_ != Stage::done;
  };
  Outcome outcome = run_events(world_, begin, machine_of, step);
  outcome.statistics.updated = world_.oracle.version_in_force() == ipam::command_version_latest;
  return outcome;
}

void NodeSimulation::dispatch(const Event& event) {
  switch (event.kind) {
    case EventKind::deliver: return deliver(event);
    case EventKind::bytes_arrive: return deliver_bytes(event);
    case EventKind::fault: return faults_.begin(event.a);
    case EventKind::fault_ended: return faults_.end(event.a);
    case EventKind::client: return workload_.step(event.a);
    case EventKind::snapshot_script: return faults_.snapshot_faults().advance();
    case EventKind::drill: return drills_.advance();
    case EventKind::quiet: return begin_quiet();
    case EventKind::check_liveness: return check_liveness();
    case EventKind::operate:
      cluster_.operate();
      if (stage_ == Stage::faults) set_back_.operate();
      world_.events.push(world_.now + second, EventKind::operate);
      return;
    default: break;
  }
  SimulatedNode& node = cluster_.node(event.node);
  if (event.kind == EventKind::restart) {
    if (!node.running() && !node.was_removed() && !node.damaged()) node.start();
  } else if (node.running() && event.a == node.generation()) {  // not of the process before
    dispatch(node, event);
  }
  node.after_event();
}

void NodeSimulation::dispatch(SimulatedNode& node, const Event& event) {
  switch (event.kind) {
    case EventKind::tick: node.tick(); return cluster_.check_removal(node);
    case EventKind::turn: return node.on_turn();
    case EventKind::persisted: return node.on_write_done();
    case EventKind::posted: return node.on_posted();
    case EventKind::state_work: return node.on_state_work();
    case EventKind::leases: return node.on_leases();
    default: UNREACHABLE();
  }
}

void NodeSimulation::deliver(const Event& event) {
  const InFlight in_flight = world_.network.take(event.a);
  SimulatedNode& node = cluster_.node(event.node);
  const bool waited_elsewhere = event.b != 0 && event.b != node.generation();
  if (!node.running() || waited_elsewhere || in_flight.is_lost ||
      !world_.network.connected(in_flight.message.from, event.node) ||
      faults_.snapshot_faults().drops(in_flight) || (drops_ && drops_(in_flight.message))) {
    world_.trace.message(world_.now, TraceKind::lost, in_flight.message);
    return;
  }
  const SimulatedNode& sender = cluster_.sender_of(in_flight.message);
  if (!raft::check_again(node.handshake(), sender.handshake()) ||
      !cluster_.is_let_in(node, in_flight.message)) {
    ++world_.statistics.refused;
    return;
  }
  drills_.observe(in_flight);
  node.receive(in_flight);
  node.after_event();
}

void NodeSimulation::deliver_bytes(const Event& event) {
  SimulatedNode& node = cluster_.node(event.node);
  const SimulatedNode& sender = cluster_.node(NodeId(event.a));
  if (!node.running() || !sender.running() || !world_.network.connected(sender.id(), node.id()) ||
      !raft::check_again(node.handshake(), sender.handshake()))
    return;
  node.receive_bytes(sender);
  node.after_event();
}

// ---- liveness ----

void NodeSimulation::begin_quiet() {
  world_.trace.record(world_.now, TraceKind::quiet, {});
  faults_.end_all();
  workload_.stop();
  const unsigned ticks = 10 * cluster_.settings().driver.core.election_timeout_ticks;
  enter(Stage::electing, ticks * cluster_.settings().tick);
  world_.events.push(world_.now, EventKind::check_liveness);
}

// The drills have their own time limits.
void NodeSimulation::begin_closing_drills() {
  stage_ = Stage::drills;
  drills_.begin_closing([this] { stage_ = Stage::done; });
}

void NodeSimulation::enter(Stage stage, Time allowed) {
  stage_ = stage;
  stage_deadline_ = world_.now + allowed;
}

// The leader sends one snapshot at a time, and 2.6 MB take 27 s in chunks of 1,100 bytes. A member
// can also join during this stage. Each counts only once, so a transfer that never ends is found.
void NodeSimulation::allow_time_for_snapshots() {
  const raft::RaftCore& leader = cluster_.leader()->core();
  for (const auto& [id, member] : leader.configuration().members)
    if (cluster_.node(id).model().last_index() < leader.log().compacted().index)
      snapshot_receivers_.insert(id);
  const Time snapshots_take = static_cast<Time>(snapshot_receivers_.size()) * 30 * second;
  stage_deadline_ = std::max(stage_deadline_, converging_since_ + snapshots_take + 10 * second);
}

void NodeSimulation::check_liveness() {
  constexpr const char* wanted[] = {"", "a leader", "that all nodes converge",
                                    "the end of the snapshot scripts",
                                    "the leader to know that all nodes have its log",
                                    "ten writes and ten reads", "that all nodes converge again",
                                    "nodes that were set back", "that those come back",
                                    "the end of a boot with a wrong clock"};
  if (stage_ == Stage::electing && cluster_.leader() != nullptr) {
    if (world_.random.chance(50)) faults_.end_amid_snapshot();
    converging_since_ = world_.now;
    enter(Stage::converging, 60 * second);
  }
  if (stage_ == Stage::converging && cluster_.leader() != nullptr) allow_time_for_snapshots();
  if (stage_ == Stage::converging && cluster_.converged()) {
    faults_.snapshot_faults().begin_series();
    enter(Stage::snapshot_scripts, 180 * second);
  }
  if (stage_ == Stage::snapshot_scripts && !faults_.snapshot_faults().active())
    enter(Stage::catching_up, 60 * second);
  if (stage_ == Stage::catching_up && cluster_.converged() && cluster_.leader_knows_all_logs()) {
    workload_.begin_final();
    enter(Stage::serving, 40 * second);
  }
  if (stage_ == Stage::serving && workload_.final_writes() >= 10 && workload_.final_reads() >= 10) {
    workload_.end_final();
    enter(Stage::settling, 30 * second);
  }
  if (stage_ == Stage::wrong_boot && wrong_boot_.advance()) return begin_closing_drills();
  if (stage_ == Stage::set_back) {
    const SetBack::Outcome outcome = set_back_.advance();
    if (outcome == SetBack::Outcome::nobody_answers) {
      stage_ = Stage::done;
      return;
    }
    if (outcome == SetBack::Outcome::all_come_back) enter(Stage::coming_back, 60 * second);
  }
  const bool is_well = stage_ == Stage::serving || stage_ == Stage::settling;
  if (is_well && cluster_.leader() != nullptr)
    // Nobody could end one while there was no quorum.
    world_.oracle.check_no_lease_is_late(
        world_.now, std::max(cluster_.leader()->resumes_at, faults_until(options_.duration)));
  if ((stage_ == Stage::settling || stage_ == Stage::coming_back) && cluster_.converged() &&
      cluster_.removed_have_stopped()) {
    if (cluster_.settings().is_standalone) {
      wrong_boot_.begin();
      enter(Stage::wrong_boot, 120 * second);
    } else if (stage_ == Stage::settling && set_back_.begin()) {
      enter(Stage::set_back, 60 * second);
    } else {
      return begin_closing_drills();
    }
  }
  // A voter that lost entries may be what the election waits for: that takes an operator.
  if (world_.now > stage_deadline_ && stage_ == Stage::electing && cluster_.recovering()) {
    stage_ = Stage::done;
  } else if (world_.now > stage_deadline_ && stage_ == Stage::settling && cluster_.converged()) {
    throw Violation("removed_nodes_stop",
                    fmt::format("a node that was removed goes on{}", cluster_.describe()));
  } else if (world_.now > stage_deadline_) {
    throw Violation("liveness", fmt::format("waited in vain for {}{}",
                                            wanted[static_cast<std::size_t>(stage_)],
                                            cluster_.describe()));
  }
  world_.events.push(world_.now + 50 * millisecond, EventKind::check_liveness);
}

// ---- entry points ----

Outcome simulate_nodes(const SimulationOptions& options) { return NodeSimulation(options).run(); }

std::vector<std::size_t> minimise_node_faults(const SimulationOptions& options,
                                              const std::string& invariant,
                                              std::size_t runs_max) {
  const std::size_t count = plan_node_faults(options.seed, faults_until(options.duration)).size();
  return faults_needed(simulate_nodes, options, count, invariant, runs_max);
}

std::string describe_node_faults(std::uint64_t seed, Time duration,
                                 const std::vector<std::size_t>& numbers) {
  return describe_plan(plan_node_faults(seed, faults_until(duration)), numbers);
}

}  // namespace simulation
