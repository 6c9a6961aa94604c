// The interface of a format's reader, which turns decoded text into findings. Pure.
#pragma once

#include <string_view>

#include "transfer/rows/findings.hpp"

namespace transfer {

// How well the beginning of a file fits a format. The best match wins, and a tie is refused.
enum class Match : std::uint8_t {
  none,
  possible,  // It fits, but so would many other files.
  likely,    // Most of it has the structure of the format.
  certain,   // It has a signature or keywords that no other format has.
};

class FormatReader {
 public:
  virtual ~FormatReader() = default;
  // The first piece has head_bytes of the text, or all of it.
  virtual void feed(std::string_view text, Findings& findings) = 0;
  virtual void finish(Findings& findings) = 0;

  static constexpr std::size_t head_bytes = 64 * 1024;
};

}  // namespace transfer
