#include "transfer/text/spreadsheet_values.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <vector>

#include "base/text.hpp"

namespace transfer {
namespace {

// No date or number is longer than this.
constexpr std::size_t notation_bytes_max = 48;
// Excel saves a longer number with an exponent.
constexpr std::size_t unrounded_digits_max = 11;

// TRUE and FALSE in English, German, French, Spanish, Italian, Portuguese and Dutch.
constexpr std::string_view true_constants = "true wahr vrai verdadero vero verdadeiro waar";
constexpr std::string_view false_constants = "false falsch faux falso onwaar";

bool lists_word(std::string_view words, std::string_view word) {
  while (!words.empty())
    if (base::take_until(words, ' ') == word) return true;
  return false;
}

bool has_only_digits(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, base::is_digit);
}

// Returns the text in lower case and with ordinary spaces, or "" if it is too long.
std::string notation_of(std::string_view text) {
  if (text.size() > notation_bytes_max) return {};
  std::string notation = base::lower_case(text);
  for (const std::string_view space : {"\u00a0", "\u202f"})
    for (std::size_t at = notation.find(space); at != notation.npos; at = notation.find(space))
      notation.replace(at, space.size(), 1, ' ');
  return std::string(base::trim(notation));
}

// Returns 1 to 12 for an English or German name, and otherwise 0.
unsigned month_named(std::string_view word) {
  constexpr auto months = std::to_array<std::string_view>(
      {"jan january januar", "feb february februar", "mar march mär mrz märz", "apr april",
       "may mai", "jun june juni", "jul july juli", "aug august", "sep sept september",
       "oct october okt oktober", "nov november", "dec december dez dezember"});
  for (unsigned i = 0; i < months.size(); ++i)
    if (lists_word(months.at(i), word)) return i + 1;
  return 0;
}

// Another time of day stays, because a date field would lose it.
std::string_view without_midnight(std::string_view text) {
  for (const std::string_view time : {" 00:00:00", " 0:00:00", " 00:00", " 0:00", " 12:00:00 am",
                                      " 12:00 am", "t00:00:00", "t00:00:00z"})
    if (text.ends_with(time)) return text.substr(0, text.size() - time.size());
  return text;
}

// Returns "" if there is no such day.
std::string date_of_parts(std::string_view year, std::string_view month, std::string_view day) {
  constexpr int first_short_year = 69;  // as in POSIX strptime()
  if (!has_only_digits(year) || (year.size() != 2 && year.size() != 4)) return {};
  int full_year = base::parse_integer<int>(year).value_or(0);
  if (year.size() == 2) full_year += full_year < first_short_year ? 2000 : 1900;
  const auto number = [](std::string_view part) {
    return part.size() <= 2 ? base::parse_integer<unsigned>(part).value_or(0) : 0u;
  };
  const unsigned month_number = std::max(number(month), month_named(month));
  const auto date = std::chrono::year(full_year) / std::chrono::month(month_number) /
                    std::chrono::day(number(day));
  if (full_year == 0 || !date.ok()) return {};
  return fmt::format("{:04}-{:02}-{:02}", full_year, month_number, number(day));
}

// Returns "" unless the text is a whole number with these separators.
std::string integer_with(std::string_view text, char point, std::string_view group_separators) {
  std::string number = text.starts_with('-') ? "-" : "";
  if (text.starts_with('-') || text.starts_with('+')) text.remove_prefix(1);
  std::string_view whole = base::take_until(text, point);
  if (text.find_first_not_of('0') != text.npos) return {};
  const std::string_view first = whole.substr(0, whole.find_first_of(group_separators));
  whole.remove_prefix(first.size());
  if (!has_only_digits(first) || (!whole.empty() && (first.size() > 3 || first.starts_with('0'))))
    return {};
  number += first;
  for (; !whole.empty(); whole.remove_prefix(4)) {
    if (whole.size() < 4 || whole.find_first_of(group_separators) != 0) return {};
    number += whole.substr(1, 3);
  }
  const auto parsed = base::parse_integer<std::int64_t>(number);
  return parsed ? std::to_string(*parsed) : "";
}

}  // namespace

