// Defines the three functions that the static libraries of Debian 12 call and glibc 2.34 lacks, so
// that the binary also starts on RHEL 9 and Ubuntu 22.04. meson.build says which builds link it.
#include <dlfcn.h>
#include <link.h>
#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <span>

namespace {

constexpr std::size_t entropy_bytes_max = 256;  // getentropy() refuses more.

struct FrameLookup {
  std::uintptr_t code_address = 0;
  std::uintptr_t frame_table = 0;
};

// Returns 1, which ends the iteration, if the loaded object contains the code.
int look_in_object(dl_phdr_info* object, std::size_t, void* context) {
  auto& lookup = *static_cast<FrameLookup*>(context);
  const std::span segments(object->dlpi_phdr, object->dlpi_phnum);
  const std::uintptr_t offset = lookup.code_address - object->dlpi_addr;
  const auto has_code = [offset](const auto& segment) {
    return segment.p_type == PT_LOAD && offset >= segment.p_vaddr &&
           offset < segment.p_vaddr + segment.p_memsz;
  };
  if (std::ranges::none_of(segments, has_code)) return 0;
  for (const auto& segment : segments)
    if (segment.p_type == PT_GNU_EH_FRAME) lookup.frame_table = object->dlpi_addr + segment.p_vaddr;
  return 1;
}

}  // namespace

extern "C" {

// Expat seeds its hash tables with this.
void arc4random_buf(void* buffer, std::size_t size) noexcept {
  for (std::size_t done = 0; done < size; done += entropy_bytes_max) {
    const std::size_t part = std::min(size - done, entropy_bytes_max);
    if (getentropy(static_cast<char*>(buffer) + done, part) != 0) std::abort();
  }
}

// std::random_device can use this.
std::uint32_t arc4random() noexcept {
  std::uint32_t number = 0;
  arc4random_buf(&number, sizeof number);
  return number;
}

// libgcc calls this for each frame that an exception unwinds. On x86-64 and arm64, it reads only
// the member that is set here.
int _dl_find_object(void* address, dl_find_object* found) noexcept {
  FrameLookup lookup{.code_address = reinterpret_cast<std::uintptr_t>(address)};
  if (dl_iterate_phdr(look_in_object, &lookup) == 0) return -1;
  *found = {};
  found->dlfo_eh_frame = reinterpret_cast<void*>(lookup.frame_table);
  return 0;
}
}
