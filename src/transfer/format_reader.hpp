// The interface of a format's reader, which turns decoded text into findings. Pure.
#pragma once

#include <string_view>

#include "transfer/findings.hpp"

namespace transfer {

class FormatReader {
 public:
  virtual ~FormatReader() = default;
  // The first piece has head_bytes of the text, or all of it.
  virtual void feed(std::string_view text, Findings& findings) = 0;
  virtual void finish(Findings& findings) = 0;

  static constexpr std::size_t head_bytes = 64 * 1024;
};

}  // namespace transfer