CellMeanings date_meanings(std::string_view text) {
  constexpr std::string_view separators = " ,./-";
  const std::string notation = notation_of(text);
  const std::vector<std::string_view> parts =
      base::split_list(without_midnight(notation), separators);
  if (parts.size() != 3) return {};
  if (parts[0].size() == 4 && has_only_digits(parts[0])) {
    const std::string date = date_of_parts(parts[0], parts[1], parts[2]);
    return {date, date};
  }
  CellMeanings meanings{date_of_parts(parts[2], parts[0], parts[1]),
                        date_of_parts(parts[2], parts[1], parts[0]),
                        notation.at(notation.find_first_of(separators)), parts[2].size() == 2};
  if (!std::ranges::all_of(parts, has_only_digits)) {
    // The name of a month leaves only one meaning, which says nothing about the convention.
    if (meanings.american.empty()) meanings.american = meanings.european;
    meanings.european = meanings.american;
  } else if (meanings.lacks_century && meanings.date_separator == '-') {
    return {};  // 27-03-31 can also begin with its year.
  }
  return meanings;
}

CellMeanings integer_meanings(std::string_view text) {
  const std::string notation = notation_of(text);
  CellMeanings meanings{integer_with(notation, '.', ", '"), integer_with(notation, ',', ". '")};
  // The fractions of a workbook have a point in every locale, so 2.125 need not be 2125.
  if (meanings.american.empty() && !meanings.european.empty() &&
      std::ranges::count(notation, '.') == 1 && !notation.contains(','))
    meanings.american = notation;
  return meanings;
}

std::optional<bool> read_truth_value(std::string_view text) {
  const std::string word = notation_of(text);
  if (lists_word(true_constants, word) || lists_word("yes y x ja oui si sí sì sim", word))
    return true;
  if (lists_word(false_constants, word) || lists_word("no n nein non não nee", word)) return false;
  return std::nullopt;
}

bool is_formula_error(std::string_view text) {
  constexpr auto errors = std::to_array<std::string_view>(
      {"#N/A",     "#REF!",     "#VALUE!", "#DIV/0!",  "#NAME?",   "#NULL!",  "#NUM!",
       "#SPILL!",  "#CALC!",    "#FIELD!", "#ERROR!",  "#NV",      "#BEZUG!", "#WERT!",
       "#ZAHL!",   "#VALEUR!",  "#NOM?",   "#NOMBRE!", "#N/D",     "#¡REF!",  "#¡VALOR!",
       "#VALOR!",  "#¿NOMBRE?", "#NOME?",  "#RIF!",    "#VALORE!", "#N/B",    "#VERW!",
       "#WAARDE!", "#NAAM?",    "#Н/Д",    "#ССЫЛКА!", "#ЗНАЧ!",   "#ИМЯ?"});
  return text.starts_with('#') && std::ranges::contains(errors, text);
}

bool may_be_converted(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of('\''), text.size()));
  if (const auto whole = text.substr(text.starts_with('-') ? 1 : 0); has_only_digits(whole))
    return whole.size() > unrounded_digits_max || (whole.starts_with('0') && text != "0");
  const std::string notation = notation_of(text);
  if (std::ranges::none_of(notation, base::is_digit))
    return lists_word(true_constants, notation) || lists_word(false_constants, notation);
  const auto belongs_to_value = [&notation](std::string_view word) {
    return month_named(word) != 0 || lists_word("€ £ ¥", word) ||
           (lists_word("e t a p am pm", word) && !notation.starts_with(word));
  };
  return std::ranges::all_of(base::split_list(notation, "0123456789 ,./-+:%$()'"),
                             belongs_to_value);
}

}  // namespace transfer
