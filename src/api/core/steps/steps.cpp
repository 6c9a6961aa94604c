#include "api/core/steps/steps.hpp"

#include "api/core/render.hpp"

namespace api {

const View& Steps::view() const {
  ASSERT(view_ != nullptr);
  return *view_;
}

Steps::Wait<void> Steps::yield() { return end_step(effect::Yield{}); }

Steps::Wait<void> Steps::send(http::Response& response) {
  ASSERT(response.status == 200 && !is_write_);
  std::string bytes = std::exchange(response.body, {});
  http::Response piece = std::exchange(has_sent_, true) ? http::Response() : response;
  piece.body = std::move(bytes);
  return end_step(effect::Send{std::move(piece)});
}

Steps::Wait<void> Steps::wait_while_busy(const http::Response& refusal) {
  return has_sent_ ? end_step(effect::Pause{}) : refuse(refusal);
}

Steps::Wait<void> Steps::refuse(const http::Response& refusal) { return end_step(refusal); }

Steps::Wait<void> Steps::end_step(Effect effect) {
  ASSERT(!effect_);  // This fails if a coroutine or an effect was started without `co_await`.
  effect_.emplace(std::move(effect));
  return Wait<void>(*this);
}

void Steps::start_query(ipam::HistoryQuery&& query) {
  ASSERT(!effect_ && !answer_);
  effect_.emplace(std::in_place_type<effect::Ask>, std::move(query));
}

ipam::HistoryAnswer Steps::take_answer() {
  ASSERT(answer_);
  return *std::exchange(answer_, std::nullopt);
}

PinnedPlan::PinnedPlan(Steps& steps)
    : PinnedView(steps.state()), steps_(steps), revision_(steps.view().applied) {
  steps_.pinned_.push_back(this);
}

PinnedPlan::~PinnedPlan() { std::erase(steps_.pinned_, this); }

http::Response list_head(ipam::Revision revision) {
  http::Response response = json_response(200, {});
  response.headers.push_back({"X-Ipam-Revision", std::to_string(revision.value())});
  return response;
}

}  // namespace api
