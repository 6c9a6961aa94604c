#include "transfer/text/formula_escaping.hpp"

#include <algorithm>

namespace transfer {

namespace {

constexpr char text_mark = '\'';
constexpr std::string_view digits = "0123456789";
constexpr std::size_t telephone_digits_min = 7;

bool consists_of(std::string_view text, std::string_view characters) {
  return text.find_first_not_of(characters) == std::string_view::npos;
}

// Removes a leading formula sign (=, +, - or @) from the text and returns it, or returns 0 if there
// is none. Full-width signs from Japanese keyboards are returned as ASCII, because spreadsheet
// programs accept them too.
char take_sign(std::string_view& text) {
  constexpr std::string_view signs = "=+-@";
  constexpr std::string_view wide_signs[] = {"\uff1d", "\uff0b", "\uff0d", "\uff20"};
  for (std::size_t i = 0; i < signs.size(); ++i)
    for (const std::string_view sign : {signs.substr(i, 1), wide_signs[i]})
      if (text.starts_with(sign)) {
        text.remove_prefix(sign.size());
        return signs[i];
      }
  return 0;
}

// Returns whether the text is the unsigned part of a number such as "-5", "-1,5" or "+1.5E-3".
bool is_number(std::string_view text) {
  if (const std::size_t mark = text.find_first_of("eE"); mark != std::string_view::npos) {
    std::string_view exponent = text.substr(mark + 1);
    if (exponent.starts_with('-') || exponent.starts_with('+')) exponent.remove_prefix(1);
    if (exponent.empty() || !consists_of(exponent, digits)) return false;
    text = text.substr(0, mark);
  }
  return text.find_first_of(digits) != std::string_view::npos && consists_of(text, "0123456789.,");
}

bool is_telephone_number(std::string_view text) {
  const auto count = std::count_if(text.begin(), text.end(), [](char c) {
    return digits.contains(c);
  });
  return static_cast<std::size_t>(count) >= telephone_digits_min &&
         consists_of(text, "0123456789 -./()");
}

bool is_word_byte(char c) {
  return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
         static_cast<unsigned char>(c) >= 0x80;
}

// Returns whether the text after "@" is a plain name, as in @netops. Such a name is harmless,
// because it contains no formula to evaluate.
bool is_spoken_name(std::string_view text) {
  return std::all_of(text.begin(), text.end(), [](char c) {
    return is_word_byte(c) || std::string_view(" ._-@").contains(c);
  });
}

bool is_calculated(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
  const char sign = take_sign(text);
  // A value such as "-" or "=====" is decoration and not a formula.
  if (sign == 0 || std::none_of(text.begin(), text.end(), is_word_byte)) return false;
  if (sign == '@') return !is_spoken_name(text);
  if (sign == '=') return true;
  return !is_number(text) && !(sign == '+' && is_telephone_number(text));
}

}  // namespace

// Leading apostrophes are skipped for the check. A value such as '=1 therefore gets a second
// apostrophe, so that an import does not remove the original one.
bool needs_text_mark(std::string_view value) {
  value.remove_prefix(std::min(value.find_first_not_of(text_mark), value.size()));
  return is_calculated(value);
}

std::string_view without_text_mark(std::string_view value) {
  if (value.starts_with(text_mark) && needs_text_mark(value)) value.remove_prefix(1);
  return value;
}

}  // namespace transfer
