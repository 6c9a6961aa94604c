// Types that describe a run, shared by both simulators.
#pragma once

#include <fmt/format.h>

#include "simulation.hpp"
#include "violation.hpp"

namespace simulation {

inline Time faults_until(Time duration) { return duration / 10 * 9; }

inline LinkQuality draw_quality(std::uint64_t seed, Time jitter_max) {
  base::Random random(seed ^ 0x6c696e6b);
  LinkQuality quality;
  if (random.chance(60)) quality.loss_permille = static_cast<unsigned>(random.below(40));
  if (random.chance(60)) quality.duplicate_permille = static_cast<unsigned>(random.below(30));
  quality.delay_max = quality.delay_min + random.below(jitter_max);
  return quality;
}

// Advances the time to the next event and returns it, or postpones it if its machine is paused. A
// paused machine gets its delayed events in order when it resumes. Delayed messages are dropped if
// its process has restarted.
std::optional<Event> next_event(auto& world, auto machine_of) {
  ASSERT(!world.events.empty());
  const Event event = world.events.pop();
  world.now = event.at;
  const auto* const machine =
      event.node && event.kind != EventKind::restart ? machine_of(event.node) : nullptr;
  if (machine == nullptr || machine->paused_until <= world.now) return event;
  world.events.push(machine->paused_until, event.kind, event.node, event.a,
                    event.kind == EventKind::deliver ? machine->generation() : event.b);
  return std::nullopt;
}

// Calls run(), which ends early if an invariant is violated.
Outcome outcome_of(auto& world, auto run) {
  Outcome outcome;
  try {
    run();
  } catch (const Violation& violation) {
    outcome.failure = {violation.invariant, violation.what(), world.trace.tail(40), world.now};
  }
  outcome.statistics = world.statistics;
  outcome.statistics.membership_changes = world.invariants.configurations_committed();
  outcome.simulated = world.now;
  outcome.trace_hash = world.trace.hash();
  return outcome;
}

// Calls begin(), and then dispatch(event) for each event until dispatch() returns false.
Outcome run_events(auto& world, auto begin, auto machine_of, auto dispatch) {
  std::uint64_t events = 0;
  Outcome outcome = outcome_of(world, [&] {
    begin();
    for (bool goes_on = true; goes_on; ++events)
      if (const auto event = next_event(world, machine_of)) goes_on = dispatch(*event);
  });
  outcome.events = events;
  return outcome;
}

// Minimizes a failing run. Returns the indexes of the faults, out of the seed's `count`, that are
// needed to violate the invariant.
inline std::vector<std::size_t> faults_needed(Outcome (*simulate)(const SimulationOptions&),
                                              SimulationOptions attempt, std::size_t count,
                                              const std::string& invariant, std::size_t runs_max) {
  attempt.trace_out = nullptr;
  return minimise(count, runs_max, [&](const std::vector<bool>& skipped) {
    attempt.skipped_faults = skipped;
    const Outcome outcome = simulate(attempt);
    return outcome.failure && outcome.failure->invariant == invariant;
  });
}

std::string describe_plan(const auto& plan, const std::vector<std::size_t>& numbers) {
  std::string text;
  for (const std::size_t number : numbers) {
    const auto& fault = plan[number];
    text += fmt::format("  #{} at {}.{:03} s {} for {} ms\n", number, fault.at / second,
                        fault.at % second / millisecond, name_of(fault.kind),
                        fault.duration / millisecond);
  }
  return text;
}

}  // namespace simulation
