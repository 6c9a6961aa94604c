// The names of the filters, which the CLI also needs. This code does no I/O.
#pragma once

#include <string>
#include <string_view>

namespace api {

// Returns true if any list has a filter with this name. Any other name is treated as a metadata
// key, so users may omit the prefix "metadata.".
bool is_filter_name(std::string_view name);

// Returns the name of the filter parameter for a term KEY=VALUE from a search or from the CLI's
// --where.
std::string filter_name_of_term(std::string_view key, std::string_view value);

}  // namespace api
