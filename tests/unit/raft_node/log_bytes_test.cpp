// Tests DriverOptions::log_bytes_kept, which compacts a log of few but large entries.
#include <doctest/doctest.h>

#include "drivers.hpp"

namespace {

struct LargeEntries : raft::test::TestCluster {
  static constexpr std::uint64_t kept = 10'000;

  explicit LargeEntries(std::uint64_t bytes_kept = kept) : TestCluster{} {
    log_bytes_kept = bytes_kept;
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
