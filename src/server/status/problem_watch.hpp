// Tracks the problems of a node over time and decides which of them are logged. Some warnings are
// delayed until the problem has persisted. StatusReporter owns this object and calls look() once a
// second. This code does no I/O.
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
  using Time = std::chrono::milliseconds;  // The time since an arbitrary fixed moment.

  struct Line {
    std::string text;
    bool is_warning = true;  // False if the line reports the end of a problem.
  };

  // Returns the lines to log. The reason why the node is not ready is repeated every ten seconds,
  // and a warning every ten minutes. REQUIRES: `now` never goes back.
  std::vector<Line> look(Time now, const std::vector<Problem>& problems);
  // Returns `problems` after removing the delayed warnings that have not persisted long enough yet.
  std::vector<Problem> confirmed(std::vector<Problem> problems) const;
  // Returns true if the node had not been ready for five seconds at the latest look().
  bool has_lasting_outage() const { return unready_ && unready_->is_confirmed; }

 private:
  struct Seen {
    Time since{};
    Time next_line{};
    bool is_confirmed = false;
  };
  using Key = std::pair<Condition, std::string>;

  void look_at_readiness(Time now, const std::vector<Problem>& problems, std::vector<Line>& lines);

  std::map<Key, Seen> warnings_;
  // Tracks how long the node has not been ready. All causes share this timer, so that a node is
  // reported even if its cause keeps changing.
  std::optional<Seen> unready_;
};

}  // namespace server
