// mutants: puts every known bug into the code, one after the other, and runs seeds until an
// invariant notices it. Prints a row for each; fails where one survives or dies of anything else.
//   build/tools/mutants [--level core|node] [--seeds N] [--minutes N] [--jobs N] [--known FILE]
//                       [NAME…]
// FILE has the name of a mutant and a seed in each line: that one is tried before the others.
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
#include "simulation.hpp"

namespace {

using namespace simulation;

struct Arguments {
  std::uint64_t seeds = 2000;
  unsigned minutes = 0;  // 0: 5, and 2 of whole nodes
  std::uint64_t jobs = 1;  // so many seeds at a time
  bool nodes = false;  // --level node
  std::vector<std::string> mutants;
  std::map<std::string, std::uint64_t> known;  // seeds, by mutant
};

struct Verdict {
  std::string invariant;  // empty: it survived
  std::uint64_t seeds = 0;
  double wall_s = 0;
};

std::map<std::string, std::uint64_t> read_known(const char* path) {
  std::ifstream file(path);
  if (!file) {
    fmt::print(stderr, "cannot read {}\n", path);
    std::exit(2);
  }
  std::map<std::string, std::uint64_t> known;
  for (std::string line; std::getline(file, line);) {
    std::string mutant;
    std::uint64_t seed = 0;
    if (std::istringstream(line) >> mutant >> seed) known[mutant] = seed;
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

// In a process of its own, for an assertion ends it.
struct RunningSeed {
  pid_t process;
  int answer;  // a file descriptor
};

RunningSeed start(const std::string& mutant, std::uint64_t seed, const Arguments& arguments) {
  int ends[2];
  if (pipe(ends) != 0) std::abort();
  std::fflush(nullptr);
  const pid_t child = fork();
  if (child < 0) std::abort();
  if (child == 0) {
    close(ends[0]);
    if (std::freopen("/dev/null", "w", stderr) == nullptr) std::abort();
    SimulationOptions options;
    options.seed = seed;
    options.duration = arguments.minutes * 60 * second;
    put_in(mutant, options);
    const Outcome outcome = arguments.nodes ? simulate_nodes(options) : simulate(options);
    const std::string name = outcome.failure ? outcome.failure->invariant : "-";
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

// Runs the known seeds, `jobs` at a time, and returns the verdicts on the mutants that they kill.
std::map<std::string, Verdict> try_known_seeds(const Arguments& arguments) {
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
    if (invariant == "-") return;
    verdicts[trial.mutant] = {invariant, arguments.known.at(trial.mutant),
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
  while (verdict.invariant.empty() && verdict.seeds < arguments.seeds) {
    std::vector<RunningSeed> runs;
    for (std::uint64_t job = 1; job <= arguments.jobs; ++job)
      runs.push_back(start(mutant, verdict.seeds + job, arguments));
    for (const RunningSeed& run : runs) {  // the lowest seed decides, however many run at a time
      const std::string invariant = wait_for(run);
      if (!verdict.invariant.empty()) continue;
      ++verdict.seeds;
      if (invariant != "-") verdict.invariant = invariant;
    }
  }
  verdict.wall_s = seconds_since(begin);
  return verdict;
}

}  // namespace

int main(int count, char** words) {
  const Arguments arguments = parse(count, words);
  std::vector<std::uint64_t> seeds;
  int failures = 0;
  const auto known = try_known_seeds(arguments);
  fmt::print("{:34} {:32} {:>6} {:>8}\n", "mutant", "killed by", "seeds", "wall s");
  for (const std::string& mutant : arguments.mutants) {
    const Verdict verdict =
        known.contains(mutant) ? known.at(mutant) : search_seeds(mutant, arguments);
    const bool killed = !verdict.invariant.empty() && verdict.invariant != "assertion";
    if (!killed) ++failures;
    seeds.push_back(verdict.seeds);
    fmt::print("{:34} {:32} {:>6} {:>8.1f}\n", mutant,
               verdict.invariant.empty() ? "SURVIVED" : verdict.invariant, verdict.seeds,
               verdict.wall_s);
    std::fflush(stdout);
  }
  std::sort(seeds.begin(), seeds.end());
  fmt::print("mutants={} killed={} median_seeds={} worst_seeds={}\n", seeds.size(),
             seeds.size() - static_cast<std::size_t>(failures), seeds[seeds.size() / 2],
             seeds.back());
  return failures == 0 ? 0 : 1;
}
