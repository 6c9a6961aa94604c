// Reads configuration files and the caches in which container runtimes record their attachments.
// The caller supplies the contents of the files. Pure.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "cni/config.hpp"

namespace cni {

// libcni names the file NETWORK-CONTAINER-IFNAME. Each of the three parts can contain hyphens.
struct CacheEntry {
  std::string file_name;
  json::value content;  // It is null if the file is being written or is damaged.
};

struct InUse {
  std::set<std::string> owners;
  bool has_entry = false;  // An entry is certainly of this network.
};
// If an entry does not say what it belongs to, every reading of its file name counts as in use.
InUse attachments_in_use(const Config& config, const std::vector<CacheEntry>& entries);

struct PluginSection {
  std::string network;
  json::value section;

  friend bool operator==(const PluginSection&, const PluginSection&) = default;
};
// Returns the `ipam` sections of type ipam-cni in a network configuration or a configuration list.
std::vector<PluginSection> sections_of(const json::value& configuration);
// Returns those of the configuration with which the attachment was added.
std::vector<PluginSection> sections_of(const CacheEntry& entry);

}  // namespace cni
