#include "cni/namespaces.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <fstream>
#include <sstream>

namespace cni {
namespace {

// Returns the canonical path of the file's directory, or an empty path if it does not exist.
std::filesystem::path directory_of(const std::filesystem::path& file) {
  std::error_code ignored;
  return std::filesystem::canonical(file.parent_path(), ignored);
}

// Returns whether the mount with this ID is the visible mount at `mount_point`. Returns false if a
// later mount hides it, or if the kernel is too old to report mount IDs.
bool is_on_top(const std::string& mount_point, std::uint64_t mount_id) {
  struct statx status {};
  return ::statx(AT_FDCWD, mount_point.c_str(), AT_NO_AUTOMOUNT, STATX_MNT_ID, &status) == 0 &&
         (status.stx_mask & STATX_MNT_ID) != 0 && status.stx_mnt_id == mount_id;
}

}  // namespace

// Finds empty namespace directories that this process shares with the host. An empty directory has
// no namespace file to prove that it is shared, so the mount table is checked. Podman and `ip
// netns` bind-mount the directory onto itself, and mounting it into a container as a volume gives a
// similar entry. In both cases the mount point ends with the mount's source path. That is not true
// of a container's private directory.
Namespaces::Namespaces() {
  std::ifstream mounts("/proc/self/mountinfo");
  for (std::string line; std::getline(mounts, line);) {
    std::uint64_t id = 0;
    std::string parent, device, source, mount_point;
    std::istringstream(line) >> id >> parent >> device >> source >> mount_point;
    std::error_code error;
    if (source.ends_with("/netns") && mount_point.ends_with(source) && is_on_top(mount_point, id) &&
        std::filesystem::is_empty(mount_point, error))
      host_directories_.emplace(mount_point);
  }
}

void Namespaces::learn_from(const std::string& netns) {
  if (liveness_of(netns) != Liveness::running) return;
  if (auto directory = directory_of(netns); !directory.empty())
    host_directories_.insert(std::move(directory));
}

Liveness Namespaces::liveness_of(const std::string& netns) const {
  if (!netns.starts_with('/')) return Liveness::unknown;
  std::error_code error;
  const std::filesystem::file_status status = std::filesystem::symlink_status(netns, error);
  if (!error && std::filesystem::exists(status)) return Liveness::running;
  const bool is_gone = error == std::errc::no_such_file_or_directory &&
                       host_directories_.contains(directory_of(netns));
  return is_gone ? Liveness::gone : Liveness::unknown;
}

}  // namespace cni
