// Tests that a running store detects damaged and missing files.
#include "helpers.hpp"
#include "state/checks/row_scan.hpp"
#include "state/database/database.hpp"

using namespace state_test;

namespace {

using Queried = std::expected<ipam::HistoryAnswer, std::string>;

void fill_history(const fs::path& directory) {
  Loop loop;
  auto store = open(directory, loop);
  Node node(5, store->take_loaded());
  for (int i = 0; i < 1200; ++i) node.apply_random(*store);
}

struct WatchedStore {
  explicit WatchedStore(const fs::path& directory)
      : store(open(directory, loop, [this](const std::string& text) { failure = text; })),
        node(6, store->take_loaded()) {
    state::ProblemListeners listeners;
    listeners.on_damage = [this](const std::string& what) { damage = what; };
    store->on_problems(listeners);
  }

  Queried query(const ipam::HistoryQuery& query) {
    return loop.get<Queried>([&](auto done) { store->query(query, done); });
  }

  Loop loop;
  std::string damage, failure;
  std::unique_ptr<state::StateStore> store;
  Node node;
};

// Corrupts the SQLite page on which the audit log starts, by inverting its page type byte.
void flip_first_audit_page(const fs::path& directory, std::size_t page) {
  std::fstream file(directory / "state.db", std::ios::binary | std::ios::in | std::ios::out);
  const auto offset = static_cast<std::streamoff>(page * 4096);
  const int kind = file.seekg(offset).get();
  file.seekp(offset).put(static_cast<char>(~kind));
}

}  // namespace

TEST_CASE("a damaged history row fails its query and the store keeps writing") {
  const TemporaryDirectory directory;
  fill_history(directory.path());
  sql(directory.path(), "UPDATE allocations SET hostname='other' WHERE status<>1");
  WatchedStore watched(directory.path());
  watched.node.apply_random(*watched.store);
  const Queried answer = watched.query(ipam::AtQuery<ipam::Allocation>{});
  REQUIRE_FALSE(answer.has_value());
  CHECK(contains(answer.error(), "damaged record"));
  CHECK(contains(watched.damage, "of table allocations: its checksum is wrong"));
  for (int i = 0; i < 50; ++i) watched.node.apply_random(*watched.store);
  CHECK(flush(watched.loop, *watched.store) == watched.node.position().index);
  CHECK(watched.query(ipam::AuditQuery{.limit = 5}).has_value());
  CHECK(watched.failure.empty());
}

