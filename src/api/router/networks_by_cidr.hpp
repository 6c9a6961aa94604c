// Lets a route take a network's CIDR in place of its id. The route names the places that may hold a
// network (Route::networks). The CIDRs in these places are looked up before the handler is called,
// so handlers know only ids. Pure.
#pragma once

#include <functional>

#include "api/core/json.hpp"
#include "api/core/route_table.hpp"

namespace api {

// Returns true if one of the route's places holds a CIDR. It changes nothing and copies nothing.
bool has_cidrs(const Route& route, const Call& call, Fields& fields);

// Applies the rules that follow a handler. It gets the request as the client sent it.
using FinishAction = std::function<Body(const http::Request&, const Caller&, Body)>;

// Returns the action of a request with CIDRs, which is usually a Resolve. The handler is called
// once. The action keeps a reference to the route. REQUIRES: has_cidrs().
Body with_networks_by_cidr(const Route& route, const Call& call, Fields fields,
                           FinishAction finish);

}  // namespace api
