// Points in time, and their text form (RFC 3339). This code does no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace ipam {

// Milliseconds since 1970-01-01T00:00:00Z, according to the replicated clock.
using TimeMs = std::int64_t;
// The latest supported time, 9999-12-31T23:59:59.999Z, which is the last time that RFC 3339 can
// express. A leader's clock is capped at this value, so that adding a lease duration cannot
// overflow even if that clock is broken.
inline constexpr TimeMs time_ms_max = 253'402'300'799'999;

// Formats the time like "2024-01-15T10:30:00Z". Milliseconds are included only if they are not
// zero.
std::string to_rfc3339(TimeMs time);
// The maximum length of a formatted time. It is at most 24 bytes up to the year 9999, and longer
// after that.
inline constexpr std::size_t rfc3339_bytes_max = 32;
// Writes at most rfc3339_bytes_max bytes and returns the end of the text.
char* write_rfc3339(char* at, TimeMs time);
// Parses an RFC 3339 timestamp with any UTC offset and a year from 1970 to 9999. Digits after the
// milliseconds are ignored.
std::optional<TimeMs> parse_rfc3339(std::string_view text);

}  // namespace ipam
