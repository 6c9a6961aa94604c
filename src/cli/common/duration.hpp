// Parses durations with units, such as 90s, 15m, 2h, 30d or 1h30m. This code does no I/O.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "cli/common/arguments.hpp"

namespace cli {

// Converts a duration such as "2h" to a plain number in the option's unit. `value_name` gives that
// unit, and is SECONDS, MS or DAYS. With any other `value_name`, or if the text is not a duration
// with units, the text is returned unchanged. `name` is the option's name for error messages.
std::expected<std::string, UsageError> convert_duration(std::string_view name,
                                                        std::string_view value_name,
                                                        std::string_view text);

// Returns a duration as an option takes it, such as "1d12h".
std::string shown_duration(std::uint64_t seconds);

}  // namespace cli
