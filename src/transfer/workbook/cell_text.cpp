#include "transfer/workbook/cell_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cmath>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "transfer/text/formula_escaping.hpp"

namespace transfer::workbook {

namespace {

using Kind = NumberFormat::Kind;

// These two characters mark the digit positions in NumberFormat::pattern. They cannot be confused
// with literal text, because XML cannot contain them.
constexpr char required_digit = '\1', optional_digit = '\2';
constexpr std::string_view placeholders = "\1\2";
constexpr std::size_t format_code_bytes_max = 255;  // Excel has the same limit.
constexpr double exact_integer_max = 1e15;          // Spreadsheets keep 15 digits.
constexpr std::int64_t day_seconds = 86'400;
constexpr std::size_t escape_bytes = 7;  // The length of an escape such as _x000D_.

std::optional<double> parse_decimal_fraction(std::string_view text) {
  double number = 0;
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, number);
  return error == std::errc() && stop == end ? std::optional(number) : std::nullopt;
}

std::string fill_pattern(std::string_view pattern, std::string digits) {
  const std::size_t first = pattern.find_first_of(placeholders);
  std::string text;
  for (std::size_t i = pattern.size(); i-- > 0;) {
    if (!placeholders.contains(pattern[i])) {
      text += pattern[i];
    } else if (digits.empty()) {
      if (pattern[i] == required_digit) text += '0';
    } else if (i == first) {
      text.append(digits.rbegin(), digits.rend());
    } else {
      text += digits.back();
      digits.pop_back();
    }
  }
  std::ranges::reverse(text);
  return std::string(stripped(text));
}

std::string clock_text(std::int64_t seconds) {
  return fmt::format("{:02}:{:02}:{:02}", seconds / 3600, seconds / 60 % 60, seconds % 60);
}

std::string date_text(std::int64_t seconds, bool is_1904) {
  namespace chrono = std::chrono;
  const std::int64_t day = seconds / day_seconds;
  if (day == 0) return clock_text(seconds);
  // Excel counts 1900-02-29, which did not exist, as day 60.
  constexpr std::int64_t false_leap_day = 60;
  const chrono::sys_days day_0 = is_1904                ? chrono::year(1904) / 1 / 1
                                 : day < false_leap_day ? chrono::year(1899) / 12 / 31
                                                        : chrono::year(1899) / 12 / 30;
  const chrono::year_month_day date(day_0 + chrono::days(day));
  const std::string text = fmt::format("{:04}-{:02}-{:02}", static_cast<int>(date.year()),
                                       static_cast<unsigned>(date.month()),
                                       static_cast<unsigned>(date.day()));
  return seconds % day_seconds == 0 ? text : text + " " + clock_text(seconds % day_seconds);
}

std::optional<std::uint32_t> escape_at(std::string_view text) {
  if (text.size() < escape_bytes || !text.starts_with("_x") || text[escape_bytes - 1] != '_')
    return std::nullopt;
  return base::parse_integer<std::uint32_t>(text.substr(2, 4), 16);
}

// Removes an _xHHHH_ escape from the start of the text and returns its code point. `unit` is the
// UTF-16 code unit in that escape. If it is a high surrogate, the escape of the low surrogate is
// removed too.
std::uint32_t take_escape(std::string_view& text, std::uint32_t unit) {
  constexpr std::uint32_t high = 0xd800, low = 0xdc00, end = 0xe000, replacement = 0xfffd;
  text.remove_prefix(escape_bytes);
  if (unit < high || unit >= end) return unit;
  const std::uint32_t next = escape_at(text).value_or(0);
  if (unit >= low || next < low || next >= end) return replacement;
  text.remove_prefix(escape_bytes);
  return 0x10000 + ((unit - high) << 10) + (next - low);
}

}  // namespace

