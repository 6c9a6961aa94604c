// Reads the filters of the native API from query parameters, search terms or a `where` object. This
// code does no I/O.
//
// A filter that is given several times passes if one of its values does, except that every tag is
// required. An empty string finds the objects that have no value.
#pragma once

#include <initializer_list>
#include <optional>
#include <string_view>

#include "api/core/query.hpp"
#include "api/filter/filter.hpp"
#include "api/filter/filter_names.hpp"
#include "ipam/index/catalog.hpp"

namespace api {

// Builds a filter from query parameters. It skips the parameters that are not filters, and the
// `others`, which the caller handles itself. If `table` is given, a status that objects of that
// table cannot have is refused. On failure, returns the HTTP error response.
base::Result<Filter, http::Response> read_filter(
    const Query::Pairs& pairs, std::optional<ipam::Table> table = std::nullopt,
    std::initializer_list<std::string_view> others = {});

// Reads the value of a filter such as `within`. An address stands for the prefix that holds only
// that address. On failure, it returns an error message for the client.
base::Result<ipam::Prefix, std::string> parse_cidr_or_address(std::string_view text);

}  // namespace api
