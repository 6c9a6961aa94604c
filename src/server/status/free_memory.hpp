// Reports how much memory is in use, and returns free memory to the operating system after large
// operations such as a point-in-time read or a large response.
#pragma once

#include <cstddef>
#include <optional>

namespace server {

// What is allocated and not freed. Known with tcmalloc only.
std::optional<std::size_t> memory_in_use();

// A part of what is free, a few milliseconds' worth: to be called once a second. With an allocator
// other than tcmalloc it does nothing.
void give_back_free_memory();

}  // namespace server
