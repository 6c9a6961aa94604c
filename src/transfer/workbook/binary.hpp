// Reads parts of untrusted binary data without leaving its bounds. This code does no I/O.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>

namespace transfer::workbook {

// Returns `size` bytes from offset `at`, or fewer if the data ends earlier.
inline std::string_view slice(std::string_view bytes, std::size_t at, std::size_t size) {
  return bytes.substr(std::min(at, bytes.size()), size);
}

// Returns a little-endian integer of at most four bytes. Bytes beyond the end count as zero.
inline std::uint32_t integer_at(std::string_view bytes, std::size_t at, std::size_t size) {
  std::uint32_t number = 0;
  unsigned shift = 0;
  for (const char byte : slice(bytes, at, size)) {
    number |= std::uint32_t{static_cast<unsigned char>(byte)} << shift;
    shift += 8;
  }
  return number;
}

}  // namespace transfer::workbook
