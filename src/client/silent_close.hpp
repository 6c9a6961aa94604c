// The reason with which the message of a failure ends if the other side has sent no byte at all.
#pragma once

#include <string_view>

namespace client {

inline constexpr std::string_view closed_without_response =
    "the connection was closed without a response";

}  // namespace client