NumberFormat parse_number_format(std::string_view code) {
  constexpr std::string_view general = "general";
  NumberFormat format;
  bool is_integer = true;
  code = code.substr(0, format_code_bytes_max);
  // A format code has sections that are separated by ";". Only the first section is read, which
  // applies to positive numbers.
  while (!code.empty() && code.front() != ';') {
    if (base::equal_ignoring_case(code.substr(0, general.size()), general)) {
      code.remove_prefix(general.size());
      format.pattern += required_digit;
      continue;
    }
    const char original = code.front();
    const char c = base::lower_case(original);
    code.remove_prefix(1);
    if (c == '"') {
      format.pattern += base::take_until(code, '"');
    } else if (c == '[') {  // a color, a condition, a locale or elapsed time
      const std::string_view inside = base::take_until(code, ']');
      if (!inside.empty() && inside.find_first_not_of("hmsHMS") == inside.npos)
        return {.kind = Kind::duration};
    } else if (c == '\\' || c == '_' || c == '*') {  // a literal character, or padding
      if (c == '\\') format.pattern += code.substr(0, 1);
      code.remove_prefix(std::min<std::size_t>(1, code.size()));
    } else if (c == '0' || c == '#' || c == '?' || c == '@') {
      format.pattern += c == '0' ? required_digit : optional_digit;
    } else if (std::string_view("ymdhs").contains(c)) {
      return {.kind = Kind::date};
    } else if (c == '%') {
      format.kind = Kind::percent;
    } else if (c == ',') {
      format.has_separators = true;
    } else {
      const bool is_fraction = c == '/' && format.pattern.ends_with(optional_digit);
      if (c == '.' || c == 'e' || is_fraction) is_integer = false;
      format.pattern += original;
    }
  }
  const bool has_digits = format.pattern.find_first_of(placeholders) != std::string::npos;
  if (!is_integer || !has_digits) format.pattern.clear();
  return format;
}

// Returns a built-in number format (ECMA-376 Part 1 §18.8.30). The formats 27 to 36 and 50 to 58
// are East Asian dates and times.
NumberFormat built_in_number_format(std::uint32_t id) {
  const auto is_in = [id](std::uint32_t first, std::uint32_t last) {
    return id >= first && id <= last;
  };
  if (id == 46) return {.kind = Kind::duration};
  if (is_in(14, 22) || is_in(27, 36) || is_in(45, 47) || is_in(50, 58)) return {.kind = Kind::date};
  if (is_in(9, 10)) return {.kind = Kind::percent};
  return {.has_separators = is_in(3, 4) || is_in(37, 41)};
}

std::optional<double> parse_number(std::string_view text) {
  const auto number = parse_decimal_fraction(stripped(text));
  return number && std::isfinite(*number) ? number : std::nullopt;
}

std::optional<std::uint32_t> parse_index(std::string_view text) {
  return base::parse_integer<std::uint32_t>(text);
}

std::string number_text(double number, const NumberFormat& format, bool is_1904) {
  constexpr double day_max = 2'958'466;  // the end of the year 9999
  if (format.kind == Kind::percent) return fmt::format("{:.15g}%", number * 100);
  if (format.kind != Kind::number && number >= 0 && number < day_max) {
    const std::int64_t seconds = std::llround(number * day_seconds);
    return format.kind == Kind::date ? date_text(seconds, is_1904) : clock_text(seconds);
  }
  if (number != std::floor(number)) return fmt::format("{:.15g}", number);
  // Numbers of up to 39 digits are written without an exponent, because the size of an IPv6 network
  // can be that long.
  if (std::abs(number) >= exact_integer_max)
    return std::abs(number) < 1e39 ? fmt::format("{:.0f}", number) : fmt::format("{:.15g}", number);
  std::string digits = std::to_string(static_cast<std::int64_t>(number));
  if (format.pattern.empty() || number < 0) return digits;
  if (format.pattern.find_first_not_of(optional_digit) == std::string::npos) return digits;
  return fill_pattern(format.pattern, std::move(digits));
}

