// The `where` field of a request body. It is an object of filters, such as {"site": "London",
// "vlan": 120, "tag": ["a", "b"]}, with the names that the lists use. This code does no I/O.
#pragma once

#include <span>
#include <string_view>

#include "api/core/json.hpp"
#include "api/core/query.hpp"

namespace api {

// Reads the filters from `where`. Each filter name must be in `known`. An empty `where` or an empty
// value is an error, so that an unset variable in a script cannot select everything.
Query::Pairs read_where(Fields& fields, std::span<const std::string_view> known);

// Reads `where` as the criteria by which the state machine chooses a network. The result is empty
// if the request has no `where`.
base::Boxed<ipam::NetworkSelector> read_network_selector(Fields& fields);

}  // namespace api
