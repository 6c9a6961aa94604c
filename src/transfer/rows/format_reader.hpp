// The interface that the reader of each file format implements. A reader parses decoded text and
// adds its rows and errors to Findings. This code does no I/O.
#pragma once

#include <string_view>

#include "transfer/rows/findings.hpp"

namespace transfer {

// How well the beginning of a file fits a format. Format detection picks the best match, and
// reports an error if there is a tie.
enum class Match : std::uint8_t {
  none,
  possible,  // The text fits the format, but so would many other files.
  likely,    // Most of the text has the structure of the format.
  certain,   // The text has a signature or keywords that no other format has.
};

class FormatReader {
 public:
  virtual ~FormatReader() = default;
  // Takes the next piece of the text. The first piece has at least head_bytes, unless the text is
  // shorter.
  virtual void feed(std::string_view text, Findings& findings) = 0;
  virtual void finish(Findings& findings) = 0;

  static constexpr std::size_t head_bytes = 64 * 1024;
};

}  // namespace transfer
