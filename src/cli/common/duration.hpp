// Durations with units, such as 90s, 15m, 2h, 30d or 1h30m. Pure.
#pragma once

#include <string>
#include <string_view>

#include "cli/common/arguments.hpp"

namespace cli {

// If `value_name` is SECONDS, MS or DAYS and the text is a duration with units, returns the number
// of those units. Any other text is returned unchanged, so that the option's own check applies.
// `name` is how an error refers to the option.
base::Result<std::string, UsageError> convert_duration(std::string_view name,
                                                       std::string_view value_name,
                                                       std::string_view text);

}  // namespace cli
