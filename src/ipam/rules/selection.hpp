// Chooses a network by its attributes, for `where` in an allocation or in a request for subnets.
// Pure.
#pragma once

#include <functional>

#include "base/result.hpp"
#include "ipam/rules/decision.hpp"

namespace ipam {

// Returns the first network that matches, in which the caller has `role`, and that `has_room`. The
// order is IPv4 before IPv6, then the address, the prefix length and the VRF. `wanted` completes
// "has room for …" in the error.
// REQUIRES: the result of `has_room` depends on nothing in the command that `room` lacks.
base::Result<const NetworkState*, Error> select_network(
    Decision& decision, const NetworkSelector& selector, Role role, const WantedRoom& room,
    std::string_view wanted, const std::function<bool(const NetworkState&)>& has_room);

}  // namespace ipam
