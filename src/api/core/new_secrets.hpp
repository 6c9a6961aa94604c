// The check that keeps a token's secret out of the stored data. It precedes the proposal, so a
// refused secret never enters the Raft log. This code does no I/O.
#pragma once

#include <optional>
#include <string>

#include "api/core/refusable.hpp"
#include "http/message.hpp"
#include "ipam/state_machine.hpp"

namespace api {

// Returns false if the command is acceptable whatever the state is.
bool may_store_secret(const ipam::Command& command);

// Returns a complaint if the operation would store a token's secret. A value that its object
// already has is exempt, and so is a reference to an existing record. An undo is exempt too.
std::optional<std::string> find_new_secret(const ipam::CommandBody& body,
                                           const ipam::StateMachine& state);

// Applies that check to the command, including its message and its idempotency key.
Refusable<> check_new_secrets(const ipam::Command& command, const ipam::StateMachine& state);

// Returns the complaint about a field or a header that has a secret.
std::string secret_complaint(std::string_view field);

}  // namespace api
