// Is a file a whole backup? Read and checked as `audit/verify` checks state.db, and loaded.
// This file also has the changes that a restore or a recovery makes to a closed state.db.
#pragma once

#include <filesystem>
#include <string>

#include "base/result.hpp"
#include "ipam/gap.hpp"
#include "ipam/model/history.hpp"
#include "sqlite/file_system.hpp"
#include "state/state_store.hpp"

namespace state {

struct CheckedBackup {
  Loaded loaded;
  ipam::Verification verification;  // intact
  std::uint64_t bytes = 0;
};

// Takes the memory of a node that runs on it, and the time of its start and twice that of reading
// the file, which is left as it is. The error is a text for the user.
base::Result<CheckedBackup, std::string> check_backup(sqlite::FileSystem& files,
                                                      const std::filesystem::path& file,
                                                      Migrations migrations = known_migrations());

// Turns a private copy of a node's state.db, with its write-ahead log if there is one, into a file
// that check_backup() accepts. A backup is left unchanged.
base::Result<base::Ok, std::string> fold_write_ahead_log(sqlite::FileSystem& files,
                                                         const std::filesystem::path& file);

// Writes a gap of `size` after `last.index` in one durable transaction, and leaves no write-ahead
// log. The position after the gap gets the term and the members of `last`.
// REQUIRES: the file is not open, and its state is as of `last.index`.
base::Result<ipam::Gap, std::string> write_gap(sqlite::FileSystem& files,
                                               const std::filesystem::path& file, Position last,
                                               std::uint64_t size, std::string_view cause,
                                               Migrations migrations = known_migrations());

}  // namespace state
