// Decodes single-byte code pages. A file does not declare its code page, but often only one of them
// produces plausible words. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace transfer {

struct CodePage {
  std::string_view name;            // of the IANA's list
  std::u16string_view upper_half;  // the letters of the bytes from 0x80 on
};

const CodePage* find_code_page(std::string_view name);  // nullptr: not one of ours
inline constexpr std::string_view code_page_names =  // for who named another
    "windows-1250, windows-1251, windows-1252, ibm850 or macintosh";
std::string decode(const CodePage& page, std::string_view bytes);  // as UTF-8

struct PageReading {
  std::string_view page;
  std::string text;  // as UTF-8
};
// The different texts that the bytes may be by the code pages of Windows: none, one, or several.
std::vector<PageReading> readings_of(std::string_view bytes);

void append_utf8(std::string& text, char32_t c);

}  // namespace transfer
