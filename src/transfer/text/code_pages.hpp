// Guesses the Windows code page of a line that is not UTF-8. A file does not declare its code page,
// but often only one of them produces plausible words. This code does no I/O.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace transfer {

struct PageReading {
  std::string_view page;   // the first code page that gives this text
  std::string text;        // as UTF-8
  std::uint8_t pages = 0;  // A bit for each code page that gives this text.
};
// Returns the distinct plausible texts that the bytes give in the known code pages. There may be
// none.
std::vector<PageReading> readings_of(std::string_view bytes);

// Returns whether the bytes beyond ASCII look like accented letters among Latin ones. Cyrillic,
// Greek, Hebrew, Arabic and Chinese words are runs of the same bytes, so they cannot be told apart.
bool has_only_accents(std::string_view bytes);

std::string decode_windows_1252(std::string_view bytes);  // as UTF-8

}  // namespace transfer
