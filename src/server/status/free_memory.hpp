// Reports how much memory is in use, and returns free memory to the operating system after large
// operations such as a point-in-time read or a large response.
#pragma once

#include <cstddef>
#include <optional>

namespace server {

// Returns the number of heap bytes in use, or nullopt if the binary is not linked with tcmalloc.
std::optional<std::size_t> memory_in_use();

// Returns free memory to the operating system, but only as much as can be released in a few
// milliseconds. Call this once a second. It does nothing with an allocator other than tcmalloc.
void give_back_free_memory();

}  // namespace server
