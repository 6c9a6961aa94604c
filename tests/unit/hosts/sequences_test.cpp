// Tries the fixed operations on the tiny plans: in pairs, in triples and among random requests.
#include <fmt/ranges.h>

#include <chrono>

#include "report.hpp"
#include "tests/unit/rounds.hpp"

using namespace hosts;

namespace {

// The longer pause ends a lease of the tiny plans, but none of their quarantines.
constexpr std::array<ipam::TimeMs, 2> pauses_ms = {1000, 1'200'000};

// Checks that a dry run names the same addresses as the operation that was just performed.
void check_dry_run(Driver& driver, const Driver::Checkpoint& start, const Operation& operation) {
  const Warnings warnings = driver.last_warnings();
  const bool is_netbox = operation.text.contains("/api/ipam/");
  if (warnings == Warnings() || is_netbox) return;
  driver.rewind(start);
  driver.perform(operation, [](http::Request& request, Intent& intent) {
    set_option(request, intent, "dry_run", true);
  });
  if (driver.last_warnings() != warnings)
    throw Violation("dry run names other addresses", "compare its warnings with the write's");
}

// A seed stands for a plan and for all operations of a sequence but the last, each with its pause.
class Sequences {
 public:
  explicit Sequences(int length, ipam::CommandVersion version = ipam::command_version_latest)
      : length_(length), version_(version) {}

  std::uint64_t seed_count() const {
    std::uint64_t count = tiny_plans().size();
    for (int step = 1; step < length_; ++step) count *= all_operations().size() * pauses_ms.size();
    return count;
  }

  // Tries every operation at the end of the sequence.
  void run(std::uint64_t seed) {
    Driver driver(seed, version_);
    bool is_new = false;
    if (!report.passes(driver, seed, [&] { is_new = begin(driver, seed); }) || !is_new) return;
    const Driver::Checkpoint start = driver.checkpoint();
    for (const Operation& last : all_operations()) {
      ++tried;
      bool has_written = true;
      report.passes(driver, seed, [&] {
        has_written = driver.perform(last);
        if (has_written) check_dry_run(driver, start, last);
      });
      if (has_written) driver.rewind(start);
    }
  }

  Report report;
  std::uint64_t tried = 0;

 private:
  // Returns false if an operation was refused, or if another seed has led through the same states.
  bool begin(Driver& driver, std::uint64_t seed) {
    // Multiplying by a large prime permutes the seeds, so any part of them is a fair sample.
    std::uint64_t digits = seed % seed_count() * 1'000'003 % seed_count();
    const auto next = [&digits](const auto& choices) -> const auto& {
      return choices[std::exchange(digits, digits / choices.size()) % choices.size()];
    };
    driver.set_up(next(tiny_plans()));
    std::vector<std::uint64_t> digests{driver.digest()};
    for (int step = 1; step < length_; ++step) {
      driver.take_exports();
      if (!driver.perform(next(all_operations()))) return false;
      driver.pass_time(next(pauses_ms));
      digests.push_back(driver.digest());
    }
    return known_.insert(digests).second;
  }

  const int length_;
  const ipam::CommandVersion version_;
  std::set<std::vector<std::uint64_t>> known_;
};

void run_mixed(Report& report, std::uint64_t seed) {
  Driver driver(seed, ipam::command_version_latest);
  report.passes(driver, seed, [&] {
    driver.set_up(tiny_plans()[seed % tiny_plans().size()]);
    for (int step = 0; step < 20; ++step) {
      driver.perform_any();
      driver.step();
    }
  });
}

// The search can take a minute, so it begins with the seeds that it reported last time. A new
// operation changes their meaning, and the test then reports the new ones.
void check_pairs_find(ipam::CommandVersion version, const std::set<std::string>& wanted,
                      const std::vector<std::uint64_t>& known_seeds) {
  Sequences pairs(2, version);
  const auto found_count = [&] {
    return std::ranges::count_if(
        wanted, [&](const std::string& rule) { return pairs.report.rules.contains(rule); });
  };
  for (const std::uint64_t seed : known_seeds) pairs.run(seed);
  for (std::uint64_t seed = 1; seed <= pairs.seed_count(); ++seed) {
    const auto before = found_count();
    if (before == std::ssize(wanted)) break;
    pairs.run(seed);
    if (found_count() > before) MESSAGE("add ", seed, " to the known seeds");
  }
  CHECK_MESSAGE(found_count() == std::ssize(wanted),
                fmt::format("found: {}", fmt::join(pairs.report.rules, ", ")));
}

}  // namespace

TEST_CASE("pairs of operations free only what they declare") {
  Sequences pairs(2);
  pairs.report.run_seeds(unit::rounds(pairs.seed_count()), "pairs*",
                         [&](std::uint64_t seed) { pairs.run(seed); });
  MESSAGE(pairs.tried, " pairs of ", all_operations().size(), " operations");
}

TEST_CASE("triples of operations free only what they declare" * doctest::skip()) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(10);
  Sequences triples(3);
  std::uint64_t seeds = 0;
  triples.report.run_seeds(triples.seed_count(), "triples*", [&](std::uint64_t seed) {
    if (std::chrono::steady_clock::now() > deadline) return;
    triples.run(seed);
    ++seeds;
  });
  MESSAGE(triples.tried, " triples from ", seeds, " of ", triples.seed_count(), " seeds");
}

TEST_CASE("long sequences of operations free only what they declare") {
  Report report;
  report.run_seeds(long_sequences().size(), "long*", [&](std::uint64_t seed) {
    const std::vector<Operation>& sequence = long_sequences()[(seed - 1) % long_sequences().size()];
    Driver driver(seed, ipam::command_version_latest);
    report.passes(driver, seed, [&] {
      for (std::size_t step = 0; step + 1 < sequence.size(); ++step) {
        driver.take_exports();
        driver.set_up({sequence[step]});
      }
      driver.pass_time(pauses_ms[0]);
      const Driver::Checkpoint start = driver.checkpoint();
      if (driver.perform(sequence.back())) check_dry_run(driver, start, sequence.back());
    });
  });
}

TEST_CASE("mixed runs of operations and random requests free only what they declare") {
  Report report;
  report.run_seeds(unit::rounds(200U), "mixed*",
                   [&](std::uint64_t seed) { run_mixed(report, seed); });
}

TEST_CASE("an export may bring back the hosts that a restore lost") {
  Report report;
  run_mixed(report, 813121867);
  report.check("mixed*");
}

// Command version 4 keeps these faults, so that old Raft logs replay unchanged.
TEST_CASE("the pairs find the faults of command version 4") {
  check_pairs_find(
      4,
      {"gateway freed", "quarantine period shortened", "observation forgotten", "lease shortened"},
      {1, 15, 475});
}

// Command version 12 vacates nothing, so it stands for a server without that function.
TEST_CASE("the pairs find the addresses that command version 12 does not vacate") {
  check_pairs_find(12,
                   {"former gateway not vacated", "former pool address not vacated",
                    "moved host's address not vacated"},
                   {1});
}
