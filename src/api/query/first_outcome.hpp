// Gives a retry with an Idempotency-Key its first response on the routes that look at the address
// plan outside the state machine (Write::prepare): imports, NetBox's writes and writes that give
// a network by its CIDR. On all other routes, the outcome that the state machine stores is enough.
// Pure.
#pragma once

#include <functional>

#include "api/core/action.hpp"
#include "api/query/nearby_plan.hpp"

namespace api {

// Sends a refusal by `write.prepare` through the log. The state machine then replays the outcome
// that the key already has, or stores the refusal as the key's first outcome.
// REQUIRES: the write has a `prepare` function and a key. Call this after replay_with_plan().
void keep_refusals(Write& write);

// Selects the moment just before or just after the first request was applied.
enum class PlanMoment : std::uint8_t { before, after };
using RenderWithPlan =
    std::function<http::Response(const ipam::StateMachine& plan, const ipam::Outcome&)>;

// Renders a replayed outcome with the VRFs and networks of that moment. The plan that `render`
// receives may have no allocations. If the history no longer reaches that far back, `write.render`
// is used instead. With `wanted`, the plan may have only the networks that it returns.
using NetworksOfOutcome = WantedNetworks(const ipam::Outcome&);
void replay_with_plan(Write& write, PlanMoment moment, RenderWithPlan render,
                      NetworksOfOutcome* wanted = nullptr);

}  // namespace api
