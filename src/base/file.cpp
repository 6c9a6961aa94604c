#include "base/file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdio>

#include "base/assert.hpp"
#include "base/file_descriptor.hpp"

namespace base {
namespace {

namespace fs = std::filesystem;

std::error_code last_error() { return {errno, std::generic_category()}; }

FileDescriptor open_file(const fs::path& path, int flags, mode_t mode = 0) {
  return FileDescriptor(::open(path.c_str(), flags | O_CLOEXEC, mode));
}

std::error_code write_draft(const fs::path& draft, std::string_view text, Durability durability,
                            Permissions permissions) {
  // A crashed process with the same ID may have left a temporary file with this name. Delete that
  // file instead of reusing it, because it could have wider permissions or be a symbolic link.
  ::unlink(draft.c_str());
  const mode_t mode = permissions ? static_cast<mode_t>(*permissions) : 0644;
  const FileDescriptor file = open_file(draft, O_WRONLY | O_CREAT | O_EXCL, mode);
  if (!file.is_open()) return last_error();
  // Some file systems have no permissions and refuse this call. The mode that open() has set is
  // never wider than the requested one, so such a failure is harmless.
  if (permissions) ::fchmod(file.get(), mode);
  if (const std::error_code error = write_all(file.get(), text)) return error;
  if (durability == Durability::synced && ::fsync(file.get()) != 0) return last_error();
  return {};
}

std::error_code rename_over(const fs::path& from, const fs::path& to) {
  return std::rename(from.c_str(), to.c_str()) == 0 ? std::error_code() : last_error();
}

std::error_code write_and_rename(const fs::path& path, std::string_view text, Durability durability,
                                 Permissions permissions, decltype(rename_over)& rename) {
  // The name includes the process ID, so that two processes never write to the same temporary file.
  const fs::path draft = path.string() + "." + std::to_string(::getpid()) + ".tmp";
  std::error_code error = write_draft(draft, text, durability, permissions);
  if (!error) error = rename(draft, path);
  if (error) {
    ::unlink(draft.c_str());
    return error;
  }
  return durability == Durability::synced ? sync_parent_directory(path) : std::error_code();
}

}  // namespace

std::expected<std::string, std::error_code> read_file(const fs::path& path, std::size_t bytes_max) {
  const FileDescriptor file = open_file(path, O_RDONLY | O_NOCTTY);
  if (!file.is_open()) return std::unexpected(last_error());
  // The size that stat() reports is not used, because it is 0 for pipes and for files in /proc.
  std::string text;
  std::array<char, 16384> buffer{};
  while (true) {
    const ssize_t count = ::read(file.get(), buffer.data(), buffer.size());
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) return std::unexpected(last_error());
    if (count == 0) return text;
    ASSERT(text.size() <= bytes_max);
    if (static_cast<std::size_t>(count) > bytes_max - text.size())
      return std::unexpected(std::make_error_code(std::errc::file_too_large));
    text.append(buffer.data(), static_cast<std::size_t>(count));
  }
}

std::error_code replace_file(const fs::path& path, std::string_view text, Durability durability,
                             Permissions permissions) {
  return write_and_rename(path, text, durability, permissions, rename_over);
}

std::error_code create_file(const fs::path& path, std::string_view text, Permissions permissions) {
  return write_and_rename(path, text, Durability::synced, permissions, rename_new);
}

std::error_code write_all(int descriptor, std::string_view bytes) {
  ASSERT(descriptor >= 0);
  while (!bytes.empty()) {
    const ssize_t written = ::write(descriptor, bytes.data(), bytes.size());
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) return last_error();
    bytes.remove_prefix(static_cast<std::size_t>(written));
  }
  return {};
}

std::error_code rename_new(const fs::path& from, const fs::path& to) {
  // Unlike rename(), link() refuses to replace a file.
  if (::link(from.c_str(), to.c_str()) == 0) {
    ::unlink(from.c_str());
    return {};
  }
  if (errno == EEXIST) return last_error();
  // The file system has no hard links. Check for an existing file and then rename, which is not
  // atomic.
  struct stat existing {};
  if (::lstat(to.c_str(), &existing) == 0) return std::make_error_code(std::errc::file_exists);
  return errno == ENOENT ? rename_over(from, to) : last_error();
}

std::error_code sync_parent_directory(const fs::path& path) {
  const fs::path parent = path.has_parent_path() ? path.parent_path() : ".";
  const FileDescriptor directory = open_file(parent, O_RDONLY | O_DIRECTORY);
  if (!directory.is_open() || ::fsync(directory.get()) != 0) return last_error();
  return {};
}

}  // namespace base
