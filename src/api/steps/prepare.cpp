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

}  // namespace api
