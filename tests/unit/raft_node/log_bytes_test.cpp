// Tests DriverOptions::log_bytes_kept, which compacts a log of few but large entries.
#include <doctest/doctest.h>

#include "drivers.hpp"

namespace {

struct LargeEntries : raft::test::TestCluster {
  static constexpr std::uint64_t kept = 10'000;

  explicit LargeEntries(std::uint64_t bytes_kept = kept, std::uint64_t age = 0) : TestCluster{} {
    log_bytes_kept = bytes_kept;
    log_bytes_age_ticks = age;
    for (const std::uint64_t id : {1, 2, 3}) add(id, raft::test::voters({1, 2, 3}));
    elect(1);
  }

  void write_large(int count, std::size_t bytes = 1000) {
    for (int i = 0; i < count; ++i) {
      propose(1, std::string(bytes, 'x'));
      tick();
    }
  }
  const raft::Log& log_of(std::uint64_t id) { return nodes.at(id).driver->core().log(); }
};

}  // namespace

TEST_CASE("every node compacts its log to the kept bytes when it has twice as many") {
  LargeEntries cluster;
  cluster.write_large(15);
  REQUIRE(cluster.log_of(1).compacted().index == raft::Index(0));
  std::set<raft::Index> compactions;
  for (int i = 0; i < 50; ++i) {
    cluster.write_large(1);
    compactions.insert(cluster.log_of(1).compacted().index);
    for (const std::uint64_t id : {1, 2, 3}) {
      REQUIRE(cluster.log_of(id).bytes() < 2 * LargeEntries::kept);
      REQUIRE(cluster.log_of(id).bytes() > LargeEntries::kept - 1500);
    }
  }
  CHECK(compactions.size() <= 8);
}

TEST_CASE("the bytes of the log are not limited by default") {
  LargeEntries cluster(raft::DriverOptions().log_bytes_kept);
  cluster.write_large(50);
  CHECK(cluster.log_of(1).compacted().index == raft::Index(0));
  CHECK(raft::DriverOptions().log_bytes_kept == 0);
  CHECK(raft::DriverOptions().log_bytes_age_ticks == 0);
}

TEST_CASE("an entry that exceeds the kept bytes is removed once it is applied") {
  LargeEntries cluster;
  cluster.write_large(1, 3 * LargeEntries::kept);
  cluster.tick(5);
  CHECK(cluster.log_of(1).bytes() == 0);
  cluster.write_large(1);
  cluster.tick(5);
  CHECK(cluster.nodes.at(3).state.size() == 2);
  CHECK(cluster.nodes.at(3).received.empty());
}

