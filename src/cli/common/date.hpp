// Lets every option that takes a time also take a date or a shortened time. This code does no I/O.
#pragma once

#include <string>

#include "cli/common/arguments.hpp"

namespace cli {

// Converts a time such as "2026-01-15 10:30" to RFC 3339 if the option's value is named TIME, START
// or WHEN. A time without a zone is in UTC. A date includes the whole day, so --since gets its
// start and other options get its end. The API reads the date of a WHEN by the same rule. Any other
// text is returned unchanged.
std::string convert_date(const OptionSpec& option, const std::string& text);

}  // namespace cli
