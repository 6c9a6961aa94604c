#include "server/status/problem_watch.hpp"

#include <fmt/format.h>

namespace server {
namespace {

// A condition with Effect::lasting_warning is reported only after it has lasted this long. The
// delay is long enough for a node to restart.
constexpr std::chrono::seconds patience{5};
constexpr std::chrono::seconds not_ready_interval{10};
constexpr std::chrono::minutes warning_interval{10};

ProblemWatch::Line line_of(const Problem& problem) {
  return {fmt::format("{} [{}]", problem.message(), row_of(problem.condition).name)};
}

}  // namespace

std::vector<ProblemWatch::Line> ProblemWatch::look(Time now, const std::vector<Problem>& problems) {
  std::vector<Line> lines;
  look_at_readiness(now, problems, lines);
  std::map<Key, Seen> before = std::exchange(warnings_, {});
  for (const Problem& problem : problems) {
    if (problem.stops_service()) continue;
    const Effect effect = row_of(problem.condition).effect;
    const Key key(problem.condition, problem.subject);
    const auto known = before.extract(key);
    const Time first_line = effect == Effect::known_warning ? now + warning_interval : now;
    Seen& seen = warnings_[key] = known ? known.mapped() : Seen{now, first_line};
    seen.is_confirmed = effect != Effect::lasting_warning || now - seen.since >= patience;
    if (!seen.is_confirmed || now < seen.next_line) continue;
    seen.next_line = now + warning_interval;
    lines.push_back(line_of(problem));
  }
  for (const auto& [key, seen] : before) {
    if (!seen.is_confirmed) continue;
    const std::string subject = key.second.empty() ? "" : " for " + key.second;
    lines.push_back(
        {fmt::format("the condition {} has ended{}", row_of(key.first).name, subject), false});
  }
  return lines;
}

void ProblemWatch::look_at_readiness(Time now, const std::vector<Problem>& problems,
                                     std::vector<Line>& lines) {
  if (problems.empty() || !problems.front().stops_service()) {
    if (unready_ && unready_->is_confirmed) lines.push_back({"this node is ready", false});
    unready_.reset();
    return;
  }
  if (!unready_) unready_ = Seen{now, now + patience};
  if (now < unready_->next_line) return;
  unready_->next_line = now + not_ready_interval;
  unready_->is_confirmed = true;
  lines.push_back(line_of(problems.front()));
}

std::vector<Problem> ProblemWatch::confirmed(std::vector<Problem> problems) const {
  std::erase_if(problems, [this](const Problem& problem) {
    if (row_of(problem.condition).effect != Effect::lasting_warning) return false;
    const auto seen = warnings_.find({problem.condition, problem.subject});
    return seen == warnings_.end() || !seen->second.is_confirmed;
  });
  return problems;
}

}  // namespace server
