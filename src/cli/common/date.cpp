#include "cli/common/date.hpp"

#include <algorithm>

#include "ipam/model/timestamp.hpp"

namespace cli {
namespace {

// Supplies what RFC 3339 requires and people leave out: the T, the seconds and the zone.
std::optional<std::string> completed_time(std::string text) {
  constexpr std::string_view minute = "2026-01-15 10:30";
  constexpr std::string_view zone = " UTC";
  if (text.ends_with(zone)) text.replace(text.size() - zone.size(), zone.size(), "Z");
  if (text.size() < minute.size()) return std::nullopt;
  if (char& separator = text[minute.find(' ')]; separator == ' ') separator = 'T';
  if (!std::string_view(text).substr(minute.size()).starts_with(':'))
    text.insert(minute.size(), ":00");
  if (!ipam::parse_rfc3339(text)) text += 'Z';
  return ipam::parse_rfc3339(text) ? std::optional(text) : std::nullopt;
}

}  // namespace

std::string convert_date(const OptionSpec& option, const std::string& text) {
  const std::string& kind = option.value_name;
  if (kind != "TIME" && kind != "START" && kind != "WHEN") return text;
  if (auto time = completed_time(text)) return *std::move(time);
  if (kind == "WHEN") return text;
  const auto start = ipam::parse_rfc3339(text + "T00:00:00Z");
  if (!start) return text;
  constexpr ipam::TimeMs day_ms = 86'400'000;
  const ipam::TimeMs end = std::min(*start + day_ms, ipam::time_ms_max);
  return ipam::to_rfc3339(option.name == "since" ? *start : end);
}

}  // namespace cli
