// Finds the object that an earlier request with the same name has created, so that a request can be
// repeated. This code does no I/O.
#pragma once

#include <optional>

#include "ipam/rules/decision.hpp"

namespace ipam {

// These return the match or an error. They return nullopt if the command must create its object.
// REQUIRES: the command has `reuses`.
std::optional<Outcome> reuse_allocation(Decision& decision, const Allocate& command);
std::optional<Outcome> reuse_subnets(Decision& decision, const CarveNetworks& command);

}  // namespace ipam
