// The parameter `expand=network`, which adds its network to each allocation of a response. This
// code does no I/O.
#pragma once

#include <string>

#include "api/core/caller.hpp"
#include "api/core/json_writer.hpp"
#include "api/core/query.hpp"

namespace api {

// Returns true if the request has `expand=network`.
Refusable<bool> read_expansion(const Query& query);

// Renders allocations with the networks of `plan`, as GET /networks/{id} gives them. A network is
// null if the plan lacks it or the caller may not read it. Do not keep this across `co_await`.
struct Expansion {
  const Caller& caller;
  const ipam::StateMachine* plan;  // If this is nullptr, every network is null.

  std::string json_of(const ipam::Allocation& allocation, bool is_reused = false) const;
  // Writes the member `network`.
  void write_network_of(JsonWriter& json, const ipam::Allocation& allocation) const;
};

}  // namespace api
