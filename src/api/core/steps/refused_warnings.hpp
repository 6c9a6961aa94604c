// While command version 13 is active, the native API refuses a few writes of which the state
// machine only warns. A preview finds those warnings. If two such writes race, the later one only
// gets the warning. Later versions refuse in the decision (ipam/rules/networks/nesting.hpp).
#pragma once

#include <optional>
#include <span>

#include "api/core/action.hpp"
#include "api/core/refusable.hpp"

namespace api {

// Marks the write for a preview, if its command can cause such a warning.
Write refusing_harm(Write write);

Refusable<> check_warnings(std::span<const ipam::Warning> warnings);

}  // namespace api
