// Lets a route take a network's CIDR in place of its id. Route::networks lists the parts of the
// request that may name a network. The CIDRs in these parts are looked up before the handler is
// called, so handlers know only ids. This code does no I/O.
#pragma once

#include <functional>

#include "api/core/json.hpp"
#include "api/core/route_table.hpp"

namespace api {

// Returns true if the request has a CIDR in one of the parts that Route::networks lists. It neither
// changes nor copies the request.
bool has_cidrs(const Route& route, const Call& call, Fields& fields);

// Completes the action that a handler has returned. It receives the original request, which still
// has the CIDRs.
using FinishAction = std::function<void(const http::Request&, const Caller&, Body&)>;

// Returns the action of a request with CIDRs, which is usually a Run. The handler is called
// once. The action keeps a reference to the route. REQUIRES: has_cidrs().
Body with_networks_by_cidr(const Route& route, const Call& call, Fields fields,
                           FinishAction finish);

}  // namespace api
