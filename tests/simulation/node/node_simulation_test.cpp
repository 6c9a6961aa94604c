// Seeds of whole nodes without a violation, and the same trace from the same seed. The canaries are
// the mutants of tests/mutants/node.txt, which tools/mutants runs.
#include "node_simulation.hpp"

#include <doctest/doctest.h>
#include <fmt/ranges.h>
#include <set>

#include "base/coverage.hpp"
#include "scripts/scripts.hpp"
#include "tests/unit/rounds.hpp"

using namespace simulation;

namespace {

Outcome run(std::uint64_t seed, Time duration) {
  SimulationOptions options;
  options.seed = seed;
  options.duration = duration;
  return simulate_nodes(options);
}

}  // namespace

TEST_CASE("twenty clusters of whole nodes keep every invariant and live after the faults") {
  Statistics sum;
  for (std::uint64_t seed = 1; seed <= unit::of_clusters(20u); ++seed) {
    INFO("replay: build/tools/simulate --level node --seed " << seed << " --trace");
    const Outcome outcome = run(seed, 120 * second);
    if (outcome.failure)
      FAIL_CHECK(outcome.failure->invariant << ": " << outcome.failure->text << "\n"
                                            << outcome.failure->trace_tail);
    sum.elections += outcome.statistics.elections;
    sum.crashes += outcome.statistics.crashes;
    sum.membership_changes += outcome.statistics.membership_changes;
    sum.snapshots += outcome.statistics.snapshots;
    sum.backups += outcome.statistics.backups;
    sum.reads += outcome.statistics.reads;
    sum.writes += outcome.statistics.writes;
    sum.refused += outcome.statistics.refused;
    sum.updated += outcome.statistics.updated;
    sum.set_back += outcome.statistics.set_back;
    sum.gone_apart += outcome.statistics.gone_apart;
  }
  if (unit::is_short) return;
  // What the run of all twenty is worth: enough must have happened in it.
  CHECK(sum.elections >= 100);
  CHECK(sum.crashes >= 150);
  CHECK(sum.membership_changes >= 50);
  CHECK(sum.snapshots >= 5);
  CHECK(sum.backups >= 20);
  CHECK(sum.reads >= 1000);
  CHECK(sum.writes >= 2000);
  CHECK(sum.refused >= 10);
  CHECK(sum.updated >= 15);
  CHECK(sum.set_back >= 2);
  CHECK(sum.gone_apart >= 2);
  constexpr auto in_failover = base::coverage::Situation::grant_change_in_failover;
  CHECK(base::coverage::counts[static_cast<std::size_t>(in_failover)] >= 5);
}

TEST_CASE("a power cut does not bring back a loss from which the log has recovered") {
  const Outcome outcome = run(256181043, 120 * second);
  if (outcome.failure) FAIL_CHECK(outcome.failure->text << "\n" << outcome.failure->trace_tail);
}

TEST_CASE("a leader that expects a change of voters does not repeat a failed write at once") {
  const Outcome outcome = run(892860956, 120 * second);
  if (outcome.failure) FAIL_CHECK(outcome.failure->text << "\n" << outcome.failure->trace_tail);
}

TEST_CASE("a node that is killed while it writes raft.last still notices flipped bits in its log") {
  const Outcome outcome = run(848402884, 120 * second);
  if (outcome.failure) FAIL_CHECK(outcome.failure->text << "\n" << outcome.failure->trace_tail);
}

TEST_CASE("a node may regain the entries behind a damaged frame of its write-ahead log") {
  const Outcome outcome = run(526533127, 120 * second);
  if (outcome.failure) FAIL_CHECK(outcome.failure->text << "\n" << outcome.failure->trace_tail);
}

TEST_CASE("nodes that are rolled back apart from the others receive no earlier message") {
  const Outcome outcome = run(40, 120 * second);
  if (outcome.failure) FAIL_CHECK(outcome.failure->text << "\n" << outcome.failure->trace_tail);
}

TEST_CASE("the same seed of whole nodes gives the same trace, another seed another one") {
  const Outcome first = run(7, 60 * second);
  const Outcome again = run(7, 60 * second);
  CHECK(first.trace_hash == again.trace_hash);
  CHECK(first.events == again.events);
  CHECK(first.trace_hash != run(8, 60 * second).trace_hash);
}

TEST_CASE("a fault of whole nodes that is left out does not change the plan of the others") {
  const auto plan = plan_node_faults(3, 100 * second);
  const auto longer = plan_node_faults(3, 200 * second);
  REQUIRE(plan.size() > 5);
  REQUIRE(longer.size() > plan.size());
  for (std::size_t i = 0; i < plan.size(); ++i) CHECK(plan[i].salt == longer[i].salt);
}

TEST_CASE("a rolled-back pair mixes the histories only without the random step of the term") {
  simulation::NodeScript script =
      simulation::scripts_named("rolled_back_pair_crashes_after_election").at(0);
  const auto failures = [&script] {
    std::set<std::string> invariants;
    for (std::uint64_t seed = 1; seed <= script.variants; ++seed) {
      simulation::SimulationOptions options;
      options.seed = seed;
      if (const auto failure = run_script(script, options).failure)
        invariants.insert(failure->invariant);
    }
    return fmt::format("{}", fmt::join(invariants, " "));
  };
  CHECK(failures() == "");
  script.configure = [](simulation::NodeSettings& settings) {
    settings.driver.core.cold_term_step_max = 1;
  };
  CHECK(failures() == "histories_never_mix");
}