TEST_CASE("the limit of bytes spares the entries that a slow follower needs") {
  LargeEntries cluster;
  cluster.nodes.at(3).disk_held = true;
  cluster.write_large(50);
  CHECK(cluster.log_of(1).bytes() > 50'000);
  cluster.release_disk(3);
  cluster.tick(10);
  CHECK(cluster.nodes.at(3).state.size() == 50);
  CHECK(cluster.nodes.at(3).received.empty());
  CHECK(cluster.log_of(1).bytes() < 2 * LargeEntries::kept);
}

TEST_CASE("a follower that was offline for more than the kept bytes receives a snapshot") {
  LargeEntries cluster;
  cluster.isolate(3);
  cluster.write_large(50);
  CHECK(cluster.log_of(1).bytes() < 2 * LargeEntries::kept);
  cluster.cut.clear();
  cluster.tick(100);
  CHECK(cluster.nodes.at(3).state.size() == 50);
  CHECK_FALSE(cluster.nodes.at(3).received.empty());
}

TEST_CASE("small entries are still limited by their number") {
  raft::test::TestCluster cluster{};
  cluster.log_entries_kept = 10;
  cluster.log_bytes_kept = 1 << 20;
  cluster.add(1, raft::test::voters({1}));
  cluster.elect(1);
  cluster.write(1, 100);
  CHECK(cluster.nodes.at(1).driver->core().log().compacted().index > raft::Index(80));
}

TEST_CASE("a new leader still has the young entries that a slow follower needs") {
  for (const std::uint64_t age : {0, 1000}) {
    LargeEntries cluster(LargeEntries::kept, age);
    cluster.loses = [](const raft::Message& message) {
      return message.to == raft::NodeId(3) &&
             std::holds_alternative<raft::AppendEntries>(message.body);
    };
    cluster.write_large(50);
    cluster.nodes.at(1).down = true;
    cluster.loses = nullptr;
    cluster.tick(200);
    REQUIRE(cluster.nodes.at(3).state.size() == 50);
    CHECK(cluster.nodes.at(3).received.empty() == (age != 0));
  }
}

TEST_CASE("idle nodes remove entries once they have had them for the age, and no younger ones") {
  LargeEntries cluster(LargeEntries::kept, 200);
  cluster.write_large(30);
  const raft::Index last_old = cluster.log_of(1).last_index();
  cluster.tick(100);
  cluster.write_large(30);
  cluster.tick(30);
  for (const std::uint64_t id : {1, 2, 3})
    CHECK(cluster.log_of(id).compacted().index == raft::Index(0));
  cluster.tick(100);
  for (const std::uint64_t id : {1, 2, 3}) {
    CHECK(cluster.log_of(id).compacted().index > last_old - 6);
    CHECK(cluster.log_of(id).compacted().index <= last_old);
  }
  cluster.tick(100);
  for (const std::uint64_t id : {1, 2, 3})
    CHECK(cluster.log_of(id).bytes() < 2 * LargeEntries::kept);
}

TEST_CASE("a node whose disk is low removes young entries too") {
  LargeEntries cluster(LargeEntries::kept, 1000);
  cluster.write_large(50);
  cluster.nodes.at(3).driver->on_disk_low(true);
  cluster.tick(5);
  CHECK(cluster.log_of(3).bytes() < 2 * LargeEntries::kept);
  CHECK(cluster.log_of(2).compacted().index == raft::Index(0));
}

TEST_CASE("the age of loaded entries counts from the start of the node") {
  LargeEntries cluster(LargeEntries::kept, 200);
  cluster.write_large(50);
  cluster.tick(100);
  cluster.start_from(2, cluster.copy(2));
  cluster.tick(199);
  CHECK(cluster.log_of(1).bytes() < 2 * LargeEntries::kept);
  CHECK(cluster.log_of(2).compacted().index == raft::Index(0));
  cluster.tick(2);
  CHECK(cluster.log_of(2).bytes() < 2 * LargeEntries::kept);
}

TEST_CASE("a node without peers ignores the age") {
  raft::test::TestCluster cluster{};
  cluster.log_bytes_kept = 1000;
  cluster.log_bytes_age_ticks = 1000;
  cluster.add(1, raft::test::voters({1}));
  cluster.elect(1);
  cluster.write(1, 100);
  CHECK(cluster.nodes.at(1).driver->core().log().bytes() < 2000);
}

TEST_CASE("the other limits and an operator's request ignore the age") {
  raft::test::TestCluster cluster{};
  cluster.log_bytes_kept = 1000;
  cluster.log_bytes_age_ticks = 1000;
  bool is_requested = false;
  SUBCASE("number of entries") { cluster.log_entries_kept = 10; }
  SUBCASE("memory") { cluster.log_bytes_max = 2000; }
  SUBCASE("request") { is_requested = true; }
  for (const std::uint64_t id : {1, 2}) cluster.add(id, raft::test::voters({1, 2}));
  cluster.elect(1);
  cluster.write(1, 100, 10);
  if (is_requested) cluster.nodes.at(2).driver->cut_log();
  CHECK(cluster.nodes.at(2).driver->core().log().compacted().index > raft::Index(50));
}

TEST_CASE("an entry that replaces another one has its own age") {
  raft::EntryAges ages(10);
  ages.on_appended(raft::Index(5), 2);
  ages.on_appended(raft::Index(8), 4);
  ages.on_appended(raft::Index(6), 9);
  ages.tick(11);
  CHECK(ages.first_young() == raft::Index(5));
  ages.tick(18);
  CHECK(ages.first_young() == raft::Index(6));
  ages.tick(19);
  CHECK_FALSE(ages.first_young());
}