TEST_CASE("a query that reads a malformed page does not lose the open transaction") {
  const TemporaryDirectory directory;
  fill_history(directory.path());
  std::size_t page = 0;
  {
    sqlite::Connection connection(directory.path() / "state.db", sqlite::OpenMode::existing);
    sqlite::Statement first = connection.prepare("SELECT hash FROM audit WHERE id=3");
    REQUIRE(first.step());
    // Search from the end of the file, because the root page comes first and may hold an old copy
    // of the row.
    page = read_file(directory.path() / "state.db").rfind(first.blob(0)) / 4096;
  }
  WatchedStore watched(directory.path());
  flip_first_audit_page(directory.path(), page);
  REQUIRE_FALSE(std::get<ipam::Verification>(*watched.query(ipam::VerifyQuery{})).intact);
  for (int i = 0; i < 20; ++i) watched.node.apply_random(*watched.store);
  CHECK_FALSE(watched.query(ipam::AuditQuery{.limit = 100'000}).has_value());
  CHECK(flush(watched.loop, *watched.store) == watched.node.position().index);
  CHECK(watched.failure.empty());
  watched.store.reset();

  flip_first_audit_page(directory.path(), page);
  WatchedStore repaired(directory.path());
  CHECK(repaired.node.machine().digest() == watched.node.machine().digest());
  CHECK(std::get<ipam::Verification>(*repaired.query(ipam::VerifyQuery{})).intact);
}

TEST_CASE("a scan in small steps verifies every row once") {
  const TemporaryDirectory directory;
  fill_history(directory.path());
  sqlite::Connection connection(directory.path() / "state.db", sqlite::OpenMode::existing);
  std::int64_t rows = 0;
  sqlite::Statement tables =
      connection.prepare("SELECT name FROM sqlite_schema WHERE type='table' AND name<>'meta'");
  while (tables.step())
    rows += connection.integer(fmt::format("SELECT count(*) FROM {}", tables.text(0)));
  for (const std::size_t rows_per_step : {1U, 7U, 100'000U}) {
    state::RowScan scan(state::expected_schema(state::known_migrations()).tables);
    while (!scan.step(connection, rows_per_step)) REQUIRE(std::cmp_less_equal(scan.rows(), rows));
    CHECK(std::cmp_equal(scan.rows(), rows));
  }
}

TEST_CASE("the background verification raises no false alarm under writes and repeats each day") {
  const TemporaryDirectory directory;
  fill_history(directory.path());
  Loop loop;
  auto store = *state::StateStore::open(
      files, directory.path(), loop.post(), [](const std::string& text) { FAIL(text); },
      state::Execution::caller);
  Node node(6, store->take_loaded());
  std::string damage;
  state::ProblemListeners listeners;
  listeners.on_damage = [&](const std::string& what) { damage = what; };
  store->on_problems(listeners);
  store->watch_files();
  state::Moment now;
  const auto run_for = [&](int steps, state::Moment::duration step) {
    for (int i = 0; i < steps; ++i, now += step) {
      node.apply_random(*store);
      store->perform_due(now);
      store->perform_due(now += std::chrono::seconds(1));
      loop.run_pending();
    }
  };
  run_for(100, std::chrono::seconds(1));
  CHECK(damage.empty());

  // Damages the user name of every audit entry that is in the database file. The rows of
  // `token_creators` have the same name, and are recognized by the start of their record header.
  const std::string creator_header{4, 0, 25};  // header size, row id, and a string of six bytes
  std::fstream file(directory.path() / "state.db", std::ios::binary | std::ios::in | std::ios::out);
  const std::string bytes = read_file(directory.path() / "state.db");
  for (std::size_t at = bytes.find("tester"); at < bytes.size(); at = bytes.find("tester", at + 1))
    if (bytes.substr(at - 4, 3) != creator_header)
      file.seekp(static_cast<std::streamoff>(at)).put('T').flush();
  run_for(20, std::chrono::hours(1));
  CHECK(damage.empty());
  run_for(40, std::chrono::minutes(10));
  CHECK(contains(damage, "of table audit: its checksum is wrong"));
}

TEST_CASE("a damaged snapshot is neither sent nor installed") {
  const TemporaryDirectory source;
  fill_history(source.path());
  sql(source.path(), "UPDATE audit SET user='nobody' WHERE id=9; PRAGMA journal_mode=DELETE");
  const std::string bytes = read_file(source.path() / "state.db");
  WatchedStore sender(source.path());
  CHECK_FALSE(sender.loop
                  .get<std::expected<state::StateStore::SnapshotFile, std::string>>(
                      [&](auto done) { sender.store->make_snapshot(done); })
                  .has_value());
  CHECK(contains(sender.damage, "row 9 of table audit"));
  CHECK_FALSE(fs::exists(source.path() / "snapshot.db"));

  const TemporaryDirectory target;
  WatchedStore receiver(target.path());
  receiver.store->begin_receive(bytes.size(), [](bool) {});
  receiver.store->write_chunk(0, base::share(bytes), [](bool) {});
  const auto installed = receiver.loop.get<std::expected<state::Loaded, std::string>>(
      [&](auto done) { receiver.store->install_received(sender.node.position(), done); });
  REQUIRE_FALSE(installed.has_value());
  CHECK(contains(installed.error(), "row 9 of table audit"));
  CHECK(receiver.damage.empty());
}

TEST_CASE("nothing is reported as durable after a file of the store was deleted") {
  for (const char* name : {"state.db", "state.db-wal"}) {
    const TemporaryDirectory directory;
    WatchedStore watched(directory.path());
    fs::remove(directory.path() / name);
    watched.node.apply_random(*watched.store);
    CHECK_FALSE(
        watched.loop.get<state::StateStore::Flushed>([&](auto done) { watched.store->flush(done); })
            .has_value());
    CHECK(contains(watched.failure, fmt::format("{}: was deleted", name)));
  }
}

TEST_CASE("a large file is opened at once, and a damaged structure is found in the background") {
  const TemporaryDirectory directory;
  fill_history(directory.path());
  sql(directory.path(), fmt::format("CREATE TABLE pad AS SELECT zeroblob({}); DROP TABLE pad",
                                    state::checked_at_start_bytes_max));
  // The last byte of the header's count of free pages, which neither a query nor a write verifies.
  constexpr std::size_t free_count_offset = 39;
  std::string bytes = read_file(directory.path() / "state.db");
  bytes.at(free_count_offset) ^= 1;
  write_file(directory.path() / "state.db", bytes);
  WatchedStore watched(directory.path());
  SUBCASE("a server reports it") {
    watched.store->watch_files({.structure_delay = {}});
    watched.loop.run_until([&] { return !watched.damage.empty(); });
  }
  SUBCASE("a short run with changes leaves the file alone, and the next start refuses it") {
    for (int i = 0; i < 20; ++i) watched.node.apply_random(*watched.store);
    watched.store.reset();
    CHECK((read_file(directory.path() / "state.db") == bytes));
    CHECK(contains(refusal(directory.path()), "is damaged"));
  }
  CHECK(watched.failure.empty());
}
