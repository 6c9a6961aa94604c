#include "cli/common/shown_time.hpp"

#include <fmt/format.h>

#include "ipam/model/timestamp.hpp"

namespace cli {

std::string shown_time(std::string_view time, TimeDetail detail) {
  constexpr std::size_t date_size = 10;
  if (!time.ends_with('Z') || !ipam::parse_rfc3339(time)) return std::string(time);
  if (detail == TimeDetail::day) return std::string(time.substr(0, date_size));
  return fmt::format("{} {} UTC", time.substr(0, date_size),
                     time.substr(date_size + 1, detail == TimeDetail::minute ? 5 : 8));
}

std::string aligned_time(std::string time) {
  if (time.ends_with('Z') && !time.contains('.')) time.insert(time.size() - 1, ".000");
  return time;
}

}  // namespace cli
