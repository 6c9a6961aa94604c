#include "state/copies/snapshot.hpp"

#include <sqlite3.h>

#include <algorithm>

#include "sqlite/files.hpp"

namespace state {

SnapshotCopy::SnapshotCopy(sqlite::FileSystem& files, Database& source, std::filesystem::path path)
    : files_(files), source_(source), path_(std::move(path)) {
  sqlite::remove_database(files_, path_);
  target_.emplace(path_, sqlite::OpenMode::create, files_.vfs());
  // A crash leaves a file that is deleted at the next start: it needs no journal. The cache is
  // small, as what it holds is written in one piece at the end.
  target_->execute("PRAGMA locking_mode=EXCLUSIVE; PRAGMA journal_mode=OFF; "
                   "PRAGMA synchronous=OFF; PRAGMA cache_size=-256");
  backup_ = sqlite3_backup_init(target_->handle(), "main", source.connection().handle(), "main");
  if (backup_ == nullptr)
    sqlite::throw_error(target_->handle(), sqlite3_errcode(target_->handle()));
  take_written_page_count();
}

SnapshotCopy::~SnapshotCopy() {
  close_backup();
  target_.reset();
  if (finished_) return;
  try {
    sqlite::remove_database(files_, path_);
  } catch (const std::system_error&) {
    // The next start removes it.
  }
}

bool SnapshotCopy::step() {
  const int piece = files_.tuning().backup_pages_per_step;
  for (int left = piece + take_written_page_count(); left > 0; left -= piece) {
    const int code = sqlite3_backup_step(backup_, std::min(left, piece));
    if (code == SQLITE_DONE) return true;
    if (code != SQLITE_OK) throw sqlite::Error(code, sqlite3_errstr(code));
    target_->sync();  // why: src/sqlite/README.md
  }
  return false;
}

int SnapshotCopy::take_written_page_count() {
  int count = 0;
  int unused = 0;
  sqlite3_db_status(source_.connection().handle(), SQLITE_DBSTATUS_CACHE_WRITE, &count, &unused,
                    /*resetFlg=*/1);
  return count;
}

std::uint64_t SnapshotCopy::finish() {
  close_backup();
  target_.reset();
  {
    // The first page was copied too and says "write-ahead log".
    sqlite::Connection copy(path_, sqlite::OpenMode::existing, files_.vfs());
    copy.execute("PRAGMA locking_mode=EXCLUSIVE");
    const std::string mode = copy.text("PRAGMA journal_mode=DELETE");
    if (mode != "delete")
      throw sqlite::Error(SQLITE_ERROR,
          "SQLite could not turn the copy of state.db into a single file without a write-ahead "
          "log. Check the disk and try again. PRAGMA journal_mode returned " + mode);
  }
  sqlite::sync_file(files_, path_);
  files_.sync_directory(path_.parent_path());
  finished_ = true;
  return files_.file_size(path_);
}

void SnapshotCopy::close_backup() {
  if (backup_ != nullptr) sqlite3_backup_finish(backup_);
  backup_ = nullptr;
}

}  // namespace state
