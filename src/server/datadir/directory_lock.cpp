#include "server/datadir/directory_lock.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <unistd.h>

#include <boost/json.hpp>
#include <cerrno>
#include <cstring>
#include <tuple>
#include <thread>

#include "base/file.hpp"
#include "server/config/new_file.hpp"

namespace server {
namespace {

constexpr const char* lock_name = "lock";
constexpr const char* server_name = "server.json";
constexpr std::size_t server_file_bytes_max = 65'536;
constexpr std::chrono::milliseconds lock_poll_interval{20};

}  // namespace

std::expected<std::unique_ptr<DirectoryLock>, std::string> DirectoryLock::try_acquire(
    const std::filesystem::path& directory) {
  std::error_code ec = make_data_directory(directory);
  if (ec)
    return std::unexpected(
        fmt::format("cannot create the data directory {}: {}", directory.string(), ec.message()));
  const std::string path = directory / lock_name;
  const int descriptor = ::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
  if (descriptor < 0)
    return std::unexpected(fmt::format("cannot open {}: {}; check who owns the data directory",
                                       path, std::strerror(errno)));
  if (::flock(descriptor, LOCK_EX | LOCK_NB) != 0) {
    ::close(descriptor);
    return std::unique_ptr<DirectoryLock>();
  }
  // A server that crashed has left its address behind.
  std::filesystem::remove(directory / server_name, ec);
  return std::unique_ptr<DirectoryLock>(new DirectoryLock(directory, descriptor));
}

std::expected<std::unique_ptr<DirectoryLock>, std::string> DirectoryLock::acquire(
    const std::filesystem::path& directory, const std::function<bool()>& waits) {
  const auto deadline = std::chrono::steady_clock::now() + lock_timeout;
  while (true) {
    auto lock = try_acquire(directory);
    if (!lock || *lock) return lock;
    if (!waits() || std::chrono::steady_clock::now() > deadline) return lock;
    std::this_thread::sleep_for(lock_poll_interval);
  }
}

void DirectoryLock::withdraw() {
  std::error_code ec;
  std::filesystem::remove(directory_ / server_name, ec);
}

DirectoryLock::~DirectoryLock() {
  withdraw();
  ::close(descriptor_);
}

void DirectoryLock::publish(const cli::RunningServer& server) {
  boost::json::object about{{"url", server.url}, {"pid", ::getpid()}};
  if (!server.fingerprint.empty()) about["certificate_sha256"] = server.fingerprint;
  if (!server.data_dir.empty()) about["data_dir"] = server.data_dir;
  if (server.cluster_id != 0) about["cluster_id"] = server.cluster_id;
  // Everybody who may test the lock may read the file. Without the file, clients need --server.
  std::error_code ec;
  const auto permissions = std::filesystem::status(directory_ / lock_name, ec).permissions();
  std::ignore = base::replace_file(directory_ / server_name, boost::json::serialize(about) + '\n',
                                   base::Durability::unsynced, ec ? base::owner_only : permissions);
}

void DirectoryLock::let_all_read() {
  std::error_code ec;
  using std::filesystem::perms;
  std::filesystem::permissions(directory_ / lock_name,
                               perms::owner_read | perms::owner_write | perms::group_read |
                                   perms::others_read,
                               ec);
}

std::optional<cli::RunningServer> server_of(const std::filesystem::path& directory) {
  const std::string path = directory / lock_name;
  const int descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) return std::nullopt;
  const bool held = ::flock(descriptor, LOCK_SH | LOCK_NB) != 0;
  ::close(descriptor);
  if (!held) return std::nullopt;
  const auto text = base::read_file(directory / server_name, server_file_bytes_max);
  if (!text) return std::nullopt;
  std::error_code ec;
  const auto value = boost::json::parse(*text, ec);
  if (ec || !value.is_object()) return std::nullopt;
  const auto text_of = [&value](const char* key) {
    const auto* found = value.as_object().if_contains(key);
    return found != nullptr && found->is_string() ? std::string(found->as_string()) : "";
  };
  cli::RunningServer server{text_of("url"), text_of("certificate_sha256"), text_of("data_dir")};
  if (server.url.empty()) return std::nullopt;
  if (server.data_dir.empty()) server.data_dir = directory;
  if (const auto* id = value.as_object().if_contains("cluster_id"))
    server.cluster_id = id->to_number<std::uint64_t>(ec);
  return server;
}

}  // namespace server
