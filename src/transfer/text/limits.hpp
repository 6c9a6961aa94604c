// Limits on an imported file. Each one bounds the memory that a reader uses.
#pragma once

#include <cstddef>

namespace transfer {

inline constexpr std::size_t record_bytes_max = 64 * 1024;    // a line, a table row, a JSON row
inline constexpr std::size_t columns_max = 256;               // of a table
inline constexpr std::size_t document_bytes_max = 256 << 20;  // a document that is read whole
// A JSON value takes at least 24 bytes of memory, but only two bytes of the file.
inline constexpr std::size_t document_values_max = 16'000'000;

}  // namespace transfer
