#include "api/core/steps/runner.hpp"

#include <algorithm>

#include "api/core/problems.hpp"
#include "api/core/steps/step_work.hpp"
#include "api/core/steps/write.hpp"

namespace api {

Effect Runner::next(const View& view) {
  ASSERT(start_);
  if (!std::ranges::all_of(steps_.pinned_, &ipam::PinnedView::is_valid))
    return end(
        problem(Problem::overloaded,
                "too much data changed while the list was being read; send the request again"));

  const StepWork work;
  steps_.view_ = &view;
  ASSERT(task_.has_value() == static_cast<bool>(steps_.waiting_));
  if (task_)
    std::exchange(steps_.waiting_, nullptr).resume();
  else
    task_.emplace(start_(steps_));
  steps_.view_ = nullptr;

  ASSERT(task_->await_ready() != steps_.effect_.has_value());
  if (!steps_.effect_) return end(task_->await_resume());
  Effect effect = *std::move(steps_.effect_);
  steps_.effect_.reset();
  if (auto* const refusal = std::get_if<http::Response>(&effect)) return end(std::move(*refusal));
  return effect;
}

void Runner::provide(ipam::HistoryAnswer answer) {
  ASSERT(steps_.waiting_ && !steps_.answer_);
  steps_.answer_.emplace(std::move(answer));
}

void Runner::provide(Decided decided) {
  ASSERT(steps_.waiting_);
  steps_.decided_.emplace(std::move(decided));
}

// The coroutine is destroyed at once, so that a slow client does not keep its data in memory.
http::Response Runner::end(http::Response response) {
  task_.reset();
  start_ = nullptr;
  if (has_written()) acknowledge(*steps_.decided_, response);
  return response;
}

// After the first command of a series, a failure must not be reported as a 503, which promises that
// nothing was changed.
http::Response Runner::end_after_failed_proposal(http::Response failure) {
  if (has_written()) failure = problem_outcome_unknown();
  steps_.decided_.reset();
  return end(std::move(failure));
}

}  // namespace api
