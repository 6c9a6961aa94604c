// Tells whether a container's network namespace still exists. Runtimes mount each namespace on a
// file, usually in /run/netns. A missing file proves nothing if this process sees another directory
// than the runtime does, as it does in a container that lacks the mount.
#pragma once

#include <cstdint>
#include <filesystem>
#include <set>
#include <string>

namespace cni {

enum class Liveness : std::uint8_t { gone, unknown, running };

class Namespaces {
 public:
  // Reads the mount table to find namespace directories that this process shares with the host.
  // This works even for an empty directory.
  Namespaces();

  // Takes the namespace path of a cache entry. If that file exists, its directory is recorded as a
  // directory that this process shares with the runtime.
  void learn_from(const std::string& netns);
  // Returns `gone` only if the file is missing from a directory that is known to be the host's.
  Liveness liveness_of(const std::string& netns) const;

 private:
  // Directories that this process shares with the host, as paths without symbolic links.
  std::set<std::filesystem::path> host_directories_;
};

}  // namespace cni
