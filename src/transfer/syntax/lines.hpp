// Splits a text into numbered lines. This code does no I/O.
#pragma once

#include <cstdint>
#include <string_view>

#include "transfer/rows/findings.hpp"

namespace transfer::devices {

// The maximum size of a statement. It is large because a router's export can have an entire script
// or certificate in one statement.
inline constexpr std::size_t statement_bytes_max = 1 << 20;

class Lines {
 public:
  explicit Lines(std::string_view text) : rest_(text) {}

  // Moves to the next line. Returns false at the end of the text.
  bool next();
  // Like next(), but also returns false if `findings` has stopped the import. A line longer than
  // statement_bytes_max is reported as an error, which stops the import.
  bool next(Findings& findings);

  std::string_view text() const { return text_; }
  std::uint64_t number() const { return number_; }

 private:
  std::string_view rest_, text_;
  std::uint64_t number_ = 0;
};

// Checks the size of a statement. If `bytes` exceeds statement_bytes_max, stops the import with an
// error and returns false.
bool check_statement_size(std::size_t bytes, std::uint64_t line, Findings& findings);

inline bool has_text(std::string_view text, std::string_view part) { return text.contains(part); }

}  // namespace transfer::devices
