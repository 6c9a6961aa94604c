// The model test for the main guarantee: no address and no VID is allocated while it is in use. The
// same model checks that a caller with grants changes only what the grants cover.
#include <doctest/doctest.h>
#include <fmt/ranges.h>

#include "report.hpp"
#include "tests/unit/rounds.hpp"

using namespace hosts;

namespace {

constexpr int steps_per_seed = 200;
constexpr std::uint64_t delegation_seeds = 130;

void run_randomly(Driver& driver) {
  driver.set_up();
  for (int step = 0; step < steps_per_seed; ++step) driver.step();
  driver.restart();
}

std::optional<Violation> first_violation(Driver& driver) {
  try {
    run_randomly(driver);
  } catch (const Violation& violation) {
    return violation;
  }
  return std::nullopt;
}

// Searches random runs for a state in which an attempt succeeds. reaches() calls `attempt` between
// random steps until `attempt` returns true, and moves on to other seeds if necessary.
class Sweep {
 public:
  explicit Sweep(Delegation delegation) : delegation_(delegation) {}

  bool reaches(const std::function<bool(Driver&)>& attempt) {
    constexpr int attempts_max = 20'000;
    constexpr int attempts_per_step = 4;
    for (int count = 1; count <= attempts_max; ++count) {
      if (!driver_ || steps_ == steps_per_seed) {
        driver_.emplace(++seed_, ipam::command_version_latest, delegation_);
        driver_->set_up();
        steps_ = 0;
      }
      INFO(driver_->trace());
      if (count % attempts_per_step == 0) {
        driver_->step();
        ++steps_;
      }
      try {
        if (attempt(*driver_)) return true;
      } catch (const NothingToDraw&) {
        continue;
      } catch (const Violation& violation) {
        FAIL(std::string(violation.what()));
      }
    }
    return false;
  }

 private:
  const Delegation delegation_;
  std::optional<Driver> driver_;
  std::uint64_t seed_ = 0;
  int steps_ = 0;
};

}  // namespace

TEST_CASE("hosts keep their addresses and networks their VIDs under random requests") {
  Report report;
  const auto run = [&](std::uint64_t seed) {
    Driver driver(seed, ipam::command_version_latest);
    report.passes(driver, seed, [&] { run_randomly(driver); });
  };
  report.run_seeds(unit::rounds(200U), "hosts*", run);
}

TEST_CASE("an undo may free a gateway that a subnet hid when the undone write added it") {
  Driver driver(848402884, ipam::command_version_latest);
  const std::optional<Violation> violation = first_violation(driver);
  if (violation) FAIL(std::string(violation->what()));
}

TEST_CASE("delegates change only what their grants cover under random requests") {
  std::map<std::string, int> writes;
  std::uint64_t seeds = 0;
  Report report;
  const auto run = [&](std::uint64_t seed) {
    Driver driver(seed, ipam::command_version_latest, Delegation::on);
    report.passes(driver, seed, [&] { run_randomly(driver); });
    for (const auto& [kind, count] : driver.delegated_writes()) writes[kind] += count;
    ++seeds;
  };
  report.run_seeds(unit::rounds(delegation_seeds), "delegates*", run);
  if (seeds < delegation_seeds) return;
  // Check that callers with grants also had successful writes. Otherwise, a server that refuses
  // everything would pass.
  for (const std::string kind :
       {"allocator person", "allocator token", "allocator POST /api/v1/allocations",
        "allocator POST /api/v1/allocations/{id}/release", "editor person", "editor token",
        "editor POST /api/v1/networks", "editor PATCH /api/v1/networks/{id}",
        "editor POST /api/v1/import", "editor POST /api/v1/transactions",
        "editor POST /api/v1/revisions/{id}/undo",
        "editor POST /api/ipam/prefixes/{id}/available-ips"})
    CHECK_MESSAGE(writes[kind] > 0, "no delegate succeeded with: ", kind);
}

TEST_CASE("the model finds the faults of a server that checks no grants") {
  std::set<std::string> missing = {"uncovered network changed",
                                   "uncovered allocation changed",
                                   "uncovered reservation changed",
                                   "uncovered observation changed",
                                   "delegate changed the catalog",
                                   "delegate changed a token or a grant",
                                   "allocator changed DNS or DHCP metadata",
                                   "allocator took an address that was not free",
                                   "allocator changed a protected allocation",
                                   "allocator created a label",
                                   "network joined a VLAN of another site",
                                   "coverage grew",
                                   "site or tenant changed"};
  for (std::uint64_t seed = 1; seed <= 3000 && !missing.empty(); ++seed) {
    Driver driver(seed, ipam::command_version_latest, Delegation::unchecked);
    if (const auto violation = first_violation(driver); violation && missing.erase(violation->kind))
      MESSAGE(seed, " ", violation->kind);
  }
  CHECK_MESSAGE(missing.empty(), fmt::format("not found: {}", fmt::join(missing, ", ")));
}

