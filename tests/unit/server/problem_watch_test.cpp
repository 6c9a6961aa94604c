#include "server/status/problem_watch.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <functional>

namespace {

using WatchedProblems = std::vector<server::Problem>;
using LogLines = std::vector<std::string>;

// Calls ProblemWatch::look() once per simulated second. Returns the logged lines, each prefixed
// with its second.
LogLines log_of(int seconds, const std::function<WatchedProblems(int)>& problems_at) {
  server::ProblemWatch watch;
  LogLines lines;
  for (int second = 0; second <= seconds; ++second)
    for (const auto& line : watch.look(std::chrono::seconds(second), problems_at(second)))
      lines.push_back(fmt::format("{} {}", second, line.text));
  return lines;
}

}  // namespace

TEST_CASE("a peer that is away briefly is not reported, and one that stays away is logged once") {
  const auto problems_at = [](int second) {
    if ((second >= 3 && second < 20) || second >= 60) return WatchedProblems();
    return WatchedProblems{{server::Condition::peer_unreachable, "away", "node 3"}};
  };
  CHECK(log_of(70, problems_at) ==
        LogLines{"25 away [peer_unreachable]",
                 "60 the condition peer_unreachable has ended for node 3"});
  server::ProblemWatch watch;
  for (int second = 0; second < 70; ++second) {
    watch.look(std::chrono::seconds(second), problems_at(second));
    CHECK(watch.confirmed(problems_at(second)).empty() == (second < 25 || second >= 60));
  }
}

TEST_CASE("a node that is not ready logs the cause every ten seconds, even if it alternates") {
  const auto problems_at = [](int second) {
    if (second >= 20) return WatchedProblems();
    if (second % 4 == 1) return WatchedProblems{{server::Condition::no_leader, "none"}};
    return WatchedProblems{{server::Condition::catching_up, "behind"}};
  };
  CHECK(log_of(30, problems_at) ==
        LogLines{"5 none [no_leader]", "15 behind [catching_up]", "20 this node is ready"});
}

TEST_CASE("a warning is repeated every ten minutes, and not logged twice when it begins") {
  const auto problems_at = [](int) {
    return WatchedProblems{{server::Condition::duplicate_node, "twice"},
                           {server::Condition::state_damaged, "damaged"}};
  };
  CHECK(log_of(700, problems_at) == LogLines{"0 twice [duplicate_node]",
                                             "600 twice [duplicate_node]",
                                             "600 damaged [state_damaged]"});
}
