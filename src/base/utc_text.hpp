// Formats times in one source, because the formats of <chrono> take seconds to compile.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace base {

// Formats seconds since 1970 with a constant pattern of std::format, such as "{:%F %T}". The names
// of days and months are English, whatever the locale.
std::string utc_text(std::string_view pattern, std::int64_t seconds);

}  // namespace base
