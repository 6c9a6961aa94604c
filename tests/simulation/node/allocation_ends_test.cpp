// Tests the migration to format 21 and the rows of `allocation_ends` on a simulated disk that can
// fail, fill up or be damaged.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include <array>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "simulated_files.hpp"
#include "state/copies/backup_file.hpp"
#include "state/database/database.hpp"
#include "tests/unit/rounds.hpp"

namespace allocation_ends_test {

constexpr ipam::CommandVersion old_version = 11;
constexpr ipam::CommandVersion new_version = 12;

// A state machine with its state.db. Hosts are released in format 20 first.
struct Store {
  simulation::SimulatedDisk disk;
  simulation::SimulatedFiles files{disk, fmt::format("ends-{}", fmt::ptr(this)), {}};
  std::unique_ptr<state::Database> database;
  ipam::StateMachine machine;
  ipam::CommandVersion version = old_version;
  ipam::TimeMs now = 1'700'000'000'000;

  explicit Store(std::uint64_t seed = 1) : disk(seed) {
    start();
    apply(ipam::CreateNetwork{*ipam::parse_prefix("10.0.0.0/16"), "", {}});
    for (int i = 0; i < 10; ++i) replace_host();
    database->commit();
    REQUIRE(database->format() == state::format_with_directory);
  }

  void start() {
    database.reset();
    database = *state::Database::open(files, "state.db");
    auto loaded = database->load();
    REQUIRE_MESSAGE(loaded.has_value(), (loaded.has_value() ? "" : loaded.error()));
    machine = std::move(loaded->state_machine);
  }
  void restart() {
    const std::uint64_t digest = machine.digest();
    database->commit();
    start();
    REQUIRE(machine.digest() == digest);
  }

  void append(const std::vector<ipam::Change>& changes) {
    database->append(machine.counters(), {database->position().index + 1, 1, {}, version}, changes);
  }
  void apply(const ipam::CommandBody& body) {
    const ipam::Revision revision(database->position().index + 1);
    const ipam::Applied applied = machine.apply(revision, now, {"tester", body}, version);
    REQUIRE_FALSE(std::holds_alternative<ipam::Error>(applied.outcome));
    append(applied.changes);
  }
  ipam::AllocationId allocate() {
    ipam::AllocateOptions options;
    const std::uint64_t id = machine.counters().next_allocation;
    options.metadata = {{"mac", fmt::format("02:00:00:00:00:{:02x}", id % 256)}};
    apply(ipam::Allocate{ipam::NetworkId(1), 1, "web", "", {}, 3600, options});
    return ipam::AllocationId(id);
  }
  // The next host gets the same address.
  void replace_host() { apply(ipam::Release{allocate()}); }

  // Migrates with the first write of the new version. Returns false if the store has failed.
  bool upgrade() {
    version = new_version;
    try {
      replace_host();
      allocate();
      database->commit();
      return true;
    } catch (const std::runtime_error&) {
      return false;
    }
  }

