// Parses CNI configuration files and the cache files in which container runtimes record their
// attachments. The caller supplies the contents of the files. This code does no I/O.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cni/config.hpp"

namespace cni {

// One file in a runtime's cache. libcni names the file NETWORK-CONTAINER-IFNAME. Each of the three
// parts can contain hyphens.
struct CacheEntry {
  std::string file_name;
  json::value content;  // Null if the file is being written or is damaged.
};

struct CachedAttachment {
  std::string network;
  Attachment attachment;
  std::string netns;      // The path of the network namespace, or empty if the entry has none.
  std::string arguments;  // The value of CNI_ARGS in the ADD call.
  std::vector<ipam::Address> addresses;
};
// Returns the attachment that the entry describes, or nullopt if its content does not identify one.
std::optional<CachedAttachment> attachment_of(const CacheEntry& entry);
// Returns every owner string that an unreadable cache entry could belong to. There can be several,
// because the hyphens in the file name can be split in more than one way.
std::vector<std::string> possible_owners(const Config& config, const std::string& file_name);

struct PluginSection {
  std::string network;
  json::value section;

  friend bool operator==(const PluginSection&, const PluginSection&) = default;
};
// Returns the `ipam` sections of type ipam-cni in a network configuration or a configuration list.
std::vector<PluginSection> sections_of(const json::value& configuration);
// Returns the `ipam` sections of the configuration with which the attachment was added.
std::vector<PluginSection> sections_of(const CacheEntry& entry);

}  // namespace cni
