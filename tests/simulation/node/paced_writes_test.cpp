// Tests that large writes reach the disk in pieces. The simulated disk counts the unsynced pages.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include "simulated_files.hpp"
#include "sqlite/paced_vfs.hpp"
#include "sqlite/posix_file_system.hpp"
#include "sqlite/sqlite.hpp"

namespace {

constexpr std::size_t paced_bytes_max = std::size_t{sqlite::writes_per_sync_max} * 4096;

// A database whose rows each fill a page, and which holds only 20 of them in its cache.
struct SpillingDatabase {
  static constexpr int rows = 5000;

  explicit SpillingDatabase(bool is_paced) : vfs(is_paced ? paced.name() : files.vfs()) {
    open();
    connection->execute("CREATE TABLE pages (id INTEGER PRIMARY KEY, content)");
  }

  void open() {
    connection.emplace("state.db", sqlite::OpenMode::create, vfs);
    connection->execute(
        "PRAGMA locking_mode=EXCLUSIVE; PRAGMA journal_mode=WAL; PRAGMA synchronous=FULL; "
        "PRAGMA cache_size=20; PRAGMA temp_store=MEMORY");
  }
  // The update overwrites spilled pages, so the commit rewrites the header of every frame.
  void write_twice() {
    connection->execute(fmt::format(
        "BEGIN; WITH RECURSIVE ids(id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM ids LIMIT {}) "
        "INSERT INTO pages SELECT id, printf('%.3000c', 'a') FROM ids; "
        "UPDATE pages SET content = printf('%.3000c', 'b')",
        rows));
  }
  std::int64_t rows_after_power_cut() {
    disk.switch_off();
    connection.reset();
    disk.lose_power();
    open();
    REQUIRE(connection->text("PRAGMA integrity_check") == "ok");
    return connection->integer("SELECT count(*) FROM pages WHERE content = printf('%.3000c', 'b')");
  }

  simulation::SimulatedDisk disk{1};
  simulation::SimulatedFiles files{disk, "unpaced"};
  sqlite::PacedVfs paced{"paced", files.vfs()};
  const char* const vfs;
  std::optional<sqlite::Connection> connection;
};

}  // namespace

TEST_CASE("a large commit and its checkpoint leave few pages for each sync") {
  for (const bool is_paced : {false, true}) {
    CAPTURE(is_paced);
    SpillingDatabase database(is_paced);
    database.write_twice();
    const std::uint64_t calls = database.disk.calls();
    database.connection->execute("COMMIT");
    REQUIRE(database.disk.calls() - calls > SpillingDatabase::rows);
    // A frame of the write-ahead log is not aligned, so one write may touch two pages.
    CHECK((database.disk.take_largest_sync() <= 2 * paced_bytes_max) == is_paced);
    database.connection->checkpoint();
    CHECK((database.disk.take_largest_sync() <= paced_bytes_max) == is_paced);
    CHECK(database.rows_after_power_cut() == SpillingDatabase::rows);
  }
}

TEST_CASE("small commits cause no additional sync") {
  std::vector<std::uint64_t> calls;
  for (const bool is_paced : {false, true}) {
    SpillingDatabase database(is_paced);
    for (int i = 0; i < sqlite::writes_per_sync_max; ++i)
      database.connection->execute("INSERT INTO pages (content) VALUES (1)");
    calls.push_back(database.disk.calls());
  }
  CHECK(calls[0] == calls[1]);
}

TEST_CASE("a failed sync between two writes is an I/O error, and loses no commit") {
  SpillingDatabase database(true);
  const auto fails_in = [&](const auto& work) {
    database.disk.fail_sync(3);
    try {
      work();
    } catch (const sqlite::Error& error) {
      return error.code() == SQLITE_IOERR_FSYNC;
    }
    return false;
  };
  const auto commit = [&] { database.connection->execute("COMMIT"); };
  SUBCASE("while pages spill") {
    CHECK(fails_in([&] { database.write_twice(); }));
    CHECK(database.rows_after_power_cut() == 0);
  }
  SUBCASE("in a commit") {
    database.write_twice();
    CHECK(fails_in(commit));
    CHECK(database.rows_after_power_cut() == 0);
  }
  SUBCASE("in a checkpoint") {
    database.write_twice();
    commit();
    CHECK(fails_in([&] { database.connection->checkpoint(); }));
    CHECK(database.rows_after_power_cut() == SpillingDatabase::rows);
  }
}

TEST_CASE("the files of the operating system are paced") {
  const char* const name = sqlite::PosixFileSystem().vfs();
  const sqlite::PacedVfs paced("paced", nullptr);
  CHECK((sqlite3_vfs_find(name)->xOpen == sqlite3_vfs_find(paced.name())->xOpen));
}
