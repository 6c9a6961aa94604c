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

// A byte order mark names the encoding, or else the user does, or else it is UTF-8. An XML
// declaration applies only to a file that is not UTF-8, because editors convert a file and leave
// its declaration. The first line that is not valid stops the reading, and so does the end of a
// UTF-8 file that the named encoding has garbled. Lines may end with "\r\n", "\r" or "\n". If the
// text is wrapped in a Markdown code fence (```csv), the two fence lines become empty lines.
class TextReader {
 public:
  // `encoding` is nullptr unless the user named one.
  explicit TextReader(const Encoding* encoding = nullptr) {
    if (encoding != nullptr) encoding_ = *encoding;
  }

  // Appends the complete lines to `text`. A very long line is appended in parts.
  void feed(std::string_view bytes, std::string& text, Findings& findings);
  void finish(std::string& text, Findings& findings);

 private:
  void begin(std::string& text, Findings& findings);
  void take_encoded(std::string_view bytes, std::string& text, Findings& findings);
  void check_for_utf8(std::string_view bytes);
  void stop_at_invalid_byte(Findings& findings) const;
  void take(std::string_view bytes, std::string& text, Findings& findings);
  void end_line(std::string_view line, std::string& text, Findings& findings);
  void append(std::string_view piece, bool ends_line, std::string& text, Findings& findings);

  Encoding encoding_;  // The name is empty if neither a mark nor the user gave one.
  std::optional<Decoder> decoder_;
  // It exists while all bytes of a file in a named encoding are also valid UTF-8.
  std::optional<Decoder> as_utf8_;
  std::optional<Encoding> declared_;  // from the XML declaration
  // It decodes each line, from the first one that is not UTF-8.
  std::optional<Decoder> declared_decoder_;
  bool has_invalid_byte_ = false;  // True if `decoder_` has failed.
  std::string start_;  // The first bytes wait here until they can hold a byte order mark.
  bool has_begun_ = false;
  bool has_mark_ = false;
  std::string unfinished_;  // the last line, until its line break arrives
  // True after a "\r", so that a following "\n" is part of the same line break.
  bool after_return_ = false;
  bool is_empty_ = true;  // True if all lines so far were empty.
  bool is_fenced_ = false;
  std::uint64_t line_ = 1;
  std::uint64_t utf8_line_ = 0;  // the first line that is UTF-8 but not ASCII, if any
  // With a named encoding, these find that line in the undecoded bytes.
  std::uint64_t ascii_line_ = 1;
  char last_ascii_ = 0;
};

// An invalid line stops the import, as it does in the main file.
std::string decode_included_file(std::string_view path, std::string_view bytes,
                                 const Encoding* encoding, Findings& findings);

}  // namespace transfer
