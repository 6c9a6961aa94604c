// The first step of reading a file converts its bytes to UTF-8 with "\n" line endings. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "transfer/code_pages.hpp"
#include "transfer/findings.hpp"

namespace transfer {

// Takes UTF-8 and UTF-16, with a byte order mark or without, "\r\n", "\r" and "\n". Bytes that are
// neither are a code page of Windows where only one text of words comes of them; else the line is
// refused, with what it may be. The fence around a text that was copied out of a page (```csv)
// becomes two empty lines.
class TextReader {
 public:
  // nullptr: what the bytes say themselves.
  explicit TextReader(const CodePage* page = nullptr) : page_(page) {}

  // Appends what is complete to `text`: whole lines, but of very long ones.
  void feed(std::string_view bytes, std::string& text, Findings& findings);
  void finish(std::string& text, Findings& findings);

 private:
  enum class Width : std::uint8_t { unknown, bytes, utf16_le, utf16_be };

  void take_utf16(std::string_view bytes, std::string& text, Findings& findings);
  void take(std::string_view bytes, std::string& text, Findings& findings);
  void end_line(std::string_view line, std::string& text, Findings& findings);
  void append(std::string_view piece, std::string& text, Findings& findings);

  const CodePage* page_;
  Width width_ = Width::unknown;
  std::string start_;              // the first bytes, before they tell the width
  std::string odd_;                // the first byte of a unit of UTF-16
  char16_t high_surrogate_ = 0;
  std::string unfinished_;         // a line without its end so far
  bool after_return_ = false;      // a "\n" belongs to the "\r" before it
  bool is_empty_ = true;           // no line but empty ones so far
  bool is_fenced_ = false;
  std::uint64_t line_ = 1;
  std::uint64_t utf8_line_ = 0;  // the last one with a letter beyond ASCII in UTF-8; 0: none
  std::uint64_t page_line_ = 0;  // the last one that was of a code page
};

}  // namespace transfer
