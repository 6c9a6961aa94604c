// Ensures that a retry with an Idempotency-Key gets the same response as the first request, on
// routes that read the address plan outside the state machine (Write::prepare). These are imports,
// writes of the NetBox API, and writes that give a network by its CIDR. On all other routes, the
// outcome that the state machine stores is enough. This code does no I/O.
#pragma once

#include <functional>

#include "api/core/action.hpp"
#include "api/query/nearby_plan.hpp"

namespace api {

// If `write.prepare` refuses the request, the refusal is proposed to the Raft log as a command. The
// state machine then replays the outcome that the key already has, or stores the refusal as the
// key's first outcome.
// REQUIRES: the write has a `prepare` function and a key. Call this after replay_with_plan().
void keep_refusals(Write& write);

// Selects the moment just before or just after the first request was applied.
enum class PlanMoment : std::uint8_t { before, after };
using RenderWithPlan =
    std::function<http::Response(const ipam::StateMachine& plan, const ipam::Outcome&)>;

// Renders a replayed outcome with the VRFs and networks as they were at `moment`. The plan that
// `render` receives may have no allocations. If the history no longer reaches that far back,
// `write.render` is used instead. If `wanted` is given, the plan may contain only the networks that
// `wanted` returns.
using NetworksOfOutcome = WantedNetworks(const ipam::Outcome&);
void replay_with_plan(Write& write, PlanMoment moment, RenderWithPlan render,
                      NetworksOfOutcome* wanted = nullptr);

}  // namespace api
