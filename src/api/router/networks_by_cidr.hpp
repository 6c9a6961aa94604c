// Lets every route take a network's CIDR in place of its id: in the path, in the network_id
// parameter, and in the bodies of allocations, merges and transactions. Handlers know only ids.
// The CIDRs are looked up when the action is performed, and the handler is then called with a copy
// of the request that has the ids. Pure.
#pragma once

#include <functional>
#include <optional>
#include <string_view>

#include "api/core/route_table.hpp"

namespace api {

// Returns true if the route accepts a `vrf` parameter whose only purpose is to qualify a CIDR.
bool has_vrf_for_cidr(const Route& route);

// Calls the handler for a request. `id` is the value of {id} in its path.
using HandleRequest = std::function<Body(const http::Request&, std::string_view id)>;

// Returns the action of a request that gives networks by CIDR, or nullopt if it gives none.
// Every handler refuses a CIDR in place of an id, so only refused requests need to be examined.
std::optional<Body> with_networks_by_cidr(const Route& route, const Call& call,
                                          const HandleRequest& handle);

}  // namespace api
