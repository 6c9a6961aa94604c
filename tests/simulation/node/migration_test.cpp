// Tests the migrations of state.db with a test schema. The entries are applied by a real Replica,
// and the files are on a simulated disk that can fail at any call.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include <array>
#include <functional>
#include <utility>

#include "base/codec.hpp"
#include "server/replica/replica.hpp"
#include "server/replica/restoration.hpp"
#include "simulated_files.hpp"
#include "sqlite/posix_file_system.hpp"
#include "state/database/database.hpp"
#include "tests/unit/rounds.hpp"
#include "tests/unit/temporary_directory.hpp"

using namespace std::string_literals;

namespace {

// The first test migration creates the real tables of formats 9 and 10, plus extra tables and an
// index. The second migration replaces the extra tables with one that has more columns. It also
// rewrites a table for which the store has prepared statements.
const std::string first_test_migration = std::string(state::known_migrations()[0].sql) +
                                         std::string(state::known_migrations()[1].sql) + R"(
  CREATE TABLE notes(id INTEGER PRIMARY KEY, text TEXT NOT NULL, crc INTEGER NOT NULL);
  CREATE TABLE old_notes(id INTEGER NOT NULL, text TEXT NOT NULL, crc INTEGER NOT NULL,
                         until INTEGER NOT NULL, version_crc INTEGER NOT NULL,
                         PRIMARY KEY(id, until)) WITHOUT ROWID;
  CREATE INDEX allocations_by_hostname ON allocations(hostname);
  INSERT INTO notes SELECT id, cidr, row_checksum('notes', id, cidr) FROM networks;
  INSERT INTO old_notes SELECT *, 9, row_checksum('notes', id, 9, crc) FROM notes;)";
const std::array<state::Migration, 2> test_migrations = {{
    {3, first_test_migration},
    {4, R"(
  CREATE TABLE remarks(text TEXT NOT NULL, id INTEGER NOT NULL, bytes BLOB NOT NULL, author TEXT,
                       crc INTEGER NOT NULL, PRIMARY KEY(id, text)) WITHOUT ROWID;
  INSERT INTO remarks
    SELECT text, id, x'00ff', NULL, row_checksum('remarks', text, id, x'00ff', NULL) FROM notes;
  DROP TABLE notes;
  DROP TABLE old_notes;
  ALTER TABLE idempotency RENAME TO previous;
  CREATE TABLE idempotency(key TEXT PRIMARY KEY, request_hash INTEGER NOT NULL,
                           forgotten_at INTEGER NOT NULL, revision INTEGER NOT NULL,
                           outcome BLOB NOT NULL, crc INTEGER NOT NULL);
  INSERT INTO idempotency SELECT * FROM previous ORDER BY revision;
  DROP TABLE previous;)"},
}};

struct SentSnapshot {
  raft::SnapshotMeta meta;
  base::Bytes bytes;
};

// The format is the user_version at offset 60 of a SQLite file, in big-endian order.
int format_of_copy(const base::Bytes& bytes) { return static_cast<unsigned char>(bytes.at(63)); }

// A node without Raft. The test applies the entries, and the node can be stopped and started.
class MigratingNode {
 public:
  explicit MigratingNode(state::Migrations migrations = test_migrations, std::uint64_t seed = 1)
      : disk_(seed),
        files_(disk_, fmt::format("migration-{}", fmt::ptr(this)), {.wal_pages_max = 8}) {
    spec_.command_version = 4;
    start(migrations);
  }

  void start(state::Migrations migrations = test_migrations) {
    stop();
    spec_.migrations = migrations;
    auto opened = server::open_node_files(
        files_, spec_, 1,
        [this](std::function<void()> work) { posted_.push_back(std::move(work)); },
        [this](const std::string& text) { failure_ = text; }, state::Execution::caller);
    REQUIRE_MESSAGE(opened.has_value(), (opened.has_value() ? "" : opened.error()));
    server::ReplicaEvents events;
    events.on_stop_wanted = [this](const std::string& text, bool) { failure_ = text; };
    replica_.emplace(logger_, spec_, 1, *opened, std::move(events));
  }
  void stop() {
    replica_.reset();
    posted_.clear();
    failure_.clear();
  }
  // Stops the node, runs SQL directly on its state.db, and starts the node again.
  void tamper(const std::string& sql) {
    stop();
    auto database = state::Database::open(files_, "state.db", sqlite::Check::now, test_migrations);
    (*database)->connection().execute(sql);
    database->reset();
    start();
  }

