#include "base/utc_text.hpp"

#include <chrono>
#include <format>

namespace base {

std::string utc_text(std::string_view pattern, std::int64_t seconds) {
  const std::chrono::sys_seconds time{std::chrono::seconds(seconds)};
  return std::vformat(pattern, std::make_format_args(time));
}

}  // namespace base
