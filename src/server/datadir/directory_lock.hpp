// Who holds a data directory: an exclusive flock on its file `lock`, kept for as long as the object
// lives (the system drops it when the process dies), and beside it `server.json`, in which a server
// says where it can be reached.
#pragma once

#include <chrono>
#include <expected>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "cli/common/running_server.hpp"

namespace server {

inline constexpr std::chrono::seconds lock_timeout{15};

class DirectoryLock {
 public:
  // Makes the directory where there is none. nullptr in the result: somebody else holds it. The
  // error is a text for the user.
  static std::expected<std::unique_ptr<DirectoryLock>, std::string> try_acquire(
      const std::filesystem::path& directory);
  // The same, but waits for who holds it to let go, as long as `waits()` says so and for
  // lock_timeout at most, which is more than a server that stops needs for its last answers.
  static std::expected<std::unique_ptr<DirectoryLock>, std::string> acquire(
      const std::filesystem::path& directory, const std::function<bool()>& waits);
  ~DirectoryLock();
  DirectoryLock(const DirectoryLock&) = delete;
  DirectoryLock& operator=(const DirectoryLock&) = delete;

  // Lets others find the server that holds the lock.
  void publish(const cli::RunningServer& server);
  // There is none any more: the server is stopping.
  void withdraw();
  // From here on everybody may find the server, whatever the umask says.
  void let_all_read();

 private:
  DirectoryLock(std::filesystem::path directory, int descriptor)
      : directory_(std::move(directory)), descriptor_(descriptor) {}
  const std::filesystem::path directory_;
  const int descriptor_;
};

// The server that holds the directory; nullopt where none does, or it does not serve yet.
std::optional<cli::RunningServer> server_of(const std::filesystem::path& directory);

}  // namespace server
