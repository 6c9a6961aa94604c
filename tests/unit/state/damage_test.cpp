#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "helpers.hpp"

using namespace state_test;

namespace {

void fill(const fs::path& directory) {
  Loop loop;
  auto store = open(directory, loop);
  Node node(5, store->take_loaded());
  for (int i = 0; i < 500; ++i) node.apply_random(*store);
}

void check_refusal(const fs::path& directory, std::string_view what, std::string_view remedy) {
  const std::string text = refusal(directory);
  CAPTURE(text);
  CHECK(contains(text, (directory / "state.db").string() + ": "));
  CHECK(contains(text, what));
  CHECK(contains(text, remedy));
}

// Gives each row the checksum of what it says, so that only its content is wrong.
void reseal(const fs::path& directory, const std::string& table) {
  sqlite::Connection connection(directory / "state.db", sqlite::OpenMode::existing);
  sqlite::Statement update =
      connection.prepare(fmt::format("UPDATE {} SET crc=? WHERE id=?", table));
  sqlite::Statement row = connection.prepare(fmt::format("SELECT * FROM {}", table));
  const auto columns = static_cast<int>(connection.integer(
      fmt::format("SELECT count(*) FROM pragma_table_info('{}')", table)));
  std::vector<std::pair<std::int64_t, std::uint64_t>> sums;
  while (row.step()) {
    state::RowChecksum checksum(table);
    for (int i = 0; i + 1 < columns; ++i) {
      if (row.type(i) == sqlite::Statement::Type::integer) checksum.add(row.integer(i));
      else if (row.type(i) == sqlite::Statement::Type::null) checksum.add(nullptr);
      else checksum.add(row.text(i));
    }
    sums.emplace_back(row.integer(0), checksum.value());
  }
  for (const auto& [id, sum] : sums) update.run(sum, id);
}

constexpr std::string_view move_away = "Move the data directory away";

}  // namespace

TEST_CASE("a state.db that is empty, foreign, of another version or in use is refused") {
  TemporaryDirectory directory;
  const fs::path file = directory.path() / "state.db";
  write_file(file, "");
  check_refusal(directory.path(), "is empty", move_away);
  write_file(file, std::string(8192, 'z'));
  check_refusal(directory.path(), "has been overwritten", move_away);
  fs::remove(file);
  sqlite::Connection(file, sqlite::OpenMode::create).execute("CREATE TABLE t(x)");
  check_refusal(directory.path(), "not an ipam state database", "move the file out of it");
  fs::remove(file);
  fill(directory.path());
  sql(directory.path(), "PRAGMA user_version=99");
  check_refusal(directory.path(),
                "has format version 99, but this ipam binary supports only versions 8 to 23",
                "newer");
  sql(directory.path(), "PRAGMA user_version=23");
  Loop loop;
  auto store = open(directory.path(), loop);
  check_refusal(directory.path(), "is in use by another process", "Stop that process");
}

TEST_CASE("a write-ahead log without its state.db is not taken for a new directory") {
  TemporaryDirectory directory;
  write_file(directory.path() / "state.db-wal", "frames");
  check_refusal(directory.path(),
                "is missing, although its write-ahead log (the file that ends in -wal) exists",
                move_away);
}

TEST_CASE("a truncated or overwritten state.db is refused, wherever the damage is") {
  TemporaryDirectory original;
  fill(original.path());
  const std::string whole = read_file(original.path() / "state.db");
  REQUIRE(whole.size() > 10 * 4096);
  const auto check_damaged = [&](const std::string& bytes) {
    TemporaryDirectory directory;
    write_file(directory.path() / "state.db", bytes);
    check_refusal(directory.path(), "", move_away);
  };
  for (const std::size_t size : {std::size_t{100}, std::size_t{4096}, whole.size() / 2,
                                 whole.size() - 4096})
    check_damaged(whole.substr(0, size));
  for (std::size_t page = 0; page < whole.size() / 4096; ++page) {
    CAPTURE(page);
    if (is_free_page(whole, page)) continue;
    std::string bytes = whole;
    bytes.replace(page * 4096, 4096, std::string(4096, '\x5a'));
    check_damaged(bytes);
  }
}

TEST_CASE("after a crash, damage is found wherever the write-ahead log has no newer page") {
  TemporaryDirectory original, crashed;
  fill(original.path());
  std::uint64_t digest = 0;
  {
    Loop loop;
    auto store = open(original.path(), loop);
    Node node(6, store->take_loaded());
    node.apply_random(*store);
    flush(loop, *store);
    copy_files(original.path(), crashed.path());
    digest = node.machine().digest();
  }
  REQUIRE(fs::file_size(crashed.path() / "state.db-wal") > 0);
  const std::string whole = read_file(crashed.path() / "state.db");
  const std::size_t pages = whole.size() / 4096;
  std::size_t refused = 0;
  for (std::size_t page = 1; page < pages; ++page) {
    CAPTURE(page);
    TemporaryDirectory directory;
    copy_files(crashed.path(), directory.path());
    std::string bytes = whole;
    bytes.replace(page * 4096, 4096, std::string(4096, '\x5a'));
    write_file(directory.path() / "state.db", bytes);
    if (!refusal(directory.path()).empty()) {
      ++refused;
      CHECK(read_file(directory.path() / "state.db") == bytes);  // A refusal changes nothing.
      continue;
    }
    Loop loop;
    CHECK(open(directory.path(), loop)->take_loaded().state_machine.digest() == digest);
  }
  CHECK(refused > pages / 2);
}

