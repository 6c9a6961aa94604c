// The library that SlowDisk preloads into a node. It gives the process a disk of its own, which
// serves syncs in their order of arrival at a fixed number of bytes per second. A sync has to write
// every page that pwrite() has touched through the same descriptor since the previous sync.
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <mutex>
#include <thread>
#include <unordered_map>
#include <unordered_set>

#include "bench/slow_disk.hpp"

namespace {

class ModeledDisk {
 public:
  void note_write(int descriptor, off64_t offset, ssize_t size) {
    const std::lock_guard lock(mutex_);
    std::unordered_set<off64_t>& pages = unsynced_pages_[descriptor];
    for (off64_t page = offset / page_bytes; page * page_bytes < offset + size; ++page)
      pages.insert(page);
  }

  void wait_for_sync(int descriptor) {
    const bool is_slow = switch_file_ != nullptr && ::access(switch_file_, F_OK) == 0;
    std::unique_lock lock(mutex_);
    const auto file = unsynced_pages_.extract(descriptor);
    if (!is_slow || file.empty()) return;
    const auto bytes = static_cast<off64_t>(file.mapped().size()) * page_bytes;
    const Clock::time_point now = Clock::now();
    free_at_ = std::max(free_at_, now) + std::chrono::nanoseconds(1000 * bytes / megabytes_);
    const Clock::time_point done = free_at_;
    lock.unlock();
    if (done - now >= sleep_min) std::this_thread::sleep_until(done);
  }

 private:
  using Clock = std::chrono::steady_clock;
  static constexpr off64_t page_bytes = 4096;
  // A shorter sleep would take far longer than requested. The next sync still queues behind it.
  static constexpr std::chrono::microseconds sleep_min{200};

  static long read_speed() {
    const char* const text = std::getenv(bench::disk_speed_variable);
    return std::max(1L, text != nullptr ? std::strtol(text, nullptr, 10) : 0);
  }

  const char* const switch_file_ = std::getenv(bench::disk_switch_variable);
  const long megabytes_ = read_speed();  // The disk writes this many in a second.
  std::mutex mutex_;
  std::unordered_map<int, std::unordered_set<off64_t>> unsynced_pages_;
  Clock::time_point free_at_;
};

// The disk is never destroyed, because other threads may still write while the process exits.
ModeledDisk& disk() {
  static ModeledDisk* const one = new ModeledDisk;
  return *one;
}

}  // namespace

// The labels name the symbols, because <unistd.h> may declare pwrite() as an alias of pwrite64().
ssize_t write_at(int descriptor, const void* data, size_t size, off64_t offset) asm("pwrite64");
ssize_t write_at_alias(int descriptor, const void* data, size_t size, off64_t offset) asm("pwrite");

ssize_t write_at(int descriptor, const void* data, size_t size, off64_t offset) {
  const ssize_t written = ::syscall(SYS_pwrite64, descriptor, data, size, offset);
  if (written > 0) disk().note_write(descriptor, offset, written);
  return written;
}

ssize_t write_at_alias(int descriptor, const void* data, size_t size, off64_t offset) {
  return write_at(descriptor, data, size, offset);
}

extern "C" int fsync(int descriptor) {
  disk().wait_for_sync(descriptor);
  return static_cast<int>(::syscall(SYS_fsync, descriptor));
}

extern "C" int fdatasync(int descriptor) {
  disk().wait_for_sync(descriptor);
  return static_cast<int>(::syscall(SYS_fdatasync, descriptor));
}
