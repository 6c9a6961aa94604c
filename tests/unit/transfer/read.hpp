// Reads a whole text by a reader. For tests.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "transfer/reader.hpp"

struct Read {
  std::vector<transfer::Row> rows;
  std::vector<transfer::ReadError> errors;
  std::vector<transfer::Ignored> ignored;

  friend bool operator==(const Read&, const Read&) = default;

  // The only row as what it is.
  template <class Kind>
  const Kind& only() const {
    if (!errors.empty()) throw std::runtime_error(errors.front().text);
    if (rows.size() != 1) throw std::runtime_error("not one row");
    return std::get<Kind>(rows.front().object);
  }
};

// In pieces of so many bytes.
inline Read read(transfer::Format format, std::string_view text, std::size_t piece = 1u << 20) {
  transfer::Reader reader(format);
  while (!text.empty()) {
    reader.feed(text.substr(0, piece));
    text.remove_prefix(std::min(piece, text.size()));
  }
  reader.finish();
  return {reader.findings().rows(), reader.findings().errors(), reader.findings().ignored()};
}

// The errors of a text, each as "position: text" and a line end.
inline std::string errors_of(transfer::Format format, std::string_view text) {
  std::string all;
  for (const transfer::ReadError& error : read(format, text).errors)
    all += std::to_string(error.position) + ": " + error.text + "\n";
  return all;
}
