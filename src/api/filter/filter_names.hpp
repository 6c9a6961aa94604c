// The names of the filters, which the CLI also needs. This code does no I/O.
#pragma once

#include <string>
#include <string_view>

namespace api {

// Whether some list has a filter of this name. Users may omit "metadata." before any other name.
bool is_filter_name(std::string_view name);

// Returns the filter that a user means by KEY=VALUE in a search or in the CLI's --where.
std::string filter_name_of_term(std::string_view key, std::string_view value);

}  // namespace api
