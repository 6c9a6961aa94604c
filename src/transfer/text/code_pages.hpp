// Guesses the Windows code page of a line that is not UTF-8. A file does not declare its code page,
// but often only one of them produces plausible words. This code does no I/O.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace transfer {

struct PageReading {
  // The name of the first code page that decodes the bytes to this text.
  std::string_view page;
  // The decoded text, in UTF-8.
  std::string text;
  std::uint8_t pages = 0;  // A bit for each code page that gives this text.
};
// Decodes the bytes with each known code page, and returns the distinct results that are plausible.
// The list may be empty.
std::vector<PageReading> readings_of(std::string_view bytes);

// Returns whether the non-ASCII bytes look like accented letters within Latin words. Long runs of
// such bytes give false, because they could equally be Cyrillic, Greek, Hebrew, Arabic or Chinese.
bool has_only_accents(std::string_view bytes);

// Converts text from Windows-1252 to UTF-8.
std::string decode_windows_1252(std::string_view bytes);

}  // namespace transfer
