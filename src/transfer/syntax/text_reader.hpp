// Converts the bytes of a file to UTF-8 with "\n" line endings. This is the first step of reading a
// file. This code does no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "transfer/rows/findings.hpp"
#include "transfer/text/encoding.hpp"

namespace transfer {

// Detects UTF-8 and UTF-16, with or without a byte order mark, and accepts "\r\n", "\r" and "\n" as
// line endings. A line in another encoding is decoded with a Latin Windows code page, with a
// warning, if exactly one plausible text results. Otherwise the line is refused. If the text is
// wrapped in a Markdown code fence (```csv), the two fence lines become empty lines.
class TextReader {
 public:
  // `encoding` is the encoding that the user named, or nullptr to detect it. A byte order mark
  // overrides `encoding`.
  explicit TextReader(const Encoding* encoding = nullptr) {
    if (encoding != nullptr) encoding_ = *encoding;
  }

  // Appends the complete lines to `text`. A very long line is appended in parts.
  void feed(std::string_view bytes, std::string& text, Findings& findings);
  void finish(std::string& text, Findings& findings);

 private:
  enum class Width : std::uint8_t { unknown, bytes, utf16_le, utf16_be };

  void begin(std::string& text, Findings& findings);
  void take_encoded(std::string_view bytes, std::string& text, Findings& findings);
  void stop_at_invalid_byte(Findings& findings) const;
  void take_utf16(std::string_view bytes, std::string& text, Findings& findings);
  void take(std::string_view bytes, std::string& text, Findings& findings);
  void end_line(std::string_view line, std::string& text, Findings& findings);
  void append(std::string_view piece, std::string& text, Findings& findings);

  Encoding encoding_;  // The name is empty if the encoding is detected.
  std::optional<Decoder> decoder_;
  Width width_ = Width::unknown;
  // Buffers the first bytes of the file until they show whether it is UTF-16.
  std::string start_;
  // The first byte of a UTF-16 code unit whose second byte has not arrived yet.
  std::string odd_;
  char16_t high_surrogate_ = 0;
  std::string unfinished_;  // the last line, until its line break arrives
  // True after a "\r", so that a following "\n" is part of the same line break.
  bool after_return_ = false;
  bool is_empty_ = true;  // True if all lines so far were empty.
  bool is_fenced_ = false;
  // True if the file looks like a device configuration. Error messages must not quote such a file,
  // because it can contain passwords.
  bool is_configuration_ = false;
  std::uint64_t line_ = 1;
  std::uint64_t utf8_line_ = 0;  // the last line with non-ASCII UTF-8, or 0
  std::uint64_t page_line_ = 0;  // the last line that was decoded with a code page
  // A bit set of the code pages that fit all lines so far, as in PageReading::pages.
  std::uint8_t pages_ = UINT8_MAX;
};

// Decodes a whole file, such as an included one. The error names the line.
base::Result<std::string, std::string> decode_file(std::string_view bytes,
                                                   const Encoding* encoding);

}  // namespace transfer
