// Manages the backup directory of `ipam backup --keep`. This class names new backups and deletes
// the oldest ones. It makes POSIX calls and is used from one thread.
//
// A backup is named ipam-TIME-NUMBER.db, such as ipam-20260115T023000Z-42.db. The backup with the
// lowest NUMBER is the oldest. TIME is not used for ordering, because a backup with a wrong time in
// the future would look newer than all later backups. Files with other names are never touched.
#pragma once

#include <cstdint>
#include <expected>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/file_descriptor.hpp"
#include "ipam/model/timestamp.hpp"

namespace cli {

class BackupSeries {
 public:
  // Locks the directory against other backups, and deletes the temporary files of interrupted
  // backups. All errors of this class are messages for the user.
  static std::expected<std::unique_ptr<BackupSeries>, std::string> open(
      const std::filesystem::path& directory);

  // Returns the path for a backup that begins at `now`.
  std::filesystem::path next_file(ipam::TimeMs now) const;
  // Makes keep_earlier() ignore the matching backups, and returns their number.
  std::size_t exclude(const std::function<bool(const std::string& file)>& matches);
  // Deletes all but the newest `count` of the backups that existed when the directory was opened.
  std::expected<void, std::string> keep_earlier(std::uint64_t count) const;

 private:
  struct File {
    std::uint64_t number = 0;
    std::filesystem::path path;
  };

  BackupSeries(std::filesystem::path directory, int descriptor)
      : directory_(std::move(directory)), descriptor_(descriptor) {}

  const std::filesystem::path directory_;
  const base::FileDescriptor descriptor_;
  std::vector<File> earlier_;  // The existing backups, newest first.
};

}  // namespace cli
