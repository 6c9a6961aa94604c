// Records the log of one command version with the state machine of this source tree (README.md).
#include <fmt/format.h>

#include <cstdlib>

#include "random_commands.hpp"

namespace released_logs {
namespace {

constexpr std::uint64_t run_count = 26;  // The file then has about 500 kB.
constexpr std::uint64_t entries_per_run = 400;
constexpr std::uint64_t entries_before_upgrade = 100;
constexpr std::uint64_t oldest_encodable_version = 5;

// The step may be negative, because the clock of a new leader may be behind.
TimeMs time_step(base::Random& random) {
  constexpr std::array<TimeMs, 6> steps = {-2000, 1000, 30'000, 30'000, 600'000, 7'200'000};
  if (random.chance(88)) return 0;
  return random.chance(3) ? TimeMs{20} * 86'400'000 : steps[random.below(steps.size())];
}

void record_run(CommandVersion latest, std::uint64_t seed, std::vector<Entry>& entries) {
  base::Random random(seed);
  const auto first = static_cast<CommandVersion>(
      random.chance(50) ? latest : random.between(oldest_encodable_version, latest));
  StateMachine state;
  RandomCommands commands(state, random);
  TimeMs time = 1'705'314'600'000;  // 2024-01-15T10:30:00Z
  for (Revision revision(1); revision.value() <= entries_per_run; ++revision) {
    const CommandVersion version = revision.value() <= entries_before_upgrade ? first : latest;
    const base::Bytes bytes = encode(commands.next(version), version).value();
    const Command command = decode_command(bytes).value().command;
    const Applied applied = state.apply(revision, time, command, version);
    entries.push_back({revision, time, bytes, result_of(state, revision, applied)});
    commands.learn(revision, applied);
    time = state.counters().now + time_step(random);
  }
}

}  // namespace
}  // namespace released_logs

int main(int argc, char** argv) try {
  using namespace released_logs;
  const std::uint64_t version = argc == 3 ? std::strtoull(argv[1], nullptr, 10) : 0;
  if (version < oldest_encodable_version || version > kind_counts.size()) {
    fmt::print(stderr, "usage: record_log VERSION FILE\nVERSION must be listed in kind_counts.\n");
    return 2;
  }
  std::vector<Entry> entries;
  for (std::uint64_t run = 1; run <= run_count; ++run)
    record_run(static_cast<CommandVersion>(version), 1000 * version + run, entries);
  write_log(argv[2], entries);
  fmt::print("recorded {} entries in {}\n", entries.size(), argv[2]);
  return 0;
} catch (const std::exception& error) {
  fmt::print(stderr, "{}\n", error.what());
  return 1;
}
