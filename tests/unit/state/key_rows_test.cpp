// Tests the tables of idempotency keys and the migration that adds them.
#include "helpers.hpp"
#include "ipam/model/outcome_codec.hpp"
#include "state/database.hpp"

using namespace state_test;

TEST_CASE("keys of both versions survive the migration, a clock correction and a restart") {
  const TemporaryDirectory directory;
  ipam::StateMachine machine;
  state::Position position;
  std::unique_ptr<state::Database> database;
  // Each command runs on a state machine that was loaded from the file.
  const auto write = [&](ipam::CommandVersion version, ipam::TimeMs now, const ipam::Command& one) {
    database.reset();
    database = state::Database::open(files, directory.path() / "state.db").value();
    const std::uint64_t digest = machine.digest();
    machine = std::move(database->load().value().state_machine);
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
  CHECK_THROWS_WITH(database->query(query), "row 2 of table outcomes is missing");
}
