// The route table of the native API. This code does no I/O.
#pragma once

#include <string_view>

#include "api/router/matcher.hpp"

namespace api {

inline constexpr std::string_view api_prefix = "/api/v1";

// Returns the routes of the native API. Their patterns are relative to api_prefix.
const RouteMatcher& native_routes();

}  // namespace api