TEST_CASE("an undo follows a VLAN that another write renumbers while the undo is prepared") {
  Driver driver(9391, ipam::command_version_latest);
  INFO(driver.trace());
  if (const auto violation = first_violation(driver)) FAIL_CHECK(std::string(violation->what()));
}

TEST_CASE("an undo returns a reservation to the VRF from which it was moved") {
  Driver driver(259507363, ipam::command_version_latest);
  INFO(driver.trace());
  if (const auto violation = first_violation(driver)) FAIL_CHECK(std::string(violation->what()));
}

TEST_CASE("an undo keeps a network in a site's VLAN after a group of that name was renamed") {
  Driver driver(223, ipam::command_version_latest, Delegation::on);
  INFO(driver.trace());
  if (const auto violation = first_violation(driver)) FAIL_CHECK(std::string(violation->what()));
}

TEST_CASE("moves between VRFs and undos respect the observations and reservations around them") {
  for (const std::uint64_t seed : {1074U, 1304U, 1472U, 35775260U}) {
    Driver driver(seed, ipam::command_version_latest);
    INFO(driver.trace());
    if (const auto violation = first_violation(driver)) FAIL_CHECK(std::string(violation->what()));
  }
}

// This test proves that the oracle can detect bugs. It uses CommandVersion 3, whose known bugs are
// kept for compatibility with old Raft logs.
TEST_CASE("the model finds the faults of command version 3") {
  std::set<std::string> missing = {"quarantined address allocated", "observed address allocated",
                                   "lease shortened", "named VLAN lost"};
  // Finding each of these two bugs takes about a hundred seeds, so a short run skips them.
  if (!unit::is_short)
    missing.insert({"permanent allocation got an expiry", "network restored into another VLAN"});
  for (std::uint64_t seed = 1; seed <= 3000 && !missing.empty(); ++seed) {
    Driver driver(seed, 3);
    if (const auto violation = first_violation(driver)) missing.erase(violation->kind);
  }
  CHECK_MESSAGE(missing.empty(), fmt::format("not found: {}", fmt::join(missing, ", ")));
}

TEST_CASE("every write route of both APIs has exactly one generator") {
  std::multiset<std::string> routes;
  const auto add = [&routes](std::string_view prefix, std::span<const api::Route> table) {
    for (const api::Route& route : table) {
      // Skip the sign-in routes, because they change no address and the model has no sessions.
      // tests/unit/grants covers them.
      if (route.group == "sign-in") continue;
      if (route.pattern == "/export/xlsx") continue;  // It only converts its body.
      if (route.method != http::Method::get && route.method != http::Method::options)
        routes.insert(fmt::format("{} {}{}", http::to_string(route.method), prefix, route.pattern));
    }
  };
  add("/api/v1", api::route_table());
  add("/api", netbox::route_table());
  for (const Generator& generator : all_generators())
    CHECK_MESSAGE(routes.erase(generator.route()) == 1, "no such route: ", generator.route());
  CHECK_MESSAGE(routes.empty(), fmt::format("add generators for {}", fmt::join(routes, ", ")));
}

TEST_CASE("every generator writes requests that can succeed") {
  Sweep sweep(Delegation::on);
  for (const Generator& generator : all_generators()) {
    const auto succeeds = [&](Driver& driver) { return driver.send(generator, {}).has_succeeded; };
    CHECK_MESSAGE(sweep.reaches(succeeds), generator.route());
  }
}

TEST_CASE("a limited token cannot use a foreign object in any reference field") {
  Sweep sweep(Delegation::off);
  for (const Generator& generator : all_generators()) {
    if (generator.needs_delegation) continue;  // Only an admin can use these routes.
    // A transaction has dozens of fields, and some of them are rare.
    int draws_left = generator.pattern.ends_with("/transactions") ? 2000 : 200;
    std::set<std::string> fields;
    REQUIRE(sweep.reaches([&](Driver& driver) {
      do {
        fields.merge(driver.reference_fields(generator, {}));
      } while (--draws_left > 0);
      return true;
    }));
    for (const std::string& field : fields) {
      const auto is_sent = [&](Driver& driver) {
        return driver.send(generator, driver.limited_caller(), field).had_foreign_reference;
      };
      CHECK_MESSAGE(sweep.reaches(is_sent), generator.route(), " ", field);
    }
  }
}
