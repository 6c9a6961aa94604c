// Reads configuration files and the caches in which container runtimes record their attachments.
// The caller supplies the contents of the files. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cni/config.hpp"

namespace cni {

// libcni names the file NETWORK-CONTAINER-IFNAME. Each of the three parts can contain hyphens.
struct CacheEntry {
  std::string file_name;
  json::value content;  // It is null if the file is being written or is damaged.
};

struct CachedAttachment {
  std::string network;
  Attachment attachment;
  std::string netns;      // It is empty if the entry does not name the network namespace.
  std::string arguments;  // This is CNI_ARGS of the ADD.
  std::vector<ipam::Address> addresses;
};
// Returns nothing if the entry does not say what it belongs to.
std::optional<CachedAttachment> attachment_of(const CacheEntry& entry);
// Returns the owner for every reading of the file name of such an entry.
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
