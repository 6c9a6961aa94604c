// A list of hosts can name their gateway, but only the server knows their subnet. The address
// therefore follows one of these marks in an entry of Row::derived, which older servers ignore.
#pragma once

#include <string_view>

namespace transfer {

// The column was recognized by its heading.
inline constexpr std::string_view host_gateway_mark = "router=";
// The user mapped the column to `gateway`.
inline constexpr std::string_view mapped_gateway_mark = "mapped_router=";

}  // namespace transfer
