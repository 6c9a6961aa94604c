// Tests the grace period that leases get after an outage.
#include <doctest/doctest.h>

#include "timed_cluster.hpp"

using namespace timed;

namespace {

enum class Outage : std::uint8_t { restart, pause, lost_quorum };

// Returns when the cluster has a leader again.
void interrupt(Cluster& cluster, Outage kind, TimeMs duration_ms) {
  const std::size_t leader = cluster.await_leader();
  if (kind == Outage::lost_quorum) {
    for (const std::size_t i : {leader + 1, leader + 2}) cluster.machines[i % 3].process.reset();
    cluster.pass(duration_ms);
    for (const std::size_t i : {leader + 1, leader + 2}) cluster.restart(i % 3);
  } else {
    cluster.now += duration_ms;
    if (kind == Outage::restart) cluster.restart_all();
  }
  cluster.await_leader();
}

// Returns how long the lease lasts from now on, up to five minutes.
TimeMs time_until_end(Cluster& cluster, ipam::AllocationId lease) {
  const TimeMs began = cluster.now;
  while (cluster.holds(lease) && cluster.now < began + 300'000) cluster.pass(tick_ms);
  return cluster.now - began;
}

void check_grace(std::size_t size, Outage kind, TimeMs idle_ms, TimeMs outage_ms) {
  INFO(size, " nodes, kind ", static_cast<int>(kind), ", idle ", idle_ms, ", outage ", outage_ms);
  Cluster cluster(size);
  const ipam::AllocationId lease = cluster.lease(20);
  cluster.pass(idle_ms);
  const TimeMs began = cluster.now;
  interrupt(cluster, kind, outage_ms);
  const TimeMs lasted_ms = cluster.now - began;
  const TimeMs left_ms = time_until_end(cluster, lease);
  // A leader without a quorum appends entries until it steps down, and they may commit later.
  const TimeMs unnoticed_ms = kind == Outage::lost_quorum ? 2000 : 0;
  CHECK(left_ms >= outage_ms - unnoticed_ms - 2 * server::LeaseExpiry::delay_max_ms);
  CHECK(left_ms <= 20'000 - idle_ms + lasted_ms + 2000);
}

// Bit i of `disks` selects the node i places after the leader. A client keeps writing to the node
// that is `writer` places after it.
void hang_disks(Cluster& cluster, unsigned disks, std::size_t writer, TimeMs duration_ms) {
  const std::size_t leader = cluster.await_leader();
  const auto node = [&](std::size_t i) -> Process& {
    return cluster.machines[(leader + i) % cluster.machines.size()].process.value();
  };
  for (std::size_t i = 0; i < 3; ++i) node(i).is_disk_hung = ((disks >> i) & 1U) != 0;
  for (const TimeMs end = cluster.now + duration_ms; cluster.now < end; cluster.pass(tick_ms))
    node(writer).write(ipam::RecordEvent{"written", "client", ""});
  for (std::size_t i = 0; i < 3; ++i) node(i).is_disk_hung = false;
}

void check_grace_after_hang(std::size_t size, unsigned disks, std::size_t writer, bool restarts) {
  for (const TimeMs outage_ms : {7000, 12'000, 30'000, 70'000}) {
    INFO(size, " nodes, disks ", disks, ", writer ", writer, ", outage ", outage_ms);
    Cluster cluster(size);
    const ipam::AllocationId lease = cluster.lease(5);
    hang_disks(cluster, disks, writer, outage_ms);
    if (restarts) cluster.restart_all();
    cluster.await_leader();
    const TimeMs left_ms = time_until_end(cluster, lease);
    CHECK(left_ms >= outage_ms - 2000);
    CHECK(left_ms <= outage_ms + 5000);
  }
}

}  // namespace

TEST_CASE("hung storage is an outage even if a client keeps writing") {
  for (const bool restarts : {false, true}) {
    CAPTURE(restarts);
    check_grace_after_hang(1, 0b111U, 0, restarts);
    for (const unsigned disks : {0b011U, 0b110U, 0b111U})
      for (const std::size_t writer : {0U, 1U, 2U})
        check_grace_after_hang(3, disks, writer, restarts);
  }
}

TEST_CASE("the hung disk of one follower extends nothing") {
  Cluster cluster(3);
  const ipam::AllocationId lease = cluster.lease(20);
  hang_disks(cluster, 0b010U, 0, 15'000);
  CHECK(time_until_end(cluster, lease) <= 5000 + tick_ms);
}

TEST_CASE("each outage of a flapping quorum is followed by a grace period") {
  for (const TimeMs between_ms : {0, 500, 2000, 8000})
    for (const Outage kind : {Outage::restart, Outage::pause, Outage::lost_quorum}) {
      INFO("kind ", static_cast<int>(kind), ", between ", between_ms);
      Cluster cluster(3);
      const ipam::AllocationId lease = cluster.lease(10);
      for (const TimeMs outage_ms : {12'000, 25'000, 12'000}) {
        interrupt(cluster, kind, outage_ms);
        cluster.pass(between_ms);
      }
      interrupt(cluster, kind, 25'000);
      const TimeMs left_ms = time_until_end(cluster, lease);
      CHECK(left_ms >= 23'000);
      CHECK(left_ms <= 80'000);
    }
}

TEST_CASE("holders get time in proportion to an outage whenever it begins") {
  for (TimeMs idle_ms = 0; idle_ms < 20'000; idle_ms += 500)
    for (const TimeMs outage_ms : {7000, 12'000, 22'000, 70'000}) {
      for (const Outage kind : {Outage::restart, Outage::pause})
        for (const std::size_t size : {1U, 3U}) check_grace(size, kind, idle_ms, outage_ms);
      check_grace(3, Outage::lost_quorum, idle_ms, outage_ms);
    }
}

TEST_CASE("a grace period lasts at most a day and covers no lease from after the outage") {
  Cluster cluster(3);
  const ipam::AllocationId old = cluster.lease(20);
  interrupt(cluster, Outage::restart, 30 * day_ms);
  CHECK(time_until_end(cluster, cluster.lease(2)) <= 2000 + tick_ms);
  const TimeMs end = cluster.leader().plan.allocation(old).value().expires_at.value();
  CHECK(std::abs(end - cluster.now - day_ms) < 3000);
}

TEST_CASE("the next leader grants the grace period if the first one fails at once") {
  Cluster cluster(3);
  const ipam::AllocationId lease = cluster.lease(20);
  interrupt(cluster, Outage::restart, 100'000);
  cluster.machines[cluster.await_leader()].process.reset();
  CHECK(time_until_end(cluster, lease) >= 100'000);
}

TEST_CASE("an idle leader writes few entries and a quick restart extends nothing") {
  Cluster cluster(1);
  const ipam::AllocationId lease = cluster.lease(3600);
  cluster.pass(3'500'000);
  interrupt(cluster, Outage::restart, 2000);
  CHECK(time_until_end(cluster, lease) <= 98'000 + tick_ms);
  CHECK(cluster.leader().loop.applied() < raft::Index(24));
}

TEST_CASE("frequent elections that are no outages do not keep a lease alive") {
  for (const TimeMs delay_ms : {0, 500}) {
    CAPTURE(delay_ms);
    Cluster cluster(3);
    const ipam::AllocationId lease = cluster.lease(10);
    const TimeMs deadline = cluster.now + 15'000 + 4 * delay_ms;
    while (cluster.holds(lease) && cluster.now < deadline) {
      cluster.restart(cluster.await_leader());
      cluster.now += delay_ms;
      cluster.await_leader();
      cluster.pass(3 * tick_ms);
    }
    CHECK_FALSE(cluster.holds(lease));
  }
}

TEST_CASE("a lease that was renewed after one outage gets a grace period after the next") {
  Cluster cluster(3);
  const ipam::AllocationId lease = cluster.lease(5);
  for (int round = 0; round < 3; ++round) {
    interrupt(cluster, Outage::lost_quorum, 20'000);
    cluster.pass(3000);
    REQUIRE(cluster.holds(lease));
    ipam::RenewLease renewal;
    renewal.id = lease;
    renewal.ttl_seconds = 5;
    cluster.write(renewal);
  }
}
