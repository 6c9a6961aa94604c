// Is a file a whole backup? Read and checked as `audit/verify` checks state.db, and loaded.
// This file also has the changes that a restore or a recovery makes to a closed state.db.
#pragma once

#include <expected>
#include <filesystem>
#include <string>
#include <vector>

#include "ipam/gap.hpp"
#include "ipam/model/history.hpp"
#include "sqlite/file_system.hpp"
#include "state/database/loaded.hpp"
#include "state/tables/migrations.hpp"

namespace state {

struct CheckedBackup {
  Loaded loaded;
  ipam::Verification verification;  // intact
  std::uint64_t bytes = 0;
};

// Takes the memory of a node that runs on it, and the time of its start and twice that of reading
// the file, which is left as it is. The error is a text for the user.
std::expected<CheckedBackup, std::string> check_backup(sqlite::FileSystem& files,
                                                       const std::filesystem::path& file,
                                                       Migrations migrations = known_migrations());

// Loads a backup in which its server has just verified so many `rows`. The verification is not
// repeated if the file has the server's CRC32C.
std::expected<CheckedBackup, std::string> check_download(sqlite::FileSystem& files,
                                                         const std::filesystem::path& file,
                                                         std::uint32_t checksum,
                                                         std::uint64_t rows);

struct BackupCluster {
  std::string identity;       // It is the same for all backups of a cluster, also after a restore.
  base::Bytes configuration;  // See Position.
};
// The result is empty if the file has no data or cannot be read. Only a few pages are read.
BackupCluster cluster_of_backup(sqlite::FileSystem& files, const std::filesystem::path& file);

// Turns a private copy of a node's state.db, with its write-ahead log if there is one, into a file
// that check_backup() accepts. A backup is left unchanged.
std::expected<void, std::string> fold_write_ahead_log(sqlite::FileSystem& files,
                                                      const std::filesystem::path& file);

// Rewrites a private copy without its unused space, which can hold deleted values. The rewritten
// file is created beside it, with the suffix below, and has no trailer.
// REQUIRES: check_backup() has accepted the file, and it is not open.
std::expected<void, std::string> vacuum_copy(sqlite::FileSystem& files,
                                             const std::filesystem::path& file);
inline constexpr const char* vacuum_suffix = "-vacuum";

// The protections against lost writes (ipam/gap.hpp). A value of 0 turns one off.
struct GapOptions {
  std::uint64_t size = 0;
  std::uint32_t grace_seconds = 0;
  ipam::TimeMs wall_now = 0;  // the time of the restore or recovery
  std::vector<ipam::Token> revoked = {};  // the sessions and personal tokens to revoke

  bool is_off() const { return size == 0 && grace_seconds == 0 && revoked.empty(); }
};

struct WrittenGap {
  ipam::Counters counters;
  ipam::Revision revision;  // the last one that the file has now
  ipam::GracePeriod grace = {};
  std::uint64_t extended_leases = 0;
  std::uint64_t extended_quarantines = 0;
};

// This many leases or quarantines share one revision, which limits the memory that they need.
inline constexpr std::size_t grace_batch_rows = 10'000;

// Writes the gap and the grace period after `last.index` in one durable transaction, and leaves no
// write-ahead log. The new position gets the term and the members of `last`.
// REQUIRES: the file is not open, and its state is as of `last.index`.
std::expected<WrittenGap, std::string> write_gap(sqlite::FileSystem& files,
                                                 const std::filesystem::path& file, Position last,
                                                 const GapOptions& options, std::string_view cause,
                                                 Migrations migrations = known_migrations());

}  // namespace state
