// The files of a Replica: the log (raft/storage) and `snapshot`. The exclusive lock on the log also
// protects the snapshot. All calls block, and throw std::runtime_error if the disk fails.
#pragma once

#include <expected>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "raft/replica/snapshot.hpp"
#include "raft/storage/log_store.hpp"
#include "sqlite/posix_file_system.hpp"

namespace raft {

class DataDirectory {
 public:
  struct Contents {
    std::unique_ptr<LogStore> store;  // It must not outlive the DataDirectory.
    LoadedLog log;                    // It continues the snapshot without a gap.
    std::optional<Snapshot> snapshot;
  };

  explicit DataDirectory(std::filesystem::path path) : path_(std::move(path)) {}

  // A new directory gets `identity`. An existing one must have the same node id.
  std::expected<Contents, std::string> open(const Identity& identity);
  // Replaces the snapshot atomically and durably.
  void write_snapshot(base::BytesView bytes);
  base::Bytes read_snapshot();

 private:
  std::filesystem::path snapshot_path() const { return path_ / "snapshot"; }
  std::unexpected<std::string> damaged(std::string_view what) const;

  const std::filesystem::path path_;
  sqlite::PosixFileSystem files_;
};

}  // namespace raft
