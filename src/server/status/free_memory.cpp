#include "server/status/free_memory.hpp"

#include <sys/prctl.h>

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

// The kernel fills the holes of a heap again to make huge pages, even in an idle process. It
// therefore gets to make none until the heap has reused most of what it returned.
void keep_returned_pages_unmapped() {
  static const bool may_use_huge_pages = ::prctl(PR_GET_THP_DISABLE, 0UL, 0UL, 0UL, 0UL) == 0;
  if (!may_use_huge_pages) return;  // Whoever started the server has turned them off.
  const bool has_holes = allocator_figure("tcmalloc.pageheap_unmapped_bytes") > kept_bytes;
  ::prctl(PR_SET_THP_DISABLE, has_holes ? 1UL : 0UL, 0UL, 0UL, 0UL);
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
  keep_returned_pages_unmapped();
}

}  // namespace server