TEST_CASE("the lock on state.db outlives the check of its structure at the start") {
  TemporaryDirectory directory;
  fill(directory.path());
  Loop loop;
  const auto store = open(directory.path(), loop);
  const pid_t child = ::fork();
  if (child == 0) {
    const int file = ::open((directory.path() / "state.db").c_str(), O_RDWR | O_CLOEXEC);
    struct flock lock = {};
    lock.l_type = F_WRLCK;
    lock.l_start = 0x40000000;  // SQLite's locks, file format: PENDING_BYTE and what follows
    lock.l_len = 512;
    ::_exit(file >= 0 && ::fcntl(file, F_SETLK, &lock) == -1 ? 0 : 1);
  }
  int status = 0;
  REQUIRE(::waitpid(child, &status, 0) == child);
  CHECK(status == 0);
}

TEST_CASE("content that no node can have written is refused") {
  const auto refused = [](const std::string& text, std::string_view what) {
    TemporaryDirectory directory;
    fill(directory.path());
    sql(directory.path(), text);
    for (const char* table : {"networks", "allocations", "reservations"})
      reseal(directory.path(), table);
    check_refusal(directory.path(), what, move_away);
  };
  refused("UPDATE meta SET applied_index=7", "id counters has a wrong checksum");
  refused("UPDATE meta SET now=7", "id counters has a wrong checksum");
  refused("DELETE FROM catalog_meta", "counters of VLANs and labels is missing");
  refused("UPDATE labels SET name='other'", "of table labels: its checksum is wrong");
  refused("DELETE FROM meta", "id counters is missing");
  refused("UPDATE networks SET cidr='10.0.0.1/8'",
          "of table networks: its cidr column cannot be read");
  refused("UPDATE networks SET tags='[oops]'", "of table networks: its tags column cannot be read");
  refused("UPDATE allocations SET ip='1.2.3' WHERE status=1", "its ip column cannot be read");
  refused("UPDATE allocations SET end_ip='x' WHERE status=1", "its end_ip column cannot be read");
  refused("UPDATE allocations SET ip='192.0.2.1', end_ip=NULL WHERE status=1",
          "is damaged (alloc-");
  refused("DELETE FROM networks", "its network does not exist");
  refused("INSERT INTO audit VALUES(100000,0,'','','','',0,x'',0,0)", "was never assigned");
  refused("UPDATE networks SET id=100000 WHERE id=(SELECT max(id) FROM networks)",
          "was never assigned");
  refused("UPDATE reservations SET ip='1.2.3'",
          "of table reservations: its ip column cannot be read");
  refused("UPDATE reservations SET metadata='[]'", "its metadata column cannot be read");
  refused("UPDATE reservations SET ip='192.0.2.1', end_ip=NULL", "not a range inside its");
  refused("UPDATE reservations SET id=100000 WHERE id=(SELECT max(id) FROM reservations)",
          "was never assigned");
  refused("DELETE FROM allocations WHERE id="
          "(SELECT min(id) FROM allocations_with_status WHERE status=1)",
          "rows are missing from table allocations");
  refused("DELETE FROM reservations", "rows are missing from table reservations");
  refused("DELETE FROM row_counts", "the row count of table allocations is missing");
  refused("UPDATE row_counts SET count=count-1", "of table row_counts: its checksum is wrong");
  refused("DROP TABLE audit", "no such table");
}

TEST_CASE("a row that is not what was written is refused") {
  TemporaryDirectory directory;
  fill(directory.path());
  sql(directory.path(), "UPDATE networks SET description='other'");
  check_refusal(directory.path(), "of table networks: its checksum is wrong", move_away);
}

TEST_CASE("a damaged column cannot hide a row from the start") {
  TemporaryDirectory original;
  fill(original.path());
  const auto refused = [&](std::string_view table, const std::string& text) {
    CAPTURE(text);
    TemporaryDirectory directory;
    copy_files(original.path(), directory.path());
    sql(directory.path(), "PRAGMA ignore_check_constraints=ON; " + text);
    check_refusal(directory.path(), fmt::format("of table {}: its checksum is wrong", table),
                  move_away);
  };
  for (const char* change : {"status=0", "status=2", "status=3", "status='x'", "released_at=1",
                             "status=4, released_at=1"})
    refused("allocations", fmt::format("UPDATE allocations SET {} WHERE id=(SELECT min(id) FROM "
                                       "allocations_with_status WHERE status=1)", change));
  refused("allocations", "UPDATE allocations SET status=1");
  refused("audit", "UPDATE audit SET id=0 WHERE id=1");
  // No lookup by id finds these rows.
  for (const auto& [table, values] : {std::pair{"token_groups", "'[]'"},
                                      {"token_owners", "'', '', '', 0, 1"},
                                      {"token_creators", "''"},
                                      {"token_accounts", "1, 0, ''"},
                                      {"unknown_groups", "''"},
                                      {"directory_meta", "''"},
                                      {"grant_meta", "7"},
                                      {"clock_meta", "7"}})
    refused(table, fmt::format("DELETE FROM {0}; INSERT INTO {0} VALUES(999, {1}, 0)", table,
                               values));
}
