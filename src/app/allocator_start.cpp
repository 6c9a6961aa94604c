// Shortens the start of the process, which a container runtime waits for in every CNI call.
//
// Before main(), tcmalloc clears a page map of 2 MiB in the first memory that it requests. The page
// faults for that take a third of the start, and a huge page replaces 512 of them with one. This
// file is compiled only if the binary is linked with tcmalloc.
#include <gperftools/malloc_extension.h>
#include <sys/mman.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <new>
#include <utility>

namespace {

class HugeFirstRequest : public SysAllocator {
 public:
  explicit HugeFirstRequest(SysAllocator* system) : system_(system) {}

  // tcmalloc holds a lock during this call.
  void* Alloc(std::size_t size, std::size_t* actual_size, std::size_t alignment) override {
    constexpr std::size_t huge_page_bytes = 2 << 20;
    if (!std::exchange(is_first_, false)) return system_->Alloc(size, actual_size, alignment);
    void* const memory = system_->Alloc(size, actual_size, std::max(alignment, huge_page_bytes));
    // If the kernel declines, the memory has ordinary pages.
    if (memory != nullptr) ::madvise(memory, std::min(size, huge_page_bytes), MADV_HUGEPAGE);
    return memory;
  }

 private:
  SysAllocator* const system_;
  bool is_first_ = true;
};

}  // namespace

// This replaces a weak function of tcmalloc. It runs before malloc works.
SysAllocator* tc_get_sysalloc_override(SysAllocator* system) {
  alignas(HugeFirstRequest) static std::array<std::byte, sizeof(HugeFirstRequest)> storage;
  return new (storage.data()) HugeFirstRequest(system);
}
