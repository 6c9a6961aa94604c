// The command line of the exhaustive search.
#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <ctime>
#include <fstream>
#include <stdexcept>

#include "base/text.hpp"
#include "tests/mutants/selection.hpp"
#include "tests/search/search.hpp"
#include "violation.hpp"

namespace search {
namespace {

constexpr std::string_view usage = R"(usage: explore WORD...       run one search
       explore --file FILE   run the search in each line of FILE

  ACTION=N       allow up to N of these steps: timeout, disconnect, heartbeat, write, read,
                 forward, restart, wipe, transfer, remove or lose
  delay=N        stall or resume a link or a disk up to N times (default: try every order)
  bootstrap      start with empty disks instead of a leader
  slow_disks     make each disk write a step
  skip_terms     let a process that has heard no leader raise its term by 2
  states=N       fail as unfinished after N states
  mutant=NAME    enable a bug from core.txt or search.txt in tests/mutants
  expect=NAME    succeed only if this property is violated
  replay=STEPS   take only these steps, and print them
)";

struct Job {
  Bounds bounds;
  mutants::Number mutant = mutants::none;
  std::string expected = "complete";
  std::string path;
};

mutants::Number parse_mutant(std::string_view wanted) {
  for (const auto level : {mutants::Level::core, mutants::Level::search})
    if (const mutants::Number number = mutants::number_of(wanted, level)) return number;
  throw std::invalid_argument(fmt::format("tests/mutants has no core mutant '{}'", wanted));
}

Job parse_job(std::string_view line) {
  Job job;
  for (const std::string_view word : base::split(line, " ")) {
    if (word.empty()) continue;
    const std::string_view name = word.substr(0, word.find('='));
    const std::string_view value = word.substr(std::min(name.size() + 1, word.size()));
    const std::uint32_t count = base::parse_integer<std::uint32_t>(value).value_or(0);
    const std::size_t action = std::ranges::find(action_names, name) - action_names.begin();
    if (word == "bootstrap")
      job.bounds.bootstraps = true;
    else if (word == "slow_disks")
      job.bounds.has_slow_disks = true;
    else if (word == "skip_terms")
      job.bounds.skips_terms = true;
    else if (name == "mutant")
      job.mutant = parse_mutant(value);
    else if (name == "expect")
      job.expected = value;
    else if (name == "replay")
      job.path = value;
    else if (name == "states" && count > 0)
      job.bounds.states_max = count;
    else if (action < budget_count && count > 0 && count <= UINT8_MAX)
      job.bounds.budgets.counts[action] = count;
    else
      throw std::invalid_argument(fmt::format("'{}' is not valid; see explore --help", word));
  }
  return job;
}

// Returns whether the result was the expected one.
bool run_line(std::string_view program, std::string_view line) {
  const Job job = parse_job(line);
  mutants::active = job.mutant;
  if (!job.path.empty()) {
    const Replay replayed = replay(job.bounds, job.path);
    const bool holds = replayed.violated.empty();
    fmt::print("{}violated: {}\n", replayed.trace, holds ? "nothing" : replayed.violated);
    return holds;
  }
  const std::clock_t begin = std::clock();
  const Verdict verdict = explore(job.bounds);
  fmt::print("{:20} {:9} states {:5.1f} s  {}\n", verdict.result, verdict.state_count,
             static_cast<double>(std::clock() - begin) / CLOCKS_PER_SEC, line);
  const bool is_expected = verdict.result == job.expected;
  if (!is_expected) fmt::print("FAILED: the expected result is {}\n", job.expected);
  if (verdict.path.empty()) return is_expected;

  const Replay replayed = replay(job.bounds, verdict.path);
  const bool is_reproduced = replayed.violated == verdict.result;
  if (is_expected && is_reproduced) return true;
  if (!is_reproduced) fmt::print("FAILED: the replay differs; check what fingerprint.cpp skips\n");
  fmt::print("{}replay: {} {} replay={}\n", replayed.trace, program, line, verdict.path);
  return false;
}

std::vector<std::string> read_searches(const std::string& path) {
  std::ifstream file(path);
  std::vector<std::string> lines;
  for (std::string line; std::getline(file, line);)
    if (!line.empty() && !line.starts_with('#')) lines.push_back(line);
  if (lines.empty()) throw std::invalid_argument("cannot read any search from " + path);
  return lines;
}

}  // namespace
}  // namespace search

int main(int count, char** arguments) try {
  const std::vector<std::string> words(arguments + 1, arguments + count);
  if (words.empty() || words[0] == "--help") {
    fmt::print("{}", search::usage);
    return words.empty() ? 2 : 0;
  }
  std::vector<std::string> lines = {words[0]};
  for (std::size_t at = 1; at < words.size(); ++at) lines[0] += " " + words[at];
  if (words.size() == 2 && words[0] == "--file") lines = search::read_searches(words[1]);
  bool has_passed = true;
  for (const std::string& line : lines) {
    has_passed = search::run_line(arguments[0], line) && has_passed;
    std::fflush(stdout);
  }
  return has_passed ? 0 : 1;
} catch (const simulation::Violation& violation) {
  fmt::print(stderr, "the first election violates {}; to get a trace, add: bootstrap timeout=1\n",
             violation.invariant);
  return 1;
} catch (const std::exception& error) {
  fmt::print(stderr, "{}\n", error.what());
  return 2;
}