std::optional<std::string> address_in_number(double number) {
  if (number < 1e9 || number >= 1e12 || number != std::floor(number)) return std::nullopt;
  const auto digits = static_cast<std::uint64_t>(number);
  // A multiple of a million is more likely a bandwidth or a size than an address.
  if (digits % 1'000'000 == 0) return std::nullopt;
  const std::uint64_t a = digits / 1'000'000'000, b = digits / 1'000'000 % 1000,
                      c = digits / 1000 % 1000, d = digits % 1000;
  if (std::max({a, b, c, d}) > UINT8_MAX) return std::nullopt;
  return fmt::format("{}.{:03}.{:03}.{:03}", a, b, c, d);
}

std::string iso_date_text(std::string_view date) {
  const std::size_t separator = date.find('T');
  if (separator == date.npos) return std::string(date);
  const std::string_view day = date.substr(0, separator);
  const std::string_view time = date.substr(separator + 1);
  if (time.find_first_not_of("0:.") == time.npos) return std::string(day);
  // A time with a time zone is already valid RFC 3339, so it is returned unchanged.
  if (time.find_first_of("Z+-") != time.npos) return std::string(date);
  return fmt::format("{} {}", day, time.substr(0, time.find('.')));
}

std::string escaped(std::string_view text) {
  std::string out = without_text_mark(text) != text ? "'" : "";
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    const std::string_view rest = text.substr(i);
    const bool is_control = static_cast<unsigned char>(c) < ' ' && c != '\n' && c != '\t';
    // Text such as "_x0041" is escaped even if no "_" follows. The next character may itself be
    // written as an escape, whose leading "_" would complete the sequence.
    const bool is_like_escape =
        rest.starts_with("_x") && rest.size() >= escape_bytes &&
        base::parse_integer<std::uint32_t>(rest.substr(2, 4), 16).has_value();
    if (is_control || is_like_escape) {
      // The escape uses lower case to distinguish a real carriage return from Excel's _x000D_,
      // which is read as a line break.
      out += fmt::format("_x{:04x}_", static_cast<int>(c));
    } else if (rest.starts_with("\xef\xbf\xbe") || rest.starts_with("\xef\xbf\xbf")) {
      // XML does not allow the characters U+FFFE and U+FFFF.
      out += rest[2] == '\xbe' ? "_xfffe_" : "_xffff_";
      i += 2;
    } else if (c == '&' || c == '<' || c == '>') {
      out += c == '&' ? "&amp;" : c == '<' ? "&lt;" : "&gt;";
    } else {
      out += c;
    }
  }
  return out;
}

std::string unescaped(std::string_view text) {
  if (!text.contains("_x")) return std::string(text);
  // Earlier versions of ipam escaped a leading apostrophe instead of doubling it.
  const bool has_own_apostrophe = text.starts_with("_x0027_");
  std::string out;
  while (!text.empty()) {
    const auto unit = escape_at(text);
    if (unit && !text.starts_with("_x000D_")) {
      base::append_utf8(out, take_escape(text, *unit));
      continue;
    }
    const char c = unit ? '\n' : text.front();
    text.remove_prefix(unit ? escape_bytes : 1);
    if (unit && text.starts_with('\n')) continue;
    out += c;
  }
  return has_own_apostrophe && needs_text_mark(out) ? "'" + out : out;
}

std::string cell_name(CellPlace place) {
  std::string letters;
  for (std::uint64_t left = std::uint64_t{place.column} + 1; left > 0; left = (left - 1) / 26)
    letters.insert(letters.begin(), static_cast<char>('A' + (left - 1) % 26));
  return letters + std::to_string(place.row);
}

std::optional<CellPlace> parse_cell_name(std::string_view name) {
  constexpr std::size_t letters_max = 3;
  std::uint32_t column = 0;
  std::size_t count = 0;
  for (; count < std::min(name.size(), letters_max); ++count) {
    const char letter = base::lower_case(name[count]);
    if (letter < 'a' || letter > 'z') break;
    column = column * 26 + static_cast<std::uint32_t>(letter - 'a' + 1);
  }
  const auto row = parse_index(name.substr(count));
  if (column == 0 || !row || *row == 0) return std::nullopt;
  return CellPlace{*row, column - 1};
}

}  // namespace transfer::workbook
