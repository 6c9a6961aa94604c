// Checks whether a container's network namespace still exists. Runtimes mount each namespace on a
// file, usually in /run/netns. A missing file proves that the namespace is gone only if this
// process sees the same directory as the runtime. It may not, for example in a container that does
// not mount /run/netns.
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

  // If the namespace file `netns` exists, records that this process shares the file's directory
  // with the runtime. `netns` is the path from a cache entry.
  void learn_from(const std::string& netns);
  // Returns whether the namespace at the path `netns` still exists. The result is `gone` only if
  // the file is missing and its directory is known to be shared with the host.
  Liveness liveness_of(const std::string& netns) const;

 private:
  // Directories that this process shares with the host, as paths without symbolic links.
  std::set<std::filesystem::path> host_directories_;
};

}  // namespace cni