  // Applies a configuration of two members whose binaries know these command versions.
  void configure(std::uint32_t first, std::uint32_t second, const char* address = "b:1") {
    raft::Configuration members;
    members.members[raft::NodeId(1)] = {"a:1", true, false, false, 1, first};
    members.members[raft::NodeId(2)] = {address, true, false, false, 2, second};
    apply(raft::EntryKind::configuration, raft::encode(members));
  }
  // Applies a command with a positional header (command_header.hpp), which no node writes any more.
  void apply_old(ipam::CommandVersion version, std::uint8_t kind, const ipam::IdempotencyKey& key,
                 const std::string& body) {
    base::Encoder header(version);
    header.u8(version);
    header.u8(kind);
    base::put(header, "tester"s);
    base::put(header, key);
    apply(raft::EntryKind::command, header.take() + body);
  }
  void allocate(int count, ipam::CommandVersion version = 2) {
    for (int i = 0; i < count; ++i) {
      // Use no idempotency key from command version 3 on, because the test schema lacks the table
      // for those keys.
      const ipam::IdempotencyKey key{version < 3 ? fmt::format("key-{}", index()) : "", 1, 60};
      // This allocates the host "web" in the first network. Version 3 has added a field.
      apply_old(version, 3, key, "\0\1\1\3web\0\0\0\0"s + std::string(version >= 3 ? 1 : 0, '\0'));
    }
  }
  // Writes the data of a cluster that uses command version 2.
  void fill(int allocations = 10) {
    configure(2, 2);
    apply_old(2, 1, {}, "\4\x10\0\0\0\x0a\0\0\0"s);  // This creates 10.0.0.0/16.
    allocate(allocations);
    REQUIRE(replica_->state_machine().counters().next_allocation == 1U + allocations);
    REQUIRE(flush());
  }

  // Advances the time by one second, and runs the store's pending work.
  void step() {
    now_ += std::chrono::seconds(1);
    (void)replica_->store().perform_due(now_);
    for (const auto& work : std::exchange(posted_, {})) work();
  }
  bool flush() {
    bool is_durable = false;
    replica_->store().flush(
        [&](const state::StateStore::Flushed& to) { is_durable = to.has_value(); });
    step();
    return is_durable;
  }

  // Makes a snapshot and returns it. The store verifies each snapshot completely against the schema
  // of its format.
  SentSnapshot snapshot() {
    SentSnapshot made;
    std::uint64_t size = 0;
    replica_->make_snapshot([&](const auto& meta, std::uint64_t bytes) {
      REQUIRE_MESSAGE(meta.has_value(), failure_);
      made.meta = meta.value();
      size = bytes;
    });
    while (size == 0) step();
    made.bytes = files_.open("snapshot.db", sqlite::FileMode::read)->read_at(0, size);
    return made;
  }
  bool install(const SentSnapshot& sent) {
    bool is_installed = false;
    replica_->begin_receive(sent.bytes.size(), [](bool) {});
    replica_->write_chunk(0, base::share(base::Bytes(sent.bytes)), [](bool) {});
    replica_->install_snapshot(sent.meta, [&](bool ok) { is_installed = ok; });
    step();
    return is_installed;
  }
  ipam::Verification verify() {
    ipam::Verification found;
    replica_->store().query(ipam::VerifyQuery{}, [&](const auto& answer) {
      found = std::get<ipam::Verification>(*answer);
    });
    step();
    return found;
  }

  int format() { return format_of_copy(snapshot().bytes); }
  std::uint64_t index() const { return replica_->applied().value(); }
  std::uint64_t digest() const { return replica_->state_machine().digest(); }
  bool has_failed_with(std::string_view part) const { return failure_.contains(part); }
  server::Replica& replica() { return *replica_; }
  simulation::SimulatedDisk& disk() { return disk_; }

 private:
  void apply(raft::EntryKind kind, const base::Bytes& content) {
    replica_->apply(
        {{raft::Index(index() + 1), raft::Term(1)}, kind, {}, 1'700'000'000'000, nullptr, content});
  }

  simulation::SimulatedDisk disk_;
  simulation::SimulatedFiles files_;
  base::Logger logger_{base::LogLevel::off, base::LogFormat::text};
  server::NodeSpec spec_;
  std::vector<std::function<void()>> posted_;
  std::string failure_;
  state::Moment now_;
  std::optional<server::Replica> replica_;
};

constexpr state::Migrations old_binary;

