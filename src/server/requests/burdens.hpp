// How many records a request may go over, as far as that can be told before it is done: what
// http::Client::bear() is given. Rather too many than too few. Pure.
#pragma once

#include "api/core/action.hpp"

namespace server {

// 0 for what is no command. `body_bytes`: of its request.
std::size_t burden_of(const api::Body& body, std::size_t body_bytes,
                      const ipam::StateMachine& state);
std::size_t burden_of(const ipam::Command& command, const ipam::StateMachine& state);
std::size_t burden_of(const ipam::HistoryQuery& query);

}  // namespace server
