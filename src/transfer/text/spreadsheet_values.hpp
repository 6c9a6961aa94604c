// Reads dates, whole numbers and truth values in the notations of spreadsheet programs, and
// recognizes texts that such a program would convert. This code does no I/O.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace transfer {

// What a cell means in each of two conventions. A meaning is empty if the cell is invalid there.
struct CellMeanings {
  std::string american = {};  // The month precedes the day, and a point precedes the decimals.
  std::string european = {};
  char date_separator = 0;
  bool lacks_century = false;

  bool is_ambiguous() const {
    return !american.empty() && !european.empty() && american != european;
  }
};

// The meanings have the form 2027-03-31. A year of two digits lies between 1969 and 2068.
CellMeanings date_meanings(std::string_view text);
// The meanings are whole numbers, except that "2.125" keeps its American meaning.
CellMeanings integer_meanings(std::string_view text);
std::optional<bool> read_truth_value(std::string_view text);
// Returns true for what a spreadsheet shows in place of a formula's result, such as #N/A or #REF!.
bool is_formula_error(std::string_view text);

// Returns whether a spreadsheet program may change the text when it opens and saves a CSV file, as
// it does with 00742, 3/4 and true. Leading apostrophes are skipped.
bool may_be_converted(std::string_view text);

}  // namespace transfer
