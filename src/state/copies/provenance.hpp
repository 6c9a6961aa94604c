// What a backup knows about the server that it came from. A server keeps this in a file of its data
// directory, and each backup of that directory ends with a copy of the file. It is one line:
//
//   ipam-provenance-1,HISTORY_DAYS,AUDIT_DAYS,CA_FINGERPRINT,CA_NOT_BEFORE,CRC32C
//
// SQLite ignores what follows the last page. A table was rejected, because older binaries would
// refuse the backups of a cluster that can still be downgraded.
#pragma once

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "sqlite/file_system.hpp"

namespace state {

inline constexpr const char* provenance_name = "provenance";

// A period of 0 keeps everything.
struct Retention {
  std::uint32_t history_days = 0;
  std::uint32_t audit_days = 0;

  friend bool operator==(const Retention&, const Retention&) = default;
};

inline Retention longer_retention(Retention one, Retention other) {
  const auto longer = [](std::uint32_t a, std::uint32_t b) {
    return a == 0 || b == 0 ? 0 : std::max(a, b);
  };
  return {longer(one.history_days, other.history_days), longer(one.audit_days, other.audit_days)};
}

struct Provenance {
  Retention retention = {};
  std::string ca_fingerprint = {};  // It is empty if the server did not have the key of a CA.
  std::int64_t ca_not_before = 0;   // This is Unix time in seconds.

  friend bool operator==(const Provenance&, const Provenance&) = default;
};

std::string encode_provenance(const Provenance& provenance);

// Returns nullopt if the directory's file is missing, unreadable or damaged.
std::optional<Provenance> provenance_of_directory(sqlite::FileSystem& files,
                                                  const std::filesystem::path& directory);

struct BackupTrailer {
  std::uint64_t offset = 0;  // The database ends here.
  std::optional<Provenance> provenance = {};
  bool is_damaged = false;
};

// Throws std::system_error. REQUIRES: `backup` is a database that SQLite does not have open.
BackupTrailer read_trailer(sqlite::FileSystem& files, const std::filesystem::path& backup);

}  // namespace state
