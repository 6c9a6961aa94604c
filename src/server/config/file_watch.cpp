#include "server/config/file_watch.hpp"

#include <sys/stat.h>

#include <condition_variable>
#include <mutex>
#include <tuple>
#include <utility>

namespace server {
namespace {

using FileVersion = std::tuple<dev_t, ino_t, off_t, time_t, long>;

// Unlike the time of modification, the time of the status change is not preserved by a copy.
std::vector<FileVersion> versions_of_files(const std::vector<std::string>& paths) {
  std::vector<FileVersion> versions;
  for (const std::string& path : paths) {
    struct stat file = {};
    if (::stat(path.c_str(), &file) != 0) continue;
    versions.emplace_back(file.st_dev, file.st_ino, file.st_size, file.st_ctim.tv_sec,
                          file.st_ctim.tv_nsec);
  }
  return versions;
}

}  // namespace

std::jthread watch_files(std::vector<std::string> paths, std::function<void(bool)> on_settled) {
  auto reported = versions_of_files(paths);
  return std::jthread([reported, paths = std::move(paths),
                       on_settled = std::move(on_settled)](const std::stop_token& stop) mutable {
    std::mutex mutex;
    std::unique_lock lock(mutex);
    std::condition_variable_any pause;
    auto previous = reported;
    const auto is_stopped = [&stop] { return stop.stop_requested(); };
    while (!pause.wait_for(lock, stop, file_watch_interval, is_stopped)) {
      const auto current = versions_of_files(paths);
      if (std::exchange(previous, current) == current)
        on_settled(std::exchange(reported, current) != current);
    }
  });
}

}  // namespace server
