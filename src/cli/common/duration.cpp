#include "cli/common/duration.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "base/text.hpp"

namespace cli {
namespace {

struct DurationUnit {
  std::string_view suffix;
  std::uint64_t ms;
  // The placeholder in --help, such as SECONDS, of the options that take this unit.
  std::string_view value_name = {};
  std::string_view plural = {};
};
constexpr std::array<DurationUnit, 6> duration_units = {{{"ms", 1, "MS", "milliseconds"},
                                                         {"s", 1000, "SECONDS", "seconds"},
                                                         {"m", 60'000},
                                                         {"h", 3'600'000},
                                                         {"d", 86'400'000, "DAYS", "days"},
                                                         {"w", 604'800'000}}};

std::optional<std::uint64_t> parse_duration_ms(std::string_view text) {
  std::uint64_t total = 0;
  while (!text.empty()) {
    const std::string_view digits = text.substr(0, text.find_first_not_of("0123456789"));
    const auto count = base::parse_integer<std::uint64_t>(digits);
    if (!count) return std::nullopt;
    text.remove_prefix(digits.size());
    const std::string_view suffix = text.substr(0, text.find_first_of("0123456789"));
    text.remove_prefix(suffix.size());
    const auto* const unit = std::ranges::find(duration_units, suffix, &DurationUnit::suffix);
    if (unit == duration_units.end() || *count > (UINT64_MAX - total) / unit->ms)
      return std::nullopt;
    total += *count * unit->ms;
  }
  return total;
}

}  // namespace

std::expected<std::string, UsageError> convert_duration(std::string_view name,
                                                        std::string_view value_name,
                                                        std::string_view text) {
  const auto* const unit = std::ranges::find(duration_units, value_name, &DurationUnit::value_name);
  const bool has_units = !text.empty() && base::is_digit(text.front()) &&
                         text.find_first_not_of("0123456789.") != std::string_view::npos;
  if (value_name.empty() || unit == duration_units.end() || !has_units) return std::string(text);
  const auto ms = parse_duration_ms(text);
  if (!ms)
    return std::unexpected(UsageError{fmt::format(
        "{} must be a number of {} or a duration such as {}, not '{}'", name, unit->plural,
        unit->suffix == "d" ? "30d or 8w" : "90s, 15m, 2h or 30d", text)});
  if (*ms % unit->ms != 0)
    return std::unexpected(UsageError{
        fmt::format("{} must be a whole number of {}, not '{}'", name, unit->plural, text)});
  return std::to_string(*ms / unit->ms);
}

std::string shown_duration(std::uint64_t seconds) {
  std::string text;
  // People count in days rather than in weeks.
  for (auto unit = duration_units.rbegin() + 1; seconds > 0; ++unit) {
    const std::uint64_t size = unit->ms / 1000;
    if (seconds >= size) text += fmt::format("{}{}", seconds / size, unit->suffix);
    seconds %= size;
  }
  return text.empty() ? "0s" : text;
}

}  // namespace cli
