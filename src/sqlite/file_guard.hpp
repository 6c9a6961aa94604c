// Notices that an open database was deleted, moved, replaced or overwritten by another program.
// Writes to an open file still succeed after that, but no later start would find them. Owned by the
// owner of the connection and used on its thread.
//
// Rejected: comparing modification times. `touch` and network file systems change them too.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <stdexcept>
#include <string>

#include "sqlite/file_system.hpp"
#include "sqlite/sqlite.hpp"

namespace sqlite {

// Thrown when a database file is lost. The exception's message can be shown to the user as it is.
class FileLost : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// Every function throws FileLost or Error. The guard checks nothing if the file system cannot
// identify files.
class FileGuard {
 public:
  // REQUIRES: `connection` comes from open_database(), and the database has a table `meta`.
  // `files` and `connection` outlive the guard.
  FileGuard(FileSystem& files, std::filesystem::path path, Connection& connection);

  // Call this after each commit, before the commit is reported as durable. It looks up two file
  // names and reads 48 cached bytes, and it syncs nothing.
  void after_commit();
  // Makes the checks of after_commit(), and also verifies that the database file was not
  // overwritten. Call this about once a second.
  void check();
  // Call this instead of Connection::checkpoint(). A checkpoint is the only operation that writes
  // the database file, so the guard must know about it.
  void checkpoint();

 private:
  std::string read_file_mark();
  std::string read_frame_mark();
  bool is_replaced(const std::filesystem::path& path, const FileId& id);
  [[noreturn]] void fail_overwritten(const std::filesystem::path& path);

  FileSystem& files_;
  const std::filesystem::path path_;
  const std::filesystem::path wal_path_;
  Connection& connection_;
  const std::optional<FileId> file_id_;
  const std::optional<FileId> wal_id_;
  std::int64_t page_bytes_ = 0;
  std::int64_t meta_page_ = 0;
  std::string file_mark_;   // The size of the database file and its page of `meta`.
  std::int64_t frame_ = 0;  // The last frame that was committed to the write-ahead log, or 0.
  std::string frame_mark_;  // That frame's header, which has a checksum of all frames so far.
};

}  // namespace sqlite