// Interrupts `work` at each of its disk calls in turn, with a power cut, a process crash and an I/O
// error. `work` returns true if it reported success. After each restart, the node must have either
// the old state in format 8 or the new state in format 10.
void interrupt_every_step(const std::function<bool(MigratingNode&)>& work) {
  MigratingNode unharmed;
  unharmed.fill();
  const std::pair before{unharmed.index(), unharmed.digest()};
  REQUIRE(work(unharmed));
  const std::pair after{unharmed.index(), unharmed.digest()};
  for (const std::string fault : {"power cut", "kill", "error"}) {
    std::array<int, 2> outcomes{};
    for (std::uint64_t call = 1;; call += unit::is_short ? 11 : 1) {
      INFO(fault << " at call " << call);
      MigratingNode node(test_migrations, call);
      node.fill();
      if (fault == "error")
        node.disk().fail_call(call);
      else
        node.disk().lose_power_at(call);
      const bool has_succeeded = work(node);
      const bool was_interrupted = node.disk().off() || node.disk().errors() > 0;
      node.disk().switch_off();
      node.stop();
      if (fault == "power cut")
        node.disk().lose_power();
      else
        node.disk().restart_process();
      node.start();
      const bool is_done = node.index() != before.first;
      ++outcomes.at(is_done ? 1 : 0);
      REQUIRE((is_done || !has_succeeded));
      REQUIRE((std::pair{node.index(), node.digest()} == (is_done ? after : before)));
      REQUIRE(node.format() == (is_done ? 10 : 8));
      if (!is_done) REQUIRE((work(node) && node.digest() == after.second));
      if (!was_interrupted) break;
    }
    CHECK(outcomes.front() > 1);
    CHECK(outcomes.back() > 0);
  }
}

}  // namespace

TEST_CASE("a migration runs when all members know its command version, and changes no digest") {
  MigratingNode node;
  MigratingNode unmigrated(old_binary);
  const auto check_format = [&](std::uint32_t first, std::uint32_t second, int format) {
    for (MigratingNode* const each : {&node, &unmigrated}) {
      each->allocate(1);  // These rows are still buffered when the migration starts.
      each->configure(first, second);
      each->allocate(1);
    }
    CHECK(node.format() == format);
    node.start();
    CHECK(node.format() == format);
    CHECK(node.index() == unmigrated.index());
    CHECK(node.digest() == unmigrated.digest());
    CHECK(node.replica().digest() == unmigrated.replica().digest());
  };
  node.fill();
  unmigrated.fill();
  check_format(4, 2, 8);
  check_format(4, 3, 9);
  check_format(4, 4, 10);
}

TEST_CASE("an old configuration is replayed in its own version, and not in that of the floor") {
  MigratingNode node;
  node.configure(2, 2);
  node.configure(2, 2, "c:1");
  ipam::StateMachine released;
  const ipam::RecordEvent moved{"node_moved", "node-2", "Node 2 is at c:1 now, and was at b:1"};
  released.apply(ipam::Revision(2), 0, {"system", moved}, 2);
  CHECK(node.digest() == released.digest());
  CHECK(node.format() == 8);
}

TEST_CASE("a new node goes through the migrations with its first entry") {
  MigratingNode node;
  SUBCASE("the entry activates the version") {
    node.configure(4, 4);
    CHECK(node.format() == 10);
  }
  SUBCASE("a standalone server writes a command before the activation") {
    node.allocate(1, 3);
    CHECK(node.format() == 9);
  }
  CHECK(node.index() == 1);
}

TEST_CASE("a migration that only adds tables and indexes rewrites no row") {
  constexpr std::size_t page_bytes = 4096;
  MigratingNode node;
  node.fill(600);
  const base::Bytes before = node.snapshot().bytes;
  node.configure(3, 3);
  const base::Bytes after = node.snapshot().bytes;
  REQUIRE(format_of_copy(after) == 9);
  REQUIRE(before.size() > 60 * page_bytes);
  int changed_pages = 0;
  for (std::size_t at = 0; at < before.size(); at += page_bytes)
    if (before.compare(at, page_bytes, after, at, page_bytes) != 0) ++changed_pages;
  // Only the file header, two pages of the schema and the `meta` table may change.
  CHECK(changed_pages <= 4);
}

TEST_CASE("snapshots work in both directions until a migration is activated") {
  MigratingNode upgraded;
  MigratingNode old(old_binary);
  upgraded.fill();
  upgraded.configure(4, 2);
  REQUIRE(old.install(upgraded.snapshot()));
  CHECK(old.digest() == upgraded.digest());
  old.allocate(3);
  REQUIRE(upgraded.install(old.snapshot()));
  CHECK(upgraded.digest() == old.digest());
  CHECK(upgraded.format() == 8);

  upgraded.configure(4, 4);
  const SentSnapshot migrated = upgraded.snapshot();
  MigratingNode added;
  REQUIRE(added.install(migrated));
  added.allocate(1);
  CHECK(added.format() == 10);
  CHECK_FALSE(old.install(migrated));
  CHECK(old.has_failed_with("has format version 10, but this ipam binary supports only version 8"));
}

