// Reads the filters of the native API from query parameters, search terms or a `where` object. This
// code does no I/O.
//
// If a filter is given several times, an object must match one of the values. The filter `tag` is
// the exception: an object must have all of the tags. An empty string matches the objects that have
// no value. The parameter `filter` has the language of filter_language.hpp.
#pragma once

#include <initializer_list>
#include <optional>
#include <string_view>

#include "api/core/query.hpp"
#include "api/filter/filter.hpp"
#include "api/filter/filter_names.hpp"
#include "ipam/index/catalog/catalog.hpp"

namespace api {

// Builds a filter from query parameters. Parameters that are not filters are skipped. The names in
// `others` are skipped too, because the caller handles them. If `table` is given, `status` must be
// valid for that table. `catalog` has the custom fields, and may be nullptr. On failure, returns
// the HTTP error response.
std::expected<Filter, http::Response> read_filter(
    const Query::Pairs& pairs, const ipam::Catalog* catalog,
    std::optional<ipam::Table> table = std::nullopt,
    std::initializer_list<std::string_view> others = {});
// Like read_filter(), for the list of labels.
std::expected<Filter, http::Response> read_label_filter(const Query::Pairs& pairs);

// Reads the value of a filter such as `within`. An address stands for the prefix that holds only
// that address. On failure, it returns an error message for the client.
std::expected<ipam::Prefix, std::string> parse_cidr_or_address(std::string_view text);

}  // namespace api
