// Implements `ipam cni gc`, which compares the node's allocations with the caches of the node's
// container runtimes. It renews the addresses in use, allocates again the addresses that ipam has
// lost, and releases the unused addresses. The caches are read one entry at a time, because they
// can have very many stale entries.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cni/runtime_cache.hpp"

namespace cni {

// The maximum number of doubtful cache entries that are checked. An entry is doubtful if it has no
// allocation in ipam and its container may be gone. The limit keeps stale entries from filling the
// memory or the log.
inline constexpr std::size_t doubtful_entries_max = 100;

struct CollectOptions {
  std::vector<std::string> caches;
  bool caches_may_be_missing = false;
  json::object replaced_fields;  // Values that override the same fields in every `ipam` section.
  std::optional<std::string> token;  // If set, this token is used instead of the token files.
  std::string message;               // The message that the history records for each write.
  std::int64_t min_age_ms = 0;
  // If true, only the networks and node names in configuration files are collected. Those that
  // appear only in the caches are skipped.
  bool is_only_for_files = false;
  bool is_dry_run = false;
  bool is_forced = false;
};

struct CollectReport {
  json::array rows;  // Each row has the fields network, action, ip, hostname and owner.
  std::vector<std::string> warnings;
  std::vector<Error> errors;
};

// Runs the garbage collection. `in_files` are the `ipam` sections of the configuration files. If a
// cache cannot be listed, this returns an error and changes nothing. All other failures are in the
// report.
Result<CollectReport> collect(const std::vector<PluginSection>& in_files,
                              const CollectOptions& options);

}  // namespace cni
