// Tests the tables of idempotency keys and the migration that adds them.
#include <map>

#include "helpers.hpp"
#include "ipam/model/outcome_codec.hpp"
#include "state/database/database.hpp"
#include "state/tables/key_records.hpp"
#include "tests/unit/rounds.hpp"

using namespace state_test;

namespace {

// Writes idempotency keys to a database in the latest format, and tracks what the database should
// hold.
struct KeyFile {
  KeyFile() { database->migrate(ipam::command_version_latest); }

  void append(ipam::Change change) {
    ++position.index;
    database->append({}, position, {std::move(change)});
  }
  void store(std::size_t text_bytes) {
    const ipam::Revision revision(position.index + 1);
    const ipam::Error error{ipam::ErrorCode::network_full, std::string(text_bytes, 'x')};
    const ipam::KeyRecord record{revision, {revision.value(), 1}, "red", 7, 60, -5,
                                 ipam::encode_outcome(error)};
    expected[revision] = record;
    append(ipam::KeyStored{record});
  }
  void remove(ipam::Revision revision) {
    expected.erase(revision);
    append(ipam::KeyRemoved{revision});
  }
  std::string outcome_of(ipam::Revision revision) const {
    return std::get<ipam::EncodedOutcome>(database->query(ipam::OutcomeQuery{revision})).bytes;
  }
  std::map<ipam::Revision, ipam::KeyRecord> stored() const {
    std::map<ipam::Revision, ipam::KeyRecord> found;
    sqlite::Statement rows = database->connection().prepare("SELECT records FROM outcomes");
    while (rows.step())
      CHECK(state::read_key_records(rows.blob(0), [&found](const state::StoredKey& key) {
        (found[key.record.revision] = key.record).outcome = key.outcome;
      }));
    return found;
  }
  std::int64_t rows() const {
    return database->connection().integer("SELECT count(*) FROM outcomes");
  }

  TemporaryDirectory directory;
  std::unique_ptr<state::Database> database =
      *state::Database::open(files, directory.path() / "state.db");
  state::Position position;
  std::map<ipam::Revision, ipam::KeyRecord> expected;
};

}  // namespace

TEST_CASE("keys of both versions survive the migration, a clock correction and a restart") {
  const TemporaryDirectory directory;
  ipam::StateMachine machine;
  state::Position position;
  std::unique_ptr<state::Database> database;
  // Each command runs on a state machine that was loaded from the file.
  const auto write = [&](ipam::CommandVersion version, ipam::TimeMs now, const ipam::Command& one) {
    database.reset();
    database = *state::Database::open(files, directory.path() / "state.db");
    const std::uint64_t digest = machine.digest();
    machine = std::move(database->load()->state_machine);
    CHECK(machine.digest() == digest);
    ipam::Applied applied = machine.apply(ipam::Revision(++position.index), now, one, version);
    position.command_version = version;
    database->append(machine.counters(), position, applied.changes);
    database->commit();
    CHECK(std::get<ipam::Verification>(database->query(ipam::VerifyQuery{})).intact);
    return applied;
  };
  const ipam::Command old{"tester", ipam::CreateVrf{"old", ""}, {"old", 1, 60}};
  const ipam::Command recent{"tester", ipam::CreateVrf{"recent", ""}, {"recent", 2, 60}};
  const ipam::Applied first_old = write(2, 1000, old);
  CHECK(database->format() == state::format_first);
  const ipam::Applied first_recent = write(3, 1000, recent);
  CHECK(database->format() >= state::format_with_keys);
  write(3, 1000, {"system", ipam::StepClock{100'000}});

  CHECK(write(3, 160'999, old).outcome == first_old.outcome);
  const ipam::OutcomeQuery query{write(3, 160'999, recent).first_revision};
  CHECK(std::get<ipam::EncodedOutcome>(database->query(query)).bytes ==
        ipam::encode_outcome(first_recent.outcome));

  write(3, 161'000, {"system", ipam::ExpireLeases{}});
  CHECK(machine.key_usage().keys == 0);
  CHECK_THROWS_WITH(database->query(query), "the key of revision 2 in table outcomes is missing");

  // An error of version 5 has a summary, and must count the same size after loading.
  const ipam::Applied refused = write(5, 161'000, recent);
  REQUIRE(std::holds_alternative<ipam::Error>(refused.outcome));
  const ipam::OutcomeQuery retry{write(5, 161'000, recent).first_revision};
  CHECK(ipam::decode_outcome(std::get<ipam::EncodedOutcome>(database->query(retry)).bytes) ==
        refused.outcome);
}

TEST_CASE("a key record is these bytes") {
  using namespace std::string_view_literals;
  base::Bytes bytes;
  state::append_key_record(bytes, {ipam::Revision(300), {1, 2}, "red", 3, 60, -1, "\x04"});
  CHECK(bytes == "\xac\x02\1\0\0\0\0\0\0\0\2\0\0\0\0\0\0\0\3red\3\0\0\0\0\0\0\0\x3c"
                 "\xff\xff\xff\xff\xff\xff\xff\xff\1\4"sv);
  const auto ignore = [](const state::StoredKey&) {};
  CHECK(state::read_key_records(bytes, ignore));
  CHECK_FALSE(state::read_key_records(bytes + bytes, ignore));
  for (std::size_t size = 1; size < bytes.size(); ++size)
    CHECK_FALSE(state::read_key_records(bytes.substr(0, size), ignore));
}

TEST_CASE("keys share rows, and a row is deleted with its last key") {
  KeyFile file;
  for (int i = 0; i < 1000; ++i) file.store(40);
  file.database->commit();
  CHECK(file.rows() > 10);
  CHECK(file.rows() < 30);
  while (!file.expected.empty()) file.remove(file.expected.begin()->first);
  file.database->commit();
  CHECK(file.rows() == 0);
}

TEST_CASE("keys of any size can be stored, read and removed in any order") {
  for (std::uint64_t seed = 1; seed <= unit::rounds(10U); ++seed) {
    CAPTURE(seed);
    base::Random random(seed);
    KeyFile file;
    const auto any_key = [&] {
      const auto place = static_cast<std::ptrdiff_t>(random.below(file.expected.size()));
      return std::next(file.expected.begin(), place)->second;
    };
    for (int step = 1; step <= 2000; ++step) {
      if (file.expected.empty() || random.below(5) < 3)
        file.store(random.below(random.below(50) == 0 ? 10'000 : 200));
      else
        file.remove(any_key().revision);
      if (!file.expected.empty()) {
        const ipam::KeyRecord key = any_key();
        REQUIRE(file.outcome_of(key.revision) == key.outcome);
      }
      if (random.below(200) > 0 && step < 2000) continue;
      file.database->commit();
      REQUIRE(file.stored() == file.expected);
    }
    CHECK(file.database->load()->state_machine.key_usage().keys == file.expected.size());
  }
}

TEST_CASE("removing a key does not give its damaged row a new checksum") {
  KeyFile file;
  file.store(10);
  file.store(10);
  file.database->commit();
  file.database->connection().execute("UPDATE outcomes SET crc=crc+1");
  file.remove(ipam::Revision(1));
  CHECK_THROWS_WITH(file.database->commit(), "row 2 of table outcomes: its checksum is wrong");
}
