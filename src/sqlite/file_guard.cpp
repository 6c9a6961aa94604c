#include "sqlite/file_guard.hpp"

#include <fmt/format.h>
#include <sqlite3.h>

#include <utility>

#include "sqlite/files.hpp"

namespace sqlite {
namespace {

// The header sizes in a write-ahead log, from §4.1 of SQLite's file format documentation.
constexpr std::int64_t wal_header_bytes = 32;
constexpr std::int64_t frame_header_bytes = 24;

// Returns the file object that SQLite already has open. Opening the file again is unsafe, because
// closing the second descriptor would release the process's POSIX locks.
sqlite3_file& open_file_of(Connection& connection, int which) {
  sqlite3_file* file = nullptr;
  const int code = sqlite3_file_control(connection.handle(), "main", which,
                                        static_cast<void*>(&file));
  if (code != SQLITE_OK) throw Error(code, sqlite3_errstr(code));
  return *file;
}

// Reads `size` bytes at `offset`. Bytes beyond the end of the file are returned as zeros.
std::string read_bytes(sqlite3_file& file, std::int64_t offset, std::int64_t size) {
  std::string bytes(static_cast<std::size_t>(size), '\0');
  const int code = file.pMethods->xRead(&file, bytes.data(), static_cast<int>(size), offset);
  if (code != SQLITE_OK && code != SQLITE_IOERR_SHORT_READ) throw Error(code, sqlite3_errstr(code));
  return bytes;
}

[[noreturn]] void fail_lost(const std::filesystem::path& path, std::string_view what) {
  throw FileLost(fmt::format(
      "{}: was {} while the server was running. The server stops, because further writes would be "
      "lost. Find out what changed the data directory. If files are missing, put them back or "
      "restore a backup before you start the server again. A cluster node can "
      "get its data from the other nodes instead.",
      path.string(), what));
}

}  // namespace

FileGuard::FileGuard(FileSystem& files, std::filesystem::path path, Connection& connection)
    : files_(files),
      path_(std::move(path)),
      wal_path_(with_suffix(path_, "-wal")),
      connection_(connection),
      file_id_(files.id_of(path_)),
      wal_id_(files.id_of(wal_path_)) {
  if (!file_id_ || !wal_id_) return;
  page_bytes_ = connection_.integer("PRAGMA page_size");
  meta_page_ = connection_.integer(
      "SELECT coalesce(max(rootpage), 1) FROM sqlite_schema WHERE name = 'meta'");
  file_mark_ = read_file_mark();
}

void FileGuard::after_commit() {
  if (!file_id_ || !wal_id_) return;
  if (is_replaced(path_, *file_id_) || is_replaced(wal_path_, *wal_id_) ||
      read_frame_mark() != frame_mark_)
    check();
  frame_ = connection_.wal_pages();
  frame_mark_ = read_frame_mark();
}

void FileGuard::check() {
  if (!file_id_ || !wal_id_) return;
  if (is_replaced(path_, *file_id_)) fail_lost(path_, "deleted, moved or replaced");
  if (read_file_mark() != file_mark_) fail_overwritten(path_);
  if (read_frame_mark() != frame_mark_) fail_overwritten(wal_path_);
  // Fail if the write-ahead log was replaced. No data is lost in this case, because the old log is
  // still open and closing the connection copies it into the database file.
  if (is_replaced(wal_path_, *wal_id_)) fail_lost(wal_path_, "deleted, moved or replaced");
}

void FileGuard::checkpoint() {
  check();
  try {
    connection_.checkpoint();
  } catch (const Error& error) {
    // A part of the write-ahead log has been copied, which check() must not blame on others.
    if (is_disk_full(error) && file_id_ && wal_id_) file_mark_ = read_file_mark();
    throw;
  }
  if (!file_id_ || !wal_id_) return;
  file_mark_ = read_file_mark();
  frame_ = 0;
  frame_mark_.clear();
}

std::string FileGuard::read_file_mark() {
  sqlite3_file& file = open_file_of(connection_, SQLITE_FCNTL_FILE_POINTER);
  sqlite3_int64 size = 0;
  const int code = file.pMethods->xFileSize(&file, &size);
  if (code != SQLITE_OK) throw Error(code, sqlite3_errstr(code));
  return fmt::format("{} {}", size, read_bytes(file, (meta_page_ - 1) * page_bytes_, page_bytes_));
}

std::string FileGuard::read_frame_mark() {
  if (frame_ == 0) return {};
  return read_bytes(open_file_of(connection_, SQLITE_FCNTL_JOURNAL_POINTER),
                    wal_header_bytes + (frame_ - 1) * (frame_header_bytes + page_bytes_),
                    frame_header_bytes);
}

bool FileGuard::is_replaced(const std::filesystem::path& path, const FileId& id) {
  return files_.id_of(path).value_or(id) != id;
}

// Throws FileLost for a file that was overwritten. The checkpoint on close is disabled first,
// because it would write this database's pages over the file's new content.
void FileGuard::fail_overwritten(const std::filesystem::path& path) {
  connection_.checkpoint_on_close(false);
  fail_lost(path, "overwritten or truncated");
}

}  // namespace sqlite
