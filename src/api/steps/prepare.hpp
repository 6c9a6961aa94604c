// Helpers that build the `prepare` step of a write (core/action.hpp) from a plain function, so that
// simple writes need no coroutine of their own. This code does no I/O.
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

// Returns a `prepare` step that runs `survey` and then `complete`. The survey signals success with
// status 204, and `complete` then runs in the same step. Any other response of the survey is sent
// to the client.
Prepare after_survey(std::shared_ptr<ListReader> survey, CompleteCommand complete);

// Lets `amend` change the response, for example to add a warning. `amend` receives the state after
// the command was applied. In a dry run, the state is unchanged.
using AmendResponse =
    std::function<void(const ipam::StateMachine&, const ipam::Outcome&, http::Response&)>;
Write amending_response(Write write, AmendResponse amend);

}  // namespace api
