#include "api/steps/prepare.hpp"

#include <utility>

namespace api {
namespace {

Preparation survey_and_complete(Steps& steps, ListReader* survey, const CompleteCommand& complete,
                                ipam::CommandVersion version, ipam::Command& command) {
  if (survey != nullptr) {
    http::Response response = co_await steps.read(*survey);
    if (response.status != 204) co_return std::move(response);
  }
  co_return complete(steps.state(), version, command);
}

}  // namespace

Prepare in_one_step(CompleteCommand complete) { return after_survey(nullptr, std::move(complete)); }

Prepare after_survey(std::shared_ptr<ListReader> survey, CompleteCommand complete) {
  ASSERT(complete);
  return [survey = std::move(survey), complete = std::move(complete)](
             Steps& steps, ipam::CommandVersion version, ipam::Command& command) {
    return survey_and_complete(steps, survey.get(), complete, version, command);
  };
}

Write amending_response(Write write, AmendResponse amend) {
  const auto seen = std::make_shared<const ipam::StateMachine*>(nullptr);
  if (!write.prepare) write.prepare = in_one_step([](auto&, auto, auto&) { return std::nullopt; });
  write.prepare = [seen, prepare = std::move(write.prepare)](
                      Steps& steps, ipam::CommandVersion version, ipam::Command& command) {
    *seen = &steps.state();
    return prepare(steps, version, command);
  };
  write.render = [seen, change = std::move(amend),
                  render = std::move(write.render)](const ipam::Outcome& outcome) {
    http::Response response = render(outcome);
    if (*seen != nullptr) change(**seen, outcome, response);
    return response;
  };
  return write;
}

}  // namespace api
