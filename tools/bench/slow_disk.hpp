// Makes the disks of ipam nodes as slow as a cloud volume for a part of a benchmark. The model is
// in slow_disk_library.cpp, which is built as slow_disk.so beside the benchmark tool.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "bench/processes.hpp"

namespace bench {

// The speed in MB/s, and a file that makes the disk slow while it exists.
inline constexpr const char* disk_speed_variable = "BENCH_DISK_MB_S";
inline constexpr const char* disk_switch_variable = "BENCH_DISK_SWITCH";

// The disks have their real speed until set_slow() is called.
class SlowDisk {
 public:
  SlowDisk(const std::string& parent, std::uint64_t megabytes_per_second);

  // Returns the words to put before a command so that its process gets such a disk.
  std::vector<std::string> launcher() const;
  // Throws unless the process has loaded the library. The loader would only print a warning.
  void require_in(const Process& process) const;
  void set_slow(bool is_slow);

 private:
  const Folder folder_;
  const std::string switch_file_;
  const std::string library_;
  const std::uint64_t megabytes_per_second_;
};

}  // namespace bench
