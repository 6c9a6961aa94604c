// The names of the filters, which the CLI also needs. Pure.
#pragma once

#include <string_view>

namespace api {

// Whether some list has a filter of this name. Users may omit "metadata." before any other name.
bool is_filter_name(std::string_view name);

}  // namespace api
