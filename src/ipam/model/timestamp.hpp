// Points in time, and their text form (RFC 3339). This code does no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace ipam {

// Milliseconds since 1970-01-01T00:00:00Z, according to the replicated clock.
using TimeMs = std::int64_t;
// 9999-12-31T23:59:59.999Z, the last moment of RFC 3339. A leader's broken clock is limited to this
// value, so that adding a lease duration to a time cannot overflow.
inline constexpr TimeMs time_ms_max = 253'402'300'799'999;

std::string to_rfc3339(TimeMs time);  // 2024-01-15T10:30:00Z, with milliseconds if there are any
inline constexpr std::size_t rfc3339_bytes_max = 32;  // 24 bytes, or more for a year after 9999
// Writes at most rfc3339_bytes_max bytes and returns the end of the text.
char* write_rfc3339(char* at, TimeMs time);
// Accepts any offset and the years 1970 to 9999. Digits after the milliseconds are ignored.
std::optional<TimeMs> parse_rfc3339(std::string_view text);

}  // namespace ipam
