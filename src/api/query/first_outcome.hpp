// Ensures that a retry with an Idempotency-Key gets the same response as the first request. This
// needs extra work on routes that read the address plan outside the state machine (Write::prepare).
// These are imports, writes of the NetBox API, and writes that name a network by its CIDR. On all
// other routes, the outcome that the state machine stores is enough. This code does no I/O.
#pragma once

#include <functional>

#include "api/core/action.hpp"
#include "api/query/nearby_plan.hpp"

namespace api {

// Makes an error from `write.prepare` repeatable by proposing it to the Raft log as a command. If
// the idempotency key already has an outcome, the state machine replays that outcome. Otherwise it
// stores the error under the key.
// REQUIRES: the write has a `prepare` function and a key. Call this after replay_with_plan().
void keep_refusals(Write& write);

// Selects the moment just before or just after the first request was applied.
enum class PlanMoment : std::uint8_t { before, after };
using RenderWithPlan =
    std::function<http::Response(const ipam::StateMachine& plan, const ipam::Outcome&)>;

// Makes a retry render its stored outcome with the VRFs and networks as they were at `moment`. The
// plan that `render` receives may lack the allocations. If `wanted` is given, the plan may also
// lack any network that `wanted` does not return. If the history no longer reaches back to
// `moment`, the outcome is rendered by `write.render`.
using NetworksOfOutcome = WantedNetworks(const ipam::Outcome&);
void replay_with_plan(Write& write, PlanMoment moment, RenderWithPlan render,
                      NetworksOfOutcome* wanted = nullptr);

}  // namespace api