  void sql(const std::string& text) const { database->connection().execute(text); }
  std::int64_t count(std::string_view from) const {
    return database->connection().integer(fmt::format("SELECT count(*) FROM {}", from));
  }
  std::string problem() const {
    database->commit();
    return std::get<ipam::Verification>(database->query(ipam::VerifyQuery{})).problem;
  }
  std::size_t former_holders() const {
    const ipam::AddressQuery query{*ipam::parse_address("10.0.0.1")};
    return std::get<std::vector<ipam::Allocation>>(database->query(query)).size();
  }
};

TEST_CASE("the migration to format 21 survives an interruption at every disk call") {
  Store unharmed;
  const std::uint64_t before = unharmed.machine.digest();
  REQUIRE(unharmed.count("departures") > 1);
  REQUIRE(unharmed.upgrade());
  const std::uint64_t after = unharmed.machine.digest();
  for (const std::string fault : {"power cut", "kill", "error"}) {
    std::array<int, 2> outcomes{};
    for (std::uint64_t call = 1;; call += unit::is_short ? 11 : 1) {
      INFO(fault << " at call " << call);
      Store store(call);
      if (fault == "error")
        store.disk.fail_call(call);
      else
        store.disk.lose_power_at(call);
      const bool has_succeeded = store.upgrade();
      const bool was_interrupted = store.disk.off() || store.disk.errors() > 0;
      store.disk.switch_off();
      store.database.reset();
      if (fault == "power cut")
        store.disk.lose_power();
      else
        store.disk.restart_process();
      store.start();
      const bool is_done = store.database->format() == state::format_with_ends;
      ++outcomes.at(is_done ? 1 : 0);
      REQUIRE((is_done || !has_succeeded));
      REQUIRE(store.machine.digest() == (is_done ? after : before));
      if (!is_done) REQUIRE(store.upgrade());
      REQUIRE(store.machine.digest() == after);
      REQUIRE(store.problem() == "");
      REQUIRE(store.former_holders() == 11);
      if (!was_interrupted) break;
    }
    CHECK(outcomes.front() > 1);
    CHECK(outcomes.back() > 0);
  }
}

TEST_CASE("the migration to format 21 fits into the smallest reserve of a disk") {
  Store store;
  std::vector<ipam::Change> changes;
  const ipam::Address far = *ipam::parse_address("2001:db8:aaaa:bbbb:cccc:dddd:eeee:1000");
  for (auto i = static_cast<std::uint64_t>(store.count("departures")); i < ipam::departures_max;
       ++i)
    changes.emplace_back(ipam::DeparturePut{
        {ipam::vrf_default, {far.family, far.value + i}, i, 19'675, ipam::Revision(1 + i % 20)}});
  store.append(changes);
  store.database->commit();
  store.start();
  SUBCASE("the reserve is free") {
    store.disk.set_room(sqlite::reserve_bytes_min);
    REQUIRE(store.upgrade());
    store.restart();
    CHECK(store.database->format() == state::format_with_ends);
  }
  SUBCASE("a full disk leaves the old format, and the next start repeats the migration") {
    store.disk.set_room(1 << 20);
    REQUIRE_FALSE(store.upgrade());
    store.database.reset();
    store.disk.set_room(simulation::SimulatedDisk::size_bytes);
    store.disk.set_full(false);
    store.start();
    CHECK(store.database->format() == state::format_with_directory);
    REQUIRE(store.upgrade());
  }
  CHECK(store.problem() == "");
}

TEST_CASE("the view does not turn off SQLite's check of the free pages") {
  Store store;
  REQUIRE(store.upgrade());
  for (const bool is_restarted : {false, true}) {
    if (is_restarted) store.restart();
    CHECK(store.database->connection().text("SELECT type FROM pragma_table_list") == "table");
  }
}

TEST_CASE("a damaged row stops neither the migration to format 21 nor later writes") {
  for (const auto& [table, change] : {std::pair{"old_allocations", "hostname='other'"},
                                      {"allocations", "hostname='other' WHERE status<>1"},
                                      {"former_terms", "until=until+1"},
                                      {"audit_places", "entries=~entries"},
                                      {"audit", "details='other' WHERE id=3"},
                                      {"departures", "day=1"}}) {
    CAPTURE(std::string(table));
    Store store;
    store.sql(fmt::format("UPDATE {} SET {}", table, change));
    REQUIRE(store.upgrade());
    CHECK(store.problem().ends_with("its checksum is wrong"));
    if (table != std::string_view("departures")) store.restart();  // These are current data.
  }
}

TEST_CASE("a damaged row of allocation_ends neither hides a host nor stops a start") {
  Store store;
  REQUIRE(store.upgrade());
  const std::uint64_t active = store.machine.counters().next_allocation - 1;
  for (const std::string& damage :
       {std::string("UPDATE allocation_ends SET ended_at=1"),
        std::string("UPDATE allocation_ends SET end_status=1"),
        std::string("UPDATE allocation_ends SET end_revision='x'"),
        fmt::format("INSERT INTO allocation_ends VALUES({},2,1,1,0,0)", active)}) {
    CAPTURE(damage);
    store.sql(damage);
    store.restart();
    CHECK(store.problem().ends_with("of table allocation_ends: its checksum is wrong"));
  }
  CHECK_THROWS_AS(store.former_holders(), state::Damage);
  store.database->connection().reset_statements();
  store.database->forget_history(store.now + 1, 1000);
  store.restart();
  store.apply(ipam::Release{ipam::AllocationId(active)});
  store.restart();
  CHECK(store.machine.allocation_count() == 0);
}

TEST_CASE("the purge deletes a damaged row of allocation_ends if its audit entry is intact") {
  for (const bool is_entry_damaged : {false, true}) {
    CAPTURE(is_entry_damaged);
    Store store;
    REQUIRE(store.upgrade());
    store.sql("UPDATE allocation_ends SET ended_at=1");
    if (is_entry_damaged)
      store.sql(
          "UPDATE audit SET details='other' WHERE resource='alloc-11' AND "
          "action='ip_released'");
    store.database->forget_history(store.now + 1, 1000);
    CHECK(store.count("allocation_ends") == (is_entry_damaged ? 1 : 0));
    CHECK(store.problem().empty() == !is_entry_damaged);
  }
}

TEST_CASE("a restore extends no ended lease, and the history is found across its gap") {
  Store store;
  REQUIRE(store.upgrade());
  const state::Position last = store.database->position();
  store.database.reset();
  const state::GapOptions options{ipam::gap_max, 600, store.now + 86'400'000};
  const auto gap = state::write_gap(store.files, "state.db", last, options, "a test");
  REQUIRE(gap.has_value());
  CHECK(gap->extended_leases == 1);
  store.start();
  REQUIRE(store.machine.allocation_count() == 1);
  store.apply(ipam::Release{ipam::AllocationId(12)});
  store.replace_host();
  CHECK(store.former_holders() == 13);
  store.restart();
  CHECK(store.count("allocations_with_status WHERE status=2") == 13);
}

}  // namespace allocation_ends_test
