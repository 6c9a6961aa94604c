// The allocator's memory: how much is in use, and the return to the machine of what something large
// took, a look back in time or a big answer.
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
