// Loads past labels and VLANs for a request that is retried with an Idempotency-Key. The replayed
// response must show the same labels and VLANs as the first response, even if they have since been
// renamed or deleted. This code does no I/O.
#pragma once

#include <functional>

#include "api/core/action.hpp"

namespace netbox {

// Arranges for `use` to be called before a replayed outcome is rendered. `use` receives a state
// with the labels and VLANs that the outcome's objects referred to. That state lives until the
// response is rendered. `use` is not called if the history no longer has those records.
// REQUIRES: api::replay_with_plan() was called with PlanMoment::after.
void replay_with_catalog(api::Write& write, std::function<void(const ipam::StateMachine&)> use);

}  // namespace netbox
