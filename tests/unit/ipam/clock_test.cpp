#include <doctest/doctest.h>

#include "ipam/state_machine.hpp"
#include "tests/unit/stored_outcomes.hpp"

namespace {

using namespace ipam;

constexpr TimeMs began = 1'700'000'000'000;
constexpr TimeMs hour_ms = 3'600'000;

struct TimedPlan {
  unit::MachineWithOutcomes machine;
  std::uint64_t revision = 0;
  std::optional<BootGuard> guard;

  Applied apply(TimeMs now, CommandBody body, std::string key = "") {
    Command command{.body = std::move(body)};
    command.boot_guard = guard;
    if (!key.empty()) command.idempotency = {std::move(key), 1, 60};
    return machine.apply(Revision(++revision), now, command);
  }
  Applied allocate(TimeMs now, std::uint64_t ttl_seconds, std::string key = "") {
    Allocate allocate;
    allocate.network = NetworkId(1);
    allocate.ttl_seconds = ttl_seconds;
    return apply(now, allocate, std::move(key));
  }
};

}  // namespace

TEST_CASE("when the time is moved on, what runs goes on for as long as it would have") {
  TimedPlan plan;
  CreateNetwork network{*parse_prefix("10.0.0.0/29"), "", {}};
  network.quarantine_seconds = 30;
  plan.apply(began, network);
  plan.allocate(began, 60);  // 10.0.0.1
  plan.allocate(began, 5);   // 10.0.0.2
  plan.apply(began, Release{AllocationId(2), {}});
  const Applied first = plan.allocate(began, 60, "key");  // 10.0.0.3

  const Applied advanced = plan.apply(began + 10'000, AdvanceClock{began + 2 * hour_ms});
  CHECK(std::holds_alternative<std::monostate>(advanced.outcome));
  const TimeMs by = 2 * hour_ms - 10'000;
  CHECK(plan.machine.counters().now == began + 2 * hour_ms);
  CHECK(plan.machine.allocation(AllocationId(1))->expires_at == began + 60'000 + by);
  CHECK(plan.machine.quarantine_of(*parse_address("10.0.0.2"))->ends_at == began + 30'000 + by);
  const auto& entry = std::get<AuditAppended>(advanced.changes[3]).entry;
  CHECK(entry.action == "clock_advanced");
  CHECK(entry.timestamp == began + 2 * hour_ms);
  CHECK(entry.details ==
        "Moved the time on by 7190.000 s, as the clocks say, and the ends of 2 leases with it");
  // The idempotency key is also still valid.
  const Applied again = plan.allocate(began + 2 * hour_ms, 60, "key");
  CHECK(again.replayed);
  CHECK(again.outcome == first.outcome);

  plan.apply(began + by + 29'999, ExpireLeases{});
  CHECK(plan.machine.quarantine_of(*parse_address("10.0.0.2")) != nullptr);
  plan.apply(began + by + 59'999, ExpireLeases{});
  CHECK(plan.machine.quarantine_of(*parse_address("10.0.0.2")) == nullptr);
  CHECK(plan.machine.allocation(AllocationId(1)));
  plan.apply(began + by + 60'000, ExpireLeases{});
  CHECK_FALSE(plan.machine.allocation(AllocationId(1)));
}

TEST_CASE("the time is not moved back, nor twice to the same moment") {
  TimedPlan plan;
  plan.apply(began, CreateNetwork{*parse_prefix("10.0.0.0/29"), "", {}});
  plan.allocate(began, 60);
  for (const TimeMs to : {TimeMs{0}, began - hour_ms, began + 400}) {
    CAPTURE(to);
    CHECK(plan.apply(began, AdvanceClock{to}).changes.empty());
    CHECK(plan.machine.counters().now == began);
  }
}

TEST_CASE("a time beyond the years of RFC 3339 counts as their end") {
  TimedPlan plan;
  plan.apply(began, CreateNetwork{*parse_prefix("10.0.0.0/29"), "", {}});
  plan.allocate(began, 60);
  plan.apply(began, AdvanceClock{time_ms_max + hour_ms});
  CHECK(plan.machine.counters().now == time_ms_max);
  CHECK(plan.machine.allocation(AllocationId(1))->expires_at == time_ms_max);
}

namespace {

// An address plan with two sets of a lease, a quarantine and a token, each valid for one hour. One
// set was created before a reboot and the other set after it. The first command after the reboot
// has the timestamp `boot_at`, and the machine's uptime is one minute.
struct BootedPlan : TimedPlan {
  explicit BootedPlan(TimeMs boot_at) {
    CreateNetwork network{*parse_prefix("10.0.0.0/28"), "", {}};
    network.quarantine_seconds = 3600;
    apply(began, network);
    add_deadlines(began, "old");  // alloc-1, the quarantine of 10.0.0.2, token-1
    // If the wall clock is behind after the reboot, step the cluster's clock back. This first guard
    // treats every quarantine as one from before the reboot.
    guard = BootGuard{Revision(revision), began, AllocationId(3), -time_ms_max};
    if (boot_at < began) apply(began, StepClock{boot_at - began});
    guard->uptime_ms = 60'000;
    add_deadlines(boot_at, "new");  // alloc-3, the quarantine of 10.0.0.4, token-2
  }

  void add_deadlines(TimeMs now, const std::string& name) {
    allocate(now, 3600, name);
    const auto released = std::get<Allocation>(allocate(now, 3600).outcome);
    apply(now, Release{released.id, {}});
    CreateToken token;
    token.name = name;
    token.hash[0] = static_cast<std::uint8_t>(name[0]);
    token.ttl_seconds = 3600;
    apply(now, token);
  }
  // Returns the expiry times of the lease, the quarantine and the token of the new or the old set.
  std::vector<TimeMs> ends(bool are_new) const {
    return {*machine.allocation(AllocationId(are_new ? 3 : 1))->expires_at,
            machine.quarantine_of(*parse_address(are_new ? "10.0.0.4" : "10.0.0.2"))->ends_at,
            *machine.token(TokenId(are_new ? 2 : 1))->expires_at};
  }
};

}  // namespace

TEST_CASE("a correction of a clock that was wrong at boot keeps every real remaining time") {
  for (const TimeMs wrong_by : {2 * hour_ms, -2 * hour_ms, 1000 - began}) {
    CAPTURE(wrong_by);
    const TimeMs truth = began + 10'000;
    BootedPlan plan(truth + wrong_by);
    CHECK_FALSE(plan.machine.is_anything_due({truth + wrong_by, plan.guard}));
    CHECK(plan.apply(truth + wrong_by, ExpireLeases{}).changes.empty());
    const ExpiryClock wrong_clock(truth + wrong_by, plan.guard);
    CHECK_FALSE(wrong_clock.has_expired(*plan.machine.token(TokenId(1))));
    CHECK(plan.allocate(truth + wrong_by, 3600, "old").replayed);

    plan.apply(truth + wrong_by, StepClock{-wrong_by});
    CHECK(plan.machine.counters().now == truth);
    CHECK(plan.ends(false) == std::vector<TimeMs>(3, began + hour_ms));
    CHECK(plan.ends(true) == std::vector<TimeMs>(3, truth + hour_ms));
    plan.guard.reset();
    CHECK(plan.allocate(began + 59'999, 3600, "old").replayed);
    CHECK_FALSE(plan.allocate(began + 60'000, 3600, "old").replayed);
    CHECK(plan.allocate(truth + 59'999, 3600, "new").replayed);
    CHECK_FALSE(plan.allocate(truth + 60'000, 3600, "new").replayed);
  }
}

TEST_CASE("a lease from after the boot expires while the older ones are guarded") {
  BootedPlan plan(began + 2 * hour_ms);
  const auto lease = std::get<Allocation>(plan.allocate(began + 2 * hour_ms, 5).outcome);
  plan.apply(began + 2 * hour_ms + 5000, ExpireLeases{});
  CHECK_FALSE(plan.machine.allocation(lease.id));
  CHECK(plan.machine.allocation(AllocationId(1)));
  plan.guard.reset();
  plan.apply(began + 2 * hour_ms + 5000, ExpireLeases{});
  CHECK_FALSE(plan.machine.allocation(AllocationId(1)));
  CHECK(plan.machine.quarantine_of(*parse_address("10.0.0.2")) == nullptr);
}

TEST_CASE("without a guard, a correction moves every deadline, and tokens move with a cluster") {
  BootedPlan plan(began);
  plan.guard.reset();
  plan.apply(began, StepClock{-hour_ms});
  for (const bool are_new : {false, true})
    CHECK(plan.ends(are_new) == std::vector<TimeMs>(3, began));
  plan.apply(began - hour_ms, AdvanceClock{began + hour_ms});
  for (const bool are_new : {false, true})
    CHECK(plan.ends(are_new) == std::vector<TimeMs>(3, began + 2 * hour_ms));
}

TEST_CASE("a boot guard and a clock step survive encoding") {
  Command command{.body = ExpireLeases{}};
  command.boot_guard = BootGuard{Revision(7), began, AllocationId(9), 1234};
  CHECK(decode_command(*encode(command, command_version_latest))->command == command);
  CHECK(decode_command(*encode({.body = StepClock{-5}}, command_version_latest))->command.body ==
        CommandBody(StepClock{-5}));
}
