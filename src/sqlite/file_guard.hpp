// Detects that another program has deleted, moved, replaced or overwritten an open database. Writes
// to the open file would still succeed, but they would be lost at the next start. The owner of the
// connection also owns the guard, and uses both on the same thread.
//
// Modification times are not compared, because `touch` and network file systems also change them.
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

// Every method can throw FileLost or Error. The guard checks nothing if the file system provides no
// file ids (FileId).
class FileGuard {
 public:
  // REQUIRES: `connection` comes from open_database(), and the database has a table `meta`.
  // `files` and `connection` outlive the guard.
  FileGuard(FileSystem& files, std::filesystem::path path, Connection& connection);

  // Checks that the files are still in place. Call this after each commit, before reporting the
  // commit as durable. The check is cheap, because it only looks up two file names and reads 48
  // cached bytes.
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
  // The size of the database file and the content of the page that holds the table `meta`. A change
  // in either shows that the file was overwritten.
  std::string file_mark_;
  std::int64_t frame_ = 0;  // The last frame that was committed to the write-ahead log, or 0.
  // The header of the frame `frame_`. It includes a checksum over all earlier frames.
  std::string frame_mark_;
};

}  // namespace sqlite
