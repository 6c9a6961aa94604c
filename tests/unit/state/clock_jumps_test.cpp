// Tests that corrections of the clock are stored, and that retention does not count them as age.
#include <doctest/doctest.h>

#include "helpers.hpp"
#include "state/database/database.hpp"

namespace clock_jumps {
namespace {

using namespace state_test;

constexpr ipam::TimeMs day = 86'400'000;

struct DatedLog {
  void write(ipam::CommandBody body) {
    const ipam::Applied applied =
        machine.apply(ipam::Revision(++position.index), stamp, {"system", std::move(body)});
    position.command_version = ipam::command_version_latest;
    database->append(machine.counters(), position, applied.changes);
    stamp = machine.counters().now + machine.counters().set_back;
  }
  void pass(int days) {
    stamp += days * day;
    write(ipam::RecordEvent{"probe", "cluster", ""});
  }
  void jump(int days) { write(ipam::StepClock{days * day, days < 0}); }

  // Returns how many entries a retention of 90 days deletes. The history must end there too.
  std::uint64_t old_entries() const {
    const ipam::TimeMs limit = machine.counters().now - 90 * day;
    const auto old = std::get<std::vector<ipam::AuditEntry>>(
        database->query(ipam::AuditQuery{.until = limit, .discounts_jumps = true}));
    database->forget_history(limit, 100);
    const auto known = database->query(ipam::RevisionQuery{ipam::Revision(1)});
    CHECK(std::get<ipam::KnownRevision>(known).oldest.value() == old.size());
    return old.size();
  }

  TemporaryDirectory directory;
  std::unique_ptr<state::Database> database =
      *state::Database::open(files, directory.path() / "state.db");
  ipam::StateMachine machine;
  state::Position position;
  ipam::TimeMs stamp = 20'000 * day;
};

}  // namespace

TEST_CASE_FIXTURE(DatedLog, "only the time before and after a jump counts as age") {
  pass(0);
  pass(50);
  SUBCASE("forward") { jump(500); }
  SUBCASE("back and forward again") {
    jump(-500);
    jump(500);
  }
  pass(39);
  CHECK(old_entries() == 0);
  pass(2);
  CHECK(old_entries() == 1);
}

TEST_CASE_FIXTURE(DatedLog, "a step back ages nothing and survives a restart") {
  pass(0);
  SUBCASE("after a recorded jump") { jump(500); }
  SUBCASE("after a start with a wrong clock") { pass(500); }
  jump(-500);
  CHECK(old_entries() == 0);
  pass(91);
  CHECK(old_entries() == 3);
  database->commit();
  database.reset();
  database = *state::Database::open(files, directory.path() / "state.db");
  CHECK(database->load()->state_machine.counters().set_back == 500 * day);
  CHECK(std::get<ipam::Verification>(database->query(ipam::VerifyQuery{})).intact);
}

}  // namespace clock_jumps
