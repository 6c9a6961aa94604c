// Notices that files were rewritten or replaced, also through a symbolic link, which is how
// Kubernetes renews a secret. It polls on a thread of its own, because inotify misses both a link
// further up the path and a network file system.
#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <thread>
#include <vector>

namespace server {

inline constexpr std::chrono::seconds file_watch_interval{2};

// Calls `on_settled` on the returned thread after each interval in which no file has changed, so a
// writer has time to finish a certificate and its key. The argument says whether the files have
// changed since the previous call, or since the watch began. Destroying the thread ends the watch.
std::jthread watch_files(std::vector<std::string> paths, std::function<void(bool)> on_settled);

}  // namespace server
