// Only the server knows whether somebody has emptied a blank cell of an export. The reader
// therefore names such cells in entries of Row::derived, which older servers ignore.
#pragma once

#include <array>
#include <string_view>

namespace transfer {

// After this mark comes "metadata.KEY", or a number with one bit for each of `clearable_columns`.
// Most cells of an export are blank, so a list of their names would double the size of a row.
inline constexpr std::string_view blank_mark = "blank=";
// Clients and servers of different versions share this order.
inline constexpr auto clearable_columns = std::to_array<std::string_view>(
    {"name", "hostname", "description", "status", "owner", "reason", "strategy", "gateway",
     "quarantine_seconds", "threshold_percent", "tags", "metadata", "pool", "expires_at",
     "comments"});

// The parameter of POST /import that applies emptied cells.
inline constexpr std::string_view clearing_parameter = "clear_empty";

}  // namespace transfer
