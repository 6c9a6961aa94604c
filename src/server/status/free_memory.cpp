#include "server/status/free_memory.hpp"

#include <algorithm>
#include <cstddef>

// These functions exist only if the binary is linked with tcmalloc.
extern "C" {
int MallocExtension_GetNumericProperty(const char* property, std::size_t* value)
    __attribute__((weak));
void MallocExtension_ReleaseToSystem(std::size_t bytes) __attribute__((weak));
}

namespace server {
namespace {

// This much free memory is kept, because a busy node soon reuses it.
constexpr std::size_t kept_bytes = std::size_t{32} << 20;
constexpr std::size_t given_back_at_once = std::size_t{64} << 20;

std::optional<std::size_t> allocator_figure(const char* name) {
  std::size_t value = 0;
  if (MallocExtension_GetNumericProperty == nullptr ||
      MallocExtension_GetNumericProperty(name, &value) == 0)
    return std::nullopt;
  return value;
}

}  // namespace

std::optional<std::size_t> memory_in_use() {
  return allocator_figure("generic.current_allocated_bytes");
}

void give_back_free_memory() {
  if (MallocExtension_ReleaseToSystem == nullptr) return;
  const std::size_t free = allocator_figure("tcmalloc.pageheap_free_bytes").value_or(0);
  if (free > kept_bytes)
    MallocExtension_ReleaseToSystem(std::min(free - kept_bytes, given_back_at_once));
}

}  // namespace server
