// Gives a retry with an Idempotency-Key the labels and VLANs that its first response showed. They
// may have been renamed or deleted since. This code does no I/O.
#pragma once

#include <functional>

#include "api/core/action.hpp"

namespace netbox {

// Before a replayed outcome is rendered, `use` receives a state that holds the labels and VLANs of
// its objects. It is not called if the history no longer has them. The state lives until the
// response is rendered. REQUIRES: api::replay_with_plan() was called with PlanMoment::after.
void replay_with_catalog(api::Write& write, std::function<void(const ipam::StateMachine&)> use);

}  // namespace netbox
