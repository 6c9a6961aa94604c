#include "transfer/syntax/lines.hpp"

#include <fmt/format.h>

#include "base/text.hpp"

namespace transfer::devices {

bool Lines::next() {
  if (rest_.empty()) return false;
  text_ = base::take_until(rest_, '\n');
  ++number_;
  return true;
}

bool Lines::next(Findings& findings) {
  return !findings.is_over() && next() && check_statement_size(text_.size(), number_, findings);
}

bool check_statement_size(std::size_t bytes, std::uint64_t line, Findings& findings) {
  if (bytes <= statement_bytes_max) return true;
  findings.stop(line, fmt::format("the statement that begins here is longer than {} MiB",
                                  statement_bytes_max >> 20));
  return false;
}

}  // namespace transfer::devices
