// The native API refuses a few writes of which the state machine only warns, because imports, undo
// and the NetBox API must still be able to make them. A preview finds those warnings, so the rule
// stays outside the log. If two such writes race, the later one only gets the warning.
#pragma once

#include <optional>
#include <span>

#include "api/core/action.hpp"

namespace api {

// Marks the write for a preview, if its command can cause such a warning.
Write refusing_harm(Write write);

std::optional<http::Response> refusal_for(std::span<const ipam::Warning> warnings);

}  // namespace api
