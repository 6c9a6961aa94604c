// Formats the times of the API for people. This code does no I/O.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace cli {

enum class TimeDetail : std::uint8_t { day, minute, second };
// Turns an RFC 3339 time into "2026-01-15 10:30 UTC". Any other text is returned as it is.
std::string shown_time(std::string_view time, TimeDetail detail = TimeDetail::minute);
// Returns an RFC 3339 time with its milliseconds, which the API omits if they are 0.
std::string aligned_time(std::string time);

}  // namespace cli
