// Limits on an imported file. Each one bounds the memory that a reader uses.
#pragma once

#include <cstddef>

namespace transfer {

// The limit for a line, a table row or a JSON row.
inline constexpr std::size_t record_bytes_max = 64 * 1024;
inline constexpr std::size_t columns_max = 256;  // The limit for one table.
// Rows are held back up to this size while later cells may settle the order of day and month.
inline constexpr std::size_t waiting_rows_bytes_max = 16u << 20;
// The limit for a document that is parsed all at once.
inline constexpr std::size_t document_bytes_max = 256 << 20;
// The maximum number of JSON values in a document. The size limit is not enough, because a value of
// two bytes in the file takes at least 24 bytes of memory.
inline constexpr std::size_t document_values_max = 16'000'000;

}  // namespace transfer
