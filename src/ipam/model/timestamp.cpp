#include "ipam/model/timestamp.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>

#include "base/text.hpp"

namespace ipam {

namespace {

constexpr char digit_of(unsigned number) { return static_cast<char>('0' + number); }

constexpr auto digit_pairs = [] {
  std::array<std::array<char, 2>, 100> pairs{};
  for (unsigned i = 0; i < pairs.size(); ++i) pairs[i] = {digit_of(i / 10), digit_of(i % 10)};
  return pairs;
}();

// REQUIRES: number < 100.
inline char* write_two(char* at, unsigned number) {
  return std::copy_n(digit_pairs[number].data(), 2, at);
}

// Parses a UTC offset such as "Z" or "+01:30", and returns it in minutes.
std::optional<std::int64_t> parse_offset(std::string_view text) {
  if (text == "Z" || text == "z") return 0;
  if (text.size() != 6 || (text[0] != '+' && text[0] != '-') || text[3] != ':')
    return std::nullopt;
  for (const std::size_t i : {1, 2, 4, 5})
    if (!base::is_digit(text[i])) return std::nullopt;
  const std::int64_t hours = (text[1] - '0') * 10 + (text[2] - '0');
  const std::int64_t minutes = (text[4] - '0') * 10 + (text[5] - '0');
  if (hours > 23 || minutes > 59) return std::nullopt;
  return (text[0] == '-' ? -1 : 1) * (hours * 60 + minutes);
}

}  // namespace

std::optional<TimeMs> parse_rfc3339(std::string_view text) {
  constexpr std::string_view shape = "0000-00-00T00:00:00";
  if (text.size() <= shape.size()) return std::nullopt;
  std::array<std::int64_t, 6> parts{};  // year, month, day, hour, minute, second
  std::size_t part = 0;
  for (std::size_t i = 0; i < shape.size(); ++i) {
    const char c = i == 10 && text[i] == 't' ? 'T' : text[i];
    if (shape[i] != '0' ? c != shape[i] : (c < '0' || c > '9')) return std::nullopt;
    if (shape[i] != '0') ++part;
    else parts[part] = parts[part] * 10 + (c - '0');
  }
  const auto [year, month, day, hour, minute, second] = parts;
  text.remove_prefix(shape.size());
  std::int64_t ms = 0;
  if (text[0] == '.') {
    std::size_t digits = 0;
    for (text.remove_prefix(1); digits < text.size() && base::is_digit(text[digits]); ++digits)
      if (digits < 3) ms = ms * 10 + (text[digits] - '0');
    if (digits == 0) return std::nullopt;
    for (std::size_t i = digits; i < 3; ++i) ms *= 10;
    text.remove_prefix(digits);
  }
  const auto offset_minutes = parse_offset(text);
  // The value 60 is allowed for a leap second, which is treated as the first second of the next
  // minute.
  const auto date = std::chrono::year(static_cast<int>(year)) / static_cast<int>(month) /
                    static_cast<int>(day);
  if (!offset_minutes || year < 1970 || !date.ok() || hour > 23 || minute > 59 || second > 60)
    return std::nullopt;
  const std::int64_t days = std::chrono::sys_days(date).time_since_epoch().count();
  const TimeMs time =
      (((days * 24 + hour) * 60 + minute - *offset_minutes) * 60 + second) * 1000 + ms;
  return time >= 0 && time <= time_ms_max ? std::optional(time) : std::nullopt;
}

char* write_rfc3339(char* at, TimeMs time) {
  const std::chrono::sys_time<std::chrono::milliseconds> moment{std::chrono::milliseconds(time)};
  const auto midnight = std::chrono::floor<std::chrono::days>(moment);
  const std::chrono::year_month_day date(midnight);
  const auto year = static_cast<unsigned>(std::max(static_cast<int>(date.year()), 0));
  const auto ms_of_day = static_cast<unsigned>((moment - midnight).count());
  // A year can have more than four digits, because a lease created late in 9999 ends after that
  // year.
  if (year > 9999) at = std::to_chars(at, at + 1, year / 10'000).ptr;
  at = write_two(write_two(at, year / 100 % 100), year % 100);
  *at++ = '-';
  at = write_two(at, static_cast<unsigned>(date.month()));
  *at++ = '-';
  at = write_two(at, static_cast<unsigned>(date.day()));
  *at++ = 'T';
  at = write_two(at, ms_of_day / 3'600'000);
  *at++ = ':';
  at = write_two(at, ms_of_day / 60'000 % 60);
  *at++ = ':';
  at = write_two(at, ms_of_day / 1000 % 60);
  if (ms_of_day % 1000 != 0) {
    *at++ = '.';
    *at++ = digit_of(ms_of_day / 100 % 10);
    at = write_two(at, ms_of_day % 100);
  }
  *at++ = 'Z';
  return at;
}

std::string to_rfc3339(TimeMs time) {
  std::array<char, rfc3339_bytes_max> buffer;
  return std::string(buffer.data(), write_rfc3339(buffer.data(), time));
}

}  // namespace ipam
