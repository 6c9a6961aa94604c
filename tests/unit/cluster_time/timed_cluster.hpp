// A cluster in virtual time with the real HostLoop, state machine and LeaseExpiry. It has no SQLite
// and few ticks, so a run is cheap enough to enumerate thousands. A restart replays the whole log.
#pragma once

#include <algorithm>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include "base/assert.hpp"
#include "ipam/state_machine.hpp"
#include "raft/node/host_loop.hpp"
#include "server/replica/lease_expiry.hpp"

namespace timed {

using ipam::TimeMs;

inline constexpr TimeMs tick_ms = 250;
inline constexpr TimeMs day_ms = 86'400'000;
inline constexpr TimeMs start_ms = 1'700'000'000'000;

struct World {
  base::Logger logger{base::LogLevel::off, base::LogFormat::text};
  TimeMs now = start_ms;  // the true time
  std::vector<raft::Message> network;
  std::uint64_t processes = 0;
  bool sets_time_back = true;
  bool has_entropy = false;
  bool has_proposed_correction = false;
};

class Process final : private raft::Host, private raft::HostLoop::Shell {
 public:
  Process(World& world, raft::NodeId id, raft::DurableState& disk, const TimeMs& clock_error_ms)
      : loop(world.logger, options(id, ++world.processes), disk, *this, *this),
        world_(world),
        disk_(disk),
        clock_error_ms_(clock_error_ms) {}

  void write(ipam::CommandBody body) { loop.propose(encoded(std::move(body))); }

  void tick() {
    loop.tick();
    if (!loop.core().is_leader() || loop.pending_proposals() > 0) return;
    if (const auto late = loop.time_to_advance_to()) {
      world_.has_proposed_correction = true;
      write(ipam::AdvanceClock{*late});
    } else if (const auto expiry = expiry_.next(plan, loop.time_ms())) {
      write(*expiry);
    }
  }

  // Returns false if there was nothing to do.
  bool work() {
    if (written_ && !is_disk_hung) std::exchange(written_, nullptr)();
    if (!std::exchange(wants_turn_, false)) return false;
    loop.turn();
    return true;
  }

  raft::HostLoop loop;
  ipam::StateMachine plan;
  std::vector<ipam::AuditEntry> audit;
  bool is_disk_hung = false;

 private:
  static raft::DriverOptions options(raft::NodeId id, std::uint64_t number) {
    raft::DriverOptions out;
    out.core.id = id;
    out.core.seed = out.origin = number;
    out.core.election_timeout_ticks = 4;
    out.clock_interval_ticks = 2;
    out.tick_ms = tick_ms;
    return out;
  }
  static base::SharedBytes encoded(ipam::CommandBody body) {
    return base::share(
        ipam::encode({"system", std::move(body)}, ipam::command_version_latest).value());
  }

  void apply(const raft::AppliedEntry& entry) override {
    if (entry.kind != raft::EntryKind::command) return;
    const ipam::Revision revision(entry.position.index.value());
    const auto logged = ipam::decode_command(entry.content).value();
    expiry_.before_apply(plan, entry.timestamp_ms, logged);
    const ipam::Applied applied = plan.apply(revision, entry.timestamp_ms, logged.command);
    for (const ipam::Change& change : applied.changes)
      if (const auto* const added = std::get_if<ipam::AuditAppended>(&change))
        audit.push_back(added->entry);
  }
  TimeMs time_ms() const override { return plan.counters().now + plan.counters().set_back; }
  std::optional<TimeMs> time_set_back_ms() const override { return plan.counters().set_back; }
  base::SharedBytes time_step_command(const raft::TimeStep& step) override {
    if (!world_.sets_time_back) return nullptr;
    world_.has_proposed_correction = true;
    return encoded(ipam::StepClock{step.by_ms, step.keeps_stamps});
  }
  void on_became_leader(raft::Term, const std::string& why) override {
    write(ipam::RecordEvent{"leader_elected", "node", why});
  }
  void on_proposal_failed(const raft::FailedProposal&) override {}
  void on_removed() override { ASSERT(false); }
  void on_failure(const std::string&) override { ASSERT(false); }
  // The log is never compacted, so there are no snapshots.
  void make_snapshot(Made) override { ASSERT(false); }
  void read_snapshot(std::uint64_t, std::size_t, Bytes) override {}
  void drop_snapshot() override {}
  void begin_receive(std::uint64_t, Done) override {}
  void write_chunk(std::uint64_t, base::SharedBytes, Done) override {}
  void drop_received() override {}
  void install_snapshot(const raft::SnapshotMeta&, Done) override {}

