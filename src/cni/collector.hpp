// The work of `ipam cni gc`. It compares the node's allocations with the caches of its container
// runtimes. It renews the addresses in use, reclaims those that ipam has lost, and releases the
// rest. The caches are read one entry at a time, because they can have very many stale entries.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cni/runtime_cache.hpp"

namespace cni {

// Stale entries that cannot be recognized as such must not fill the memory or the log.
inline constexpr std::size_t doubtful_entries_max = 100;

struct CollectOptions {
  std::vector<std::string> caches;
  bool caches_may_be_missing = false;
  json::object replaced_fields;      // They replace the fields of every `ipam` section.
  std::optional<std::string> token;  // It replaces the token files.
  std::string message;               // The history records it with each write.
  std::int64_t min_age_ms = 0;
  bool is_only_for_files = false;  // Networks and nodes that only the caches name are skipped.
  bool is_dry_run = false;
  bool is_forced = false;
};

struct CollectReport {
  json::array rows;  // Each has the fields network, action, ip, hostname and owner.
  std::vector<std::string> warnings;
  std::vector<Error> errors;
};

// `in_files` are the sections of the configuration files. It fails without having changed anything
// if a cache cannot be listed. All other failures are in the report.
Result<CollectReport> collect(const std::vector<PluginSection>& in_files,
                              const CollectOptions& options);

}  // namespace cni
