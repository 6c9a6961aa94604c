// Estimates the cost of a request as the number of records that it may touch. The fair scheduler
// receives it through http::Client::bear(). An estimate should be too high rather than low. Pure.
#pragma once

#include "api/core/action.hpp"

namespace server {

// Returns 0 if the action is not a command. `body_bytes` is the size of its request body.
std::size_t burden_of(const api::Body& body, std::size_t body_bytes,
                      const ipam::StateMachine& state);
std::size_t burden_of(const ipam::Command& command, const ipam::StateMachine& state);
std::size_t burden_of(const ipam::HistoryQuery& query);

}  // namespace server
