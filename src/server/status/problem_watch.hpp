// Tracks the problems of a node over time. It delays warnings that matter only if they persist, and
// decides what is logged. Pure: StatusReporter owns it and calls look() once a second.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "server/status/conditions.hpp"

namespace server {

class ProblemWatch {
 public:
  using Time = std::chrono::milliseconds;  // From any fixed point.

  struct Line {
    std::string text;
    bool is_warning = true;  // False if the line reports the end of a problem.
  };

  // Returns the lines to log. The reason why the node is not ready is repeated every ten seconds,
  // and a warning every ten minutes. REQUIRES: `now` never goes back.
  std::vector<Line> look(Time now, const std::vector<Problem>& problems);
  // Returns the problems without the warnings that have not lasted long enough yet.
  std::vector<Problem> confirmed(std::vector<Problem> problems) const;

 private:
  struct Seen {
    Time since{};
    Time next_line{};
    bool is_confirmed = false;
  };
  using Key = std::pair<Condition, std::string>;

  void look_at_readiness(Time now, const std::vector<Problem>& problems, std::vector<Line>& lines);

  std::map<Key, Seen> warnings_;
  // Tracks the time for which the node has not been ready, whatever the cause. With a separate
  // timer for each cause, a node that alternates between causes would never be logged.
  std::optional<Seen> unready_;
};

}  // namespace server
