// The `where` field of a request body. It is an object of filters, such as {"site": "London",
// "vlan": 120, "tag": ["a", "b"]}, with the names that the lists use. This code does no I/O.
#pragma once

#include <span>
#include <string_view>

#include "api/core/json.hpp"
#include "api/core/query.hpp"

namespace api {

// Returns the filters, whose names must be among `known`. An empty filter or an empty value is an
// error, so that an unset variable in a script cannot select everything.
Query::Pairs read_where(Fields& fields, std::span<const std::string_view> known);

// Returns the filters by which the state machine chooses a network, or nothing without `where`.
base::Boxed<ipam::NetworkSelector> read_network_selector(Fields& fields);

}  // namespace api