TEST_CASE("an older snapshot is migrated when it is installed, and survives a crash at any step") {
  MigratingNode sender(old_binary);
  sender.fill(20);
  sender.configure(4, 4);
  const SentSnapshot sent = sender.snapshot();
  REQUIRE(format_of_copy(sent.bytes) == 8);
  interrupt_every_step([&](MigratingNode& node) { return node.install(sent); });
}

TEST_CASE("a migration is atomic with its entry, and survives a crash at any step") {
  interrupt_every_step([](MigratingNode& node) {
    node.configure(4, 4);
    node.allocate(1, 3);
    return node.flush();
  });
}

TEST_CASE("a migration that fails leaves the file in its old format") {
  MigratingNode node;
  node.fill();
  node.configure(3, 3);
  std::string cause;
  SUBCASE("a damaged row does not get a new checksum") {
    node.tamper("UPDATE notes SET text='other'");
    cause = "row 1 of table notes: its checksum is wrong";
  }
  SUBCASE("the disk is full") {
    REQUIRE(node.flush());
    node.start();
    node.disk().set_full(true);
    cause = "cannot be written";
  }
  const std::uint64_t index = node.index();
  node.configure(4, 4);
  CHECK_FALSE(node.flush());
  CHECK(node.has_failed_with(cause));
  node.stop();
  node.disk().set_full(false);
  // A node that knows only the first migration would refuse a database in format 10.
  node.start(state::Migrations(test_migrations).first(1));
  CHECK(node.index() == index);
}

TEST_CASE("verification checks the schema and the tables of the file's own format") {
  MigratingNode node;
  node.fill();
  node.configure(3, 3);
  REQUIRE(node.verify().intact);
  const auto problem_after = [&](const std::string& sql) {
    node.tamper(sql);
    return node.verify().problem;
  };
  CHECK(problem_after("UPDATE notes SET text='x'") ==
        "row 1 of table notes: its checksum is wrong");
  CHECK(problem_after("UPDATE old_notes SET text='x'; DELETE FROM notes") ==
        "row 1 of table notes: its checksum is wrong");
  CHECK(problem_after("UPDATE old_notes SET until=10") ==
        "row 1 of table old_notes: its checksum is wrong");
  REQUIRE(problem_after("DELETE FROM old_notes").empty());
  CHECK(problem_after("PRAGMA user_version=8")
            .starts_with("the tables or indexes of the database differ"));
  CHECK(problem_after("PRAGMA user_version=10")
            .starts_with("the tables or indexes of the database differ"));
}

TEST_CASE("the background verification continues across a migration and reads the new tables") {
  MigratingNode node;
  node.fill(600);
  node.configure(3, 3);
  const auto scan_for = [&](int steps) {
    for (int i = 0; i < steps; ++i) node.step();
  };
  node.replica().store().watch_files({.first_scan_delay = {}});
  REQUIRE(node.flush());  // The scan has started, and has not reached `notes` yet.
  node.configure(4, 4);
  scan_for(10);
  REQUIRE(node.flush());
  CHECK_FALSE(node.replica().is_damaged());

  node.tamper("UPDATE remarks SET author='x'");
  node.replica().store().watch_files({.first_scan_delay = {}});
  scan_for(10);
  REQUIRE(node.replica().is_damaged());
  CHECK(node.replica().storage_problems().state_damage.find("table remarks") != std::string::npos);
}

TEST_CASE("a backup in any format is verified and restored without being migrated") {
  sqlite::PosixFileSystem files;
  MigratingNode source;
  source.fill();
  for (const std::uint32_t version : {2U, 3U, 4U}) {
    source.configure(version, version);
    const base::Bytes backup = source.snapshot().bytes;
    REQUIRE(std::cmp_equal(format_of_copy(backup), 6 + version));
    const TemporaryDirectory directory;
    server::NodeSpec spec;
    spec.data_dir = directory.path();
    spec.command_version = 4;
    spec.migrations = test_migrations;
    const std::filesystem::path draft = server::restoration_draft(spec.data_dir);
    files.open(draft, sqlite::FileMode::create_new)->write_at(0, backup);

    auto checked = state::check_backup(files, draft, test_migrations);
    REQUIRE(checked.has_value());
    CHECK(checked->loaded.state_machine.digest() == source.digest());
    CHECK((files.open(draft, sqlite::FileMode::read)->read_at(0, backup.size() + 1) == backup));
    // restore_directory() also starts a node on the restored data and compares its digest.
    REQUIRE(server::restore_directory(files, std::move(*checked), spec, 1, 1, {.size = 100})
                .has_value());
    const auto restored = state::Database::open(files, spec.data_dir / "state.db",
                                                sqlite::Check::now, test_migrations);
    CHECK((*restored)->format() == format_of_copy(backup));
  }
}