  bool send(const raft::Message& message) override {
    world_.network.push_back(message);
    return true;
  }
  void flush_messages() override {}
  void persist(raft::PersistBatch batch, std::function<void()> done) override {
    if (batch.hard_state) disk_.hard_state = *batch.hard_state;
    if (batch.clock_offset_ms) disk_.clock_offset_ms = batch.clock_offset_ms;
    for (raft::Entry& entry : batch.entries) {
      disk_.entries.resize(entry.index.value() - 1);
      disk_.entries.push_back(std::move(entry));
    }
    written_ = std::move(done);
  }
  void schedule_turn() override { wants_turn_ = true; }
  raft::ClockReading clocks() override { return {world_.now + clock_error_ms_, world_.now}; }
  std::uint64_t entropy() override { return world_.has_entropy ? Shell::entropy() : 0; }

  World& world_;
  raft::DurableState& disk_;
  const TimeMs& clock_error_ms_;
  server::LeaseExpiry expiry_;
  std::function<void()> written_;
  bool wants_turn_ = true;
};

class Cluster : public World {
 public:
  struct Machine {
    raft::DurableState disk;
    TimeMs clock_error_ms = 0;
    std::optional<Process> process;
  };

  // Elects a leader and creates a network.
  explicit Cluster(std::size_t size) : machines(size) {
    for (std::size_t i = 0; i < size; ++i) {
      for (std::size_t id = 1; id <= size; ++id)
        machines[i].disk.applied.configuration.members[raft::NodeId(id)].voter = true;
      restart(i);
    }
    write(ipam::CreateNetwork{*ipam::parse_prefix("10.0.0.0/24"), "", {}});
  }

  void restart(std::size_t i) {
    Machine& machine = machines.at(i);
    machine.process.emplace(*this, raft::NodeId(i + 1), machine.disk, machine.clock_error_ms);
  }
  void restart_all() {
    network.clear();
    for (std::size_t i = 0; i < machines.size(); ++i) restart(i);
  }

  // Lets time pass until there is a leader, and returns its place in `machines`.
  std::size_t await_leader() {
    for (const TimeMs deadline = now + 30'000;; pass(tick_ms)) {
      ASSERT(now < deadline);
      for (std::size_t i = 0; i < machines.size(); ++i) {
        const auto& process = machines[i].process;
        if (process && process->loop.core().is_leader() && process->loop.knows_time()) return i;
      }
    }
  }
  Process& leader() { return machines[await_leader()].process.value(); }

  void write(ipam::CommandBody body) {
    leader().write(std::move(body));
    settle();
  }
  ipam::AllocationId lease(std::uint64_t ttl_seconds) {
    ipam::Allocate allocate;
    allocate.network = ipam::NetworkId(1);
    allocate.ttl_seconds = ttl_seconds;
    const ipam::AllocationId id(leader().plan.counters().next_allocation);
    write(allocate);
    ASSERT(holds(id));
    return id;
  }
  bool holds(ipam::AllocationId id) { return leader().plan.allocation(id).has_value(); }

  void pass(TimeMs duration_ms) {
    for (const TimeMs end = now + duration_ms; now < end; settle()) tick();
  }
  void tick() {
    now += tick_ms;
    for (Machine& machine : machines)
      if (machine.process) machine.process->tick();
  }
  // Gives each node one turn and delivers its messages. Returns false if all were idle.
  bool step() {
    bool is_busy = false;
    for (Machine& machine : machines)
      if (machine.process && machine.process->work()) is_busy = true;
    for (raft::Message& message : network)
      if (auto& to = machines[message.to.value() - 1].process) to->loop.receive(std::move(message));
    network.clear();
    return is_busy;
  }
  void settle() {
    while (step()) {
    }
  }

  std::deque<Machine> machines;
};

}  // namespace timed
