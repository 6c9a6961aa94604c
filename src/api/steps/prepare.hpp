// Builds the `prepare` step of a write (core/action.hpp) from a plain function, for the writes that
// need no separate coroutine. This code does no I/O.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "api/core/action.hpp"
#include "api/steps/reading.hpp"

namespace api {

// Fills in the command and returns nullopt, or returns a response that ends the request without a
// write.
using CompleteCommand = std::function<std::optional<http::Response>(
    const ipam::StateMachine&, ipam::CommandVersion, ipam::Command&)>;

Prepare in_one_step(CompleteCommand complete);

// Performs the steps of `survey` first. If it responds with 204, `complete` is called in its last
// step. Any other response of the survey is the response to the request.
Prepare after_survey(std::shared_ptr<ListReader> survey, CompleteCommand complete);

// Lets `amend` change the response, for example to add a warning. `amend` receives the state after
// the command was applied. In a dry run, the state is unchanged.
using AmendResponse =
    std::function<void(const ipam::StateMachine&, const ipam::Outcome&, http::Response&)>;
Write amending_response(Write write, AmendResponse amend);

}  // namespace api
