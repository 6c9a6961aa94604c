#include <doctest/doctest.h>

#include "ipam/state_machine.hpp"

namespace {

using namespace ipam;

constexpr TimeMs began = 1'700'000'000'000;
constexpr TimeMs hour_ms = 3'600'000;

struct TimedPlan {
  StateMachine machine;
  std::uint64_t revision = 0;

  Applied apply(TimeMs now, CommandBody body, std::string key = "") {
    Command command{.body = std::move(body)};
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
  CHECK(base::holds<std::monostate>(advanced.outcome));
  const TimeMs by = 2 * hour_ms - 10'000;
  CHECK(plan.machine.counters().now == began + 2 * hour_ms);
  CHECK(plan.machine.allocation(AllocationId(1))->expires_at == began + 60'000 + by);
  CHECK(plan.machine.quarantine_of(*parse_address("10.0.0.2"))->ends_at == began + 30'000 + by);
  const auto& entry = base::as<AuditAppended>(advanced.changes[3]).entry;
  CHECK(entry.action == "clock_advanced");
  CHECK(entry.timestamp == began + 2 * hour_ms);
  CHECK(entry.details ==
        "Moved the time on by 7190.000 s, as the clocks say, and the ends of 2 leases with it");
  // An idempotency key, too.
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
