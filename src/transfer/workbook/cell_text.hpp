// Converts the values that a workbook stores to the text that its user sees. Numbers and dates do
// not depend on the user's locale here: 1234.5 and 2030-01-31 12:00:00. This code does no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/text.hpp"

namespace transfer::workbook {

// The parts of a number format (ECMA-376 Part 1 §18.8.31) that change what a number means.
struct NumberFormat {
  enum class Kind : std::uint8_t { number, percent, date, duration };
  Kind kind = Kind::number;
  bool has_separators = false;  // True if the format has thousands separators.
  // The pattern of an integer format such as `"10.0.0."0`, which consists of literal text and digit
  // placeholders. If the pattern is empty, only the digits are shown.
  std::string pattern = {};
};
NumberFormat parse_number_format(std::string_view code);
NumberFormat built_in_number_format(std::uint32_t id);

std::optional<double> parse_number(std::string_view text);
// Parses a decimal integer. Returns nothing if the text has anything else.
std::optional<std::uint32_t> parse_index(std::string_view text);

// Formats a cell's number. With `is_1904`, day 0 is 1904-01-01, as in workbooks from old versions
// of Excel for Mac.
std::string number_text(double number, const NumberFormat& format = {}, bool is_1904 = false);
// Returns the IP address that a spreadsheet program has turned into this number, or nullopt if the
// number cannot be an address. In a locale that separates thousands with dots, 192.168.100.200 is
// stored as the number 192168100200.
std::optional<std::string> address_in_number(double number);
// Converts a date of ISO 8601 to the form that number_text() returns.
std::string iso_date_text(std::string_view date);

// Removes white space, including line breaks, from both ends.
inline std::string_view stripped(std::string_view text) {
  return base::trim(text, base::white_space);
}

// escaped() encodes text for a string in an .xlsx file. It escapes XML, and writes control
// characters as _xHHHH_ (ECMA-376 Part 1 §22.9.2.19). It avoids that notation for printable
// characters, because LibreOffice would display the code. As in CSV, it doubles a leading
// apostrophe that an import would remove.
// unescaped() reverses this for text that the XML parser has already decoded.
std::string escaped(std::string_view text);
std::string unescaped(std::string_view text);

struct CellPlace {
  std::uint32_t row = 0;     // Counted from 1.
  std::uint32_t column = 0;  // Counted from 0.
};
std::string cell_name(CellPlace place);  // Returns a name such as "B4".
std::optional<CellPlace> parse_cell_name(std::string_view name);

}  // namespace transfer::workbook
