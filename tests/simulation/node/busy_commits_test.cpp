// Tests the transactions of state.db that stay open under load, on a simulated disk.
#include <doctest/doctest.h>
#include <fmt/format.h>
#include <sqlite3.h>

#include <map>

#include "simulated_files.hpp"
#include "state/worker.hpp"
#include "tests/unit/rounds.hpp"
#include "tests/unit/state/helpers.hpp"

namespace {

// With this cache, pages spill into the write-ahead log and are overwritten there.
constexpr sqlite::Tuning tiny_tuning{.wal_pages_max = 8,
                                     .busy_changes_min = 10,
                                     .busy_cache_pages = 10,
                                     .repeatable_changes_max = 100};

struct BusyStore {
  explicit BusyStore(std::uint64_t seed = 1) : disk(seed) {
    node.emplace(1, start());
    node->apply(*store, ipam::CreateNetwork{*ipam::parse_prefix("10.0.0.0/16"), "", {}});
    write(9);
    pass_delay();
    pass_delay();
    REQUIRE(durable == 10);
  }

  state::Loaded start() {
    store = *state::StateStore::open(
        files, "", [](const auto& work) { work(); }, [](const auto&) {}, state::Execution::caller);
    store->on_durable([this](std::uint64_t index) { durable = index; });
    store->on_progress([this](std::uint64_t index) { written = index; });
    return store->take_loaded();
  }

  void write(int entries) {
    for (int i = 0; i < entries; ++i) {
      node->apply_random(*store);
      digests[index()] = node->machine().digest();
    }
    store->perform_due(now);
  }
  void pass_delay() { store->perform_due(now += state::commit_delay); }
  void stay_busy(std::int64_t delays) {
    for (std::int64_t i = 0; i < delays; ++i) {
      write(10);
      pass_delay();
    }
  }

  ipam::HistoryAnswer ask(const ipam::HistoryQuery& query) {
    std::optional<ipam::HistoryAnswer> found;
    store->query(query, [&](const auto& answer) { found = *answer; });
    store->perform_due(now);
    return found.value();
  }
  std::uint64_t index() const { return node->position().index; }

  simulation::SimulatedDisk disk;
  simulation::SimulatedFiles files{disk, fmt::format("busy-{}", fmt::ptr(this)), tiny_tuning};
  std::uint64_t durable = 0;
  std::uint64_t written = 0;
  std::map<std::uint64_t, std::uint64_t> digests;
  state::Moment now;
  std::unique_ptr<state::StateStore> store;
  std::optional<state_test::Node> node;
};

}  // namespace

TEST_CASE("a busy store postpones its commit until the load or the time ends") {
  BusyStore busy;
  busy.stay_busy(20);
  CHECK(busy.durable == 10);
  CHECK(busy.written == busy.index());
  SUBCASE("the load ends") { busy.pass_delay(); }
  SUBCASE("the time ends") {
    busy.stay_busy(state::transaction_time_max / state::commit_delay - 20);
  }
  SUBCASE("a backup begins") {
    busy.store->make_backup([](const auto&) {});
    busy.write(0);
  }
  CHECK(busy.durable == busy.index());
}

TEST_CASE("the page cache grows under load, and is freed when the load has ended") {
  simulation::SimulatedDisk disk(1);
  simulation::SimulatedFiles files(disk, "cache", {.busy_changes_min = 2});
  state::Worker worker(
      files, "", *state::Database::open(files, "state.db"), [](const auto&) {}, [](const auto&) {},
      state::Execution::caller);
  sqlite::Connection& connection = worker.database().connection();
  const auto cached_bytes = [&] {
    int bytes = 0, unused = 0;
    sqlite3_db_status(connection.handle(), SQLITE_DBSTATUS_CACHE_USED, &bytes, &unused, 0);
    return bytes;
  };
  state::Moment now;
  for (std::uint64_t index = 1; index <= 25; ++index) {
    ipam::Vrf vrf;
    vrf.id = ipam::VrfId(1 + index);
    vrf.name = std::to_string(index);
    vrf.description.assign(1 << 20, 'd');
    const auto changes = std::make_shared<std::vector<ipam::Change>>(1, ipam::VrfPut{vrf});
    worker.perform(state::Worker::Append{worker.database().counters(), {index, 1, {}}, changes},
                   now);
    worker.advance(now += state::commit_delay);
  }
  CHECK(cached_bytes() > 25 << 20);
  SUBCASE("the transaction ends at its deadline") {}
  SUBCASE("a request ends the transaction") { worker.commit(); }
  while (const auto due = worker.next_due()) worker.advance(*due);
  CHECK(cached_bytes() < 1 << 20);
  CHECK(connection.integer("PRAGMA cache_size") == sqlite::usual_cache_pages);
}

TEST_CASE("a query sees every write, and commits only a transaction that cannot be repeated") {
  BusyStore busy;
  for (const int delays : {1, 20}) {
    busy.stay_busy(delays);
    const auto newest =
        std::get<std::vector<ipam::AuditEntry>>(busy.ask(ipam::AuditQuery{.limit = 1}));
    CHECK(newest.at(0).id.value() + 1 == busy.node->machine().counters().next_audit);
    CHECK(busy.durable == (delays == 1 ? 10 : busy.index()));
  }
}

TEST_CASE("a power cut in a long transaction leaves the state before it or after it") {
  std::map<std::uint64_t, int> outcomes;
  bool was_interrupted = true;
  for (std::uint64_t call = 1; was_interrupted; call += unit::is_short ? 37 : 3) {
    CAPTURE(call);
    BusyStore busy(call);
    busy.disk.lose_power_at(call);
    busy.stay_busy(10);
    busy.pass_delay();
    was_interrupted = busy.disk.off();
    busy.disk.switch_off();
    busy.store.reset();
    busy.disk.lose_power();
    const state::Loaded loaded = busy.start();
    ++outcomes[loaded.position.index];
    REQUIRE(loaded.position.index >= busy.durable);
    REQUIRE(loaded.state_machine.digest() == busy.digests.at(loaded.position.index));
    REQUIRE(std::get<ipam::Verification>(busy.ask(ipam::VerifyQuery{})).intact);
  }
  CHECK(outcomes.size() == 2);
  CHECK(outcomes[10] > 1);
}
