// Makes the data directory of a node from a backup. state.db is the backup followed by a gap
// (ipam/gap.hpp). raft.db is a log that begins after the gap, whose first entry makes the
// node the only member in a new epoch. The caller supplies the file system and the random numbers.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "raft/node/recovery.hpp"
#include "server/replica/node_files.hpp"
#include "state/copies/backup_file.hpp"

namespace server {

enum class PersonalTokens : std::uint8_t { keep, revoke };

struct Restoration {
  state::CheckedBackup backup;
  raft::Founding founding;
  state::WrittenGap gap;
  std::vector<ipam::Token> revoked = {};  // sorted by id
};

// The caller copies the backup to this path, and checks it there. A node deletes the file when it
// starts.
std::filesystem::path restoration_draft(const std::filesystem::path& directory);

// `checked` describes the file at restoration_draft(). `incarnation` and `epochs` are random
// numbers. All sessions end. If nothing is revoked and `gap` is off, state.db equals the backup.
// REQUIRES: spec.data_dir holds no other data, and is locked. The error is a message for the user.
// No node starts on the files of an attempt that failed or was interrupted.
std::expected<Restoration, std::string> restore_directory(
    sqlite::FileSystem& files, state::CheckedBackup checked, const NodeSpec& spec,
    std::uint64_t incarnation, std::uint64_t epochs, state::GapOptions gap,
    PersonalTokens personal_tokens = PersonalTokens::keep);

// A restoration that was cut off after it had put state.db into place and before raft.db: no node
// starts on that. True: it was one, and its state.db is gone, so that it can be begun anew.
// REQUIRES: the directory's lock is held.
bool undo_cut_off_restoration(sqlite::FileSystem& files, const std::filesystem::path& directory);

}  // namespace server
