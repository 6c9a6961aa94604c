// mutants: puts every known bug into the code, one after the other, and runs seeds until an
// invariant notices it. Prints a row for each; fails where one survives or dies of anything else.
//   build/tools/mutants [--level core|node] [--seeds N] [--minutes N] [--jobs N] [--known FILE]
//                       [NAME…]
// Each line of FILE names a mutant and its killer: a seed, a script or a scenario file. A seed is
// tried before the others, whereas a script or a scenario has to kill the mutant.
#include <fmt/format.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <map>
#include <optional>
#include <sstream>
#include <string>
#include <vector>

#include "mutants.hpp"
#include "node/node_simulation.hpp"
#include "node/scripts/scripts.hpp"
#include "scenario.hpp"
#include "simulation.hpp"

namespace {

using namespace simulation;

struct Arguments {
  std::uint64_t seeds = 2000;
  unsigned minutes = 0;  // 0: 5, and 2 of whole nodes
  std::uint64_t jobs = 1;  // so many seeds at a time
  bool nodes = false;  // --level node
  std::vector<std::string> mutants;
  std::map<std::string, std::string> known;  // killers, by mutant
};

struct Verdict {
  std::string invariant;  // empty: it survived
  std::string killer;
  double wall_s = 0;
};

std::map<std::string, std::string> read_known(const char* path) {
  std::ifstream file(path);
  if (!file) {
    fmt::print(stderr, "cannot read {}\n", path);
    std::exit(2);
  }
  std::map<std::string, std::string> known;
  for (std::string line; std::getline(file, line);) {
    std::string mutant;
    std::string killer;
    if (std::istringstream(line) >> mutant >> killer) known[mutant] = killer;
  }
  return known;
}

Arguments parse(int count, char** words) {
  Arguments arguments;
  for (int i = 1; i < count; ++i) {
    const std::string word = words[i];
    if ((word == "--seeds" || word == "--minutes" || word == "--jobs") && i + 1 < count) {
      const auto value = std::strtoull(words[++i], nullptr, 10);
      if (word == "--seeds")
        arguments.seeds = value;
      else if (word == "--jobs")
        arguments.jobs = std::max<std::uint64_t>(1, value);
      else
        arguments.minutes = static_cast<unsigned>(value);
    } else if (word == "--level" && i + 1 < count) {
      arguments.nodes = std::string(words[++i]) == "node";
    } else if (word == "--known" && i + 1 < count) {
      arguments.known = read_known(words[++i]);
    } else {
      arguments.mutants.push_back(word);
    }
  }
  const auto every = arguments.nodes ? every_node_mutant() : every_mutant();
  if (arguments.minutes == 0) arguments.minutes = arguments.nodes ? 2 : 5;
  if (arguments.mutants.empty()) arguments.mutants = every;
  for (const std::string& mutant : arguments.mutants) {
    if (std::find(every.begin(), every.end(), mutant) != every.end()) continue;
    fmt::print(stderr, "no such mutant: {}; simulate --list-mutants lists them\n", mutant);
    std::exit(2);
  }
  return arguments;
}

bool is_seed(const std::string& killer) {
  return killer.find_first_not_of("0123456789") == std::string::npos;
}

// Returns the invariant that the mutant violates, or "-".
std::string try_killer(const std::string& mutant, const std::string& killer,
                       const Arguments& arguments) {
  SimulationOptions options;
  options.duration = arguments.minutes * 60 * second;
  put_in(mutant, options);
  if (is_seed(killer)) {
    options.seed = std::stoull(killer);
    const Outcome outcome = arguments.nodes ? simulate_nodes(options) : simulate(options);
    return outcome.failure ? outcome.failure->invariant : "-";
  }
  if (killer.ends_with(".txt")) {
    std::stringstream text;
    text << std::ifstream(killer).rdbuf();
    const auto result = run_scenario(parse_scenario(killer, text.str()), options.mutant, nullptr);
    return result.broke.empty() ? "-" : result.broke;
  }
  for (const NodeScript& script : scripts_named(killer))
    for (options.seed = 1; options.seed <= script.variants; ++options.seed) {
      const auto failure = run_script(script, options).failure;
      if (failure && failure->invariant != script_is_stuck) return failure->invariant;
    }
  return "-";
}

// In a process of its own, for an assertion ends it.
struct RunningSeed {
  pid_t process;
  int answer;  // a file descriptor
};

RunningSeed start(const std::string& mutant, const std::string& killer,
                  const Arguments& arguments) {
  int ends[2];
  if (pipe(ends) != 0) std::abort();
  std::fflush(nullptr);
  const pid_t child = fork();
  if (child < 0) std::abort();
  if (child == 0) {
    close(ends[0]);
    if (std::freopen("/dev/null", "w", stderr) == nullptr) std::abort();
    const std::string name = try_killer(mutant, killer, arguments);
    _exit(write(ends[1], name.data(), name.size()) > 0 ? 0 : 1);
  }
  close(ends[1]);
  return {child, ends[0]};
}

// Gives the invariant, "-" for none.
std::string wait_for(const RunningSeed& run) {
  char buffer[128];
  const ssize_t size = read(run.answer, buffer, sizeof buffer);
  close(run.answer);
  int status = 0;
  waitpid(run.process, &status, 0);
  return size > 0 ? std::string(buffer, static_cast<std::size_t>(size)) : "assertion";
}

double seconds_since(std::chrono::steady_clock::time_point begin) {
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
}

// Runs the known killers, `jobs` at a time. A mutant that survives its seed gets no verdict yet.
std::map<std::string, Verdict> try_known_killers(const Arguments& arguments) {
  struct Trial {
    std::string mutant;
    RunningSeed run;
    std::chrono::steady_clock::time_point begin;
  };
  std::map<pid_t, Trial> running;
  std::map<std::string, Verdict> verdicts;
  const auto finish_one = [&] {
    siginfo_t ended{};
    if (waitid(P_ALL, 0, &ended, WEXITED | WNOWAIT) != 0) std::abort();
    const Trial trial = running.at(ended.si_pid);
    running.erase(ended.si_pid);
    const std::string invariant = wait_for(trial.run);
    const std::string& killer = arguments.known.at(trial.mutant);
    if (invariant == "-" && is_seed(killer)) return;
    verdicts[trial.mutant] = {invariant == "-" ? "" : invariant, killer,
                              seconds_since(trial.begin)};
  };
  for (const std::string& mutant : arguments.mutants) {
    if (!arguments.known.contains(mutant)) continue;
    if (running.size() == arguments.jobs) finish_one();
    const RunningSeed run = start(mutant, arguments.known.at(mutant), arguments);
    running[run.process] = {mutant, run, std::chrono::steady_clock::now()};
  }
  while (!running.empty()) finish_one();
  return verdicts;
}

Verdict search_seeds(const std::string& mutant, const Arguments& arguments) {
  const auto begin = std::chrono::steady_clock::now();
  Verdict verdict;
  std::uint64_t seeds = 0;
  while (verdict.invariant.empty() && seeds < arguments.seeds) {
    std::vector<RunningSeed> runs;
    for (std::uint64_t job = 1; job <= arguments.jobs; ++job)
      runs.push_back(start(mutant, std::to_string(seeds + job), arguments));
    for (const RunningSeed& run : runs) {  // the lowest seed decides, however many run at a time
      const std::string invariant = wait_for(run);
      if (!verdict.invariant.empty()) continue;
      verdict.killer = std::to_string(++seeds);
      if (invariant != "-") verdict.invariant = invariant;
    }
  }
  verdict.wall_s = seconds_since(begin);
  return verdict;
}

}  // namespace

int main(int count, char** words) {
  const Arguments arguments = parse(count, words);
  std::size_t failures = 0;
  const auto known = try_known_killers(arguments);
  fmt::print("{:34} {:32} {:32} {:>8}\n", "mutant", "invariant", "killer", "wall s");
  for (const std::string& mutant : arguments.mutants) {
    const Verdict verdict =
        known.contains(mutant) ? known.at(mutant) : search_seeds(mutant, arguments);
    const bool killed = !verdict.invariant.empty() && verdict.invariant != "assertion";
    if (!killed) ++failures;
    fmt::print("{:34} {:32} {:32} {:>8.1f}\n", mutant,
               verdict.invariant.empty() ? "SURVIVED" : verdict.invariant, verdict.killer,
               verdict.wall_s);
    std::fflush(stdout);
  }
  fmt::print("mutants={} killed={}\n", arguments.mutants.size(),
             arguments.mutants.size() - failures);
  return failures == 0 ? 0 : 1;
}
