// Asks the kernel for transparent huge pages in two cases. This file is compiled only if the binary
// is linked with tcmalloc.
//
// The first case is startup. Before main(), tcmalloc clears a page map of 2 MiB in its first block
// of memory. With ordinary pages, the resulting page faults take a third of the startup time.
// Startup time matters because a container runtime starts this binary for every CNI call.
//
// The second case is a large heap, which has fewer TLB misses and page faults with huge pages. A
// small heap keeps ordinary pages, so that clients and small servers do not use more memory.
#include <gperftools/malloc_extension.h>
#include <sys/mman.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <new>

namespace {

constexpr std::size_t huge_page_bytes = 2 << 20;
constexpr std::size_t small_heap_bytes_max = 24 << 20;

class HugePageAllocator : public SysAllocator {
 public:
  explicit HugePageAllocator(SysAllocator* system) : system_(system) {}

  // tcmalloc holds a lock during this call.
  void* Alloc(std::size_t size, std::size_t* actual_size, std::size_t alignment) override {
    const bool is_first = heap_bytes_ == 0;
    const bool is_huge = is_first || heap_bytes_ > small_heap_bytes_max;
    void* const memory = system_->Alloc(
        size, actual_size, is_huge ? std::max(alignment, huge_page_bytes) : alignment);
    if (memory == nullptr) return nullptr;
    const std::size_t bytes = actual_size != nullptr ? *actual_size : size;
    heap_bytes_ += bytes;
    // If the kernel declines, the memory has ordinary pages.
    if (is_huge)
      ::madvise(memory, is_first ? std::min(bytes, huge_page_bytes) : bytes, MADV_HUGEPAGE);
    return memory;
  }

 private:
  SysAllocator* const system_;
  std::size_t heap_bytes_ = 0;
};

}  // namespace

// Overrides a weak symbol of tcmalloc to install the allocator above. This runs before malloc
// works, so it must not use the heap.
SysAllocator* tc_get_sysalloc_override(SysAllocator* system) {
  alignas(HugePageAllocator) static std::array<std::byte, sizeof(HugePageAllocator)> storage;
  return new (storage.data()) HugePageAllocator(system);
}
