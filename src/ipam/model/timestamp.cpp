#include "ipam/model/timestamp.hpp"

#include <algorithm>
#include <array>
#include <charconv>

#include "base/text.hpp"

namespace ipam {

namespace {

struct Date {
  std::int64_t year;
  unsigned month;
  unsigned day;
};

// Converts days since 1970-01-01 to a date in the proleptic Gregorian calendar. Internally, years
// begin in March so that the leap day comes last (H. Hinnant, "chrono-compatible low-level date
// algorithms").
Date date_of(std::int64_t days) {
  constexpr std::int64_t days_of_era = 146097;  // 400 years
  days += 719468;                               // since 0000-03-01
  const std::int64_t era = (days >= 0 ? days : days - (days_of_era - 1)) / days_of_era;
  const auto day_of_era = static_cast<unsigned>(days - era * days_of_era);
  const unsigned year_of_era =
      (day_of_era - day_of_era / 1460 + day_of_era / 36524 - day_of_era / 146096) / 365;
  const unsigned day_of_year =
      day_of_era - (365 * year_of_era + year_of_era / 4 - year_of_era / 100);
  const unsigned month_from_march = (5 * day_of_year + 2) / 153;
  const unsigned day = day_of_year - (153 * month_from_march + 2) / 5 + 1;
  const unsigned month = month_from_march < 10 ? month_from_march + 3 : month_from_march - 9;
  return {era * 400 + year_of_era + (month <= 2 ? 1 : 0), month, day};
}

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

// The inverse of date_of(), from the same paper. REQUIRES: year > 0.
std::int64_t days_of(std::int64_t year, std::int64_t month, std::int64_t day) {
  if (month <= 2) --year;
  const std::int64_t era = year / 400;
  const std::int64_t year_of_era = year - era * 400;
  const std::int64_t day_of_year = (153 * (month + (month > 2 ? -3 : 9)) + 2) / 5 + day - 1;
  const std::int64_t day_of_era =
      year_of_era * 365 + year_of_era / 4 - year_of_era / 100 + day_of_year;
  return era * 146097 + day_of_era - 719468;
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
  if (!offset_minutes || year < 1970 || month < 1 || month > 12 || day < 1 || hour > 23 ||
      minute > 59 || second > 60)
    return std::nullopt;
  const std::int64_t days = days_of(year, month, day);
  // Convert the result back to detect an invalid date such as February 30.
  const Date back = date_of(days);
  if (back.month != month || back.day != day) return std::nullopt;
  const TimeMs time =
      (((days * 24 + hour) * 60 + minute - *offset_minutes) * 60 + second) * 1000 + ms;
  return time >= 0 && time <= time_ms_max ? std::optional(time) : std::nullopt;
}

char* write_rfc3339(char* at, TimeMs time) {
  constexpr std::int64_t day_ms = 86'400'000;
  std::int64_t days = time / day_ms;
  std::int64_t ms = time % day_ms;
  if (ms < 0) {
    ms += day_ms;
    --days;
  }
  const Date date = date_of(days);
  const auto year = static_cast<unsigned>(std::max<std::int64_t>(date.year, 0) % 10'000);
  const auto ms_of_day = static_cast<unsigned>(ms);
  // A year can have more than four digits, because a lease created late in 9999 ends after that
  // year.
  if (date.year > 9999) at = std::to_chars(at, at + 8, date.year / 10'000).ptr;
  at = write_two(write_two(at, year / 100), year % 100);
  *at++ = '-';
  at = write_two(at, date.month);
  *at++ = '-';
  at = write_two(at, date.day);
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
