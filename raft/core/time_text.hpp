// Formats milliseconds since 1970 for messages, such as "2026-03-01 12:00:00 UTC". This code does
// no I/O.
#pragma once

#include <cstdint>
#include <string>

namespace raft {

std::string time_text(std::int64_t time_ms);

}  // namespace raft
