#include "bench/slow_disk.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <fstream>
#include <stdexcept>

namespace bench {

SlowDisk::SlowDisk(const std::string& parent, std::uint64_t megabytes_per_second)
    : folder_(parent),
      switch_file_(std::filesystem::absolute(folder_.path()) / "slow"),
      library_(std::filesystem::canonical("/proc/self/exe").replace_filename("slow_disk.so")),
      megabytes_per_second_(megabytes_per_second) {}

std::vector<std::string> SlowDisk::launcher() const {
  return {"env", "LD_PRELOAD=" + library_,
          fmt::format("{}={}", disk_speed_variable, megabytes_per_second_),
          fmt::format("{}={}", disk_switch_variable, switch_file_)};
}

void SlowDisk::require_in(const Process& process) const {
  if (!read_file(fmt::format("/proc/{}/maps", process.pid())).contains(library_))
    throw std::runtime_error(fmt::format(
        "ipam has not loaded {}, so its disk cannot be slowed down. Keep that file beside this "
        "tool, in a path without spaces or colons",
        library_));
}

void SlowDisk::set_slow(bool is_slow) {
  if (!is_slow)
    std::filesystem::remove(switch_file_);
  else if (!std::ofstream(switch_file_))
    throw std::runtime_error("cannot create " + switch_file_);
}

}  // namespace bench
