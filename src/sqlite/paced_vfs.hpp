// A SQLite VFS that wraps another one and syncs each file after a fixed number of writes. A sync of
// raft.db waits behind whatever the disk is writing, so no other sync may be large (README.md).
//
// Rejected: counting bytes. Once the page cache has spilled, a commit rewrites the 24-byte header
// of each frame in the write-ahead log, and each of these writes dirties a complete page.
#pragma once

#include <sqlite3.h>

namespace sqlite {

// SQLite writes at most one page with each call, so one sync writes about 2 MiB or less.
inline constexpr int writes_per_sync_max = 512;

// The VFS is registered while the object exists, which must outlive the connections that use it.
// If one of its syncs fails, the write that caused the sync returns the error.
class PacedVfs {
 public:
  // `name` must outlive the object. If `wrapped` is nullptr, SQLite's default VFS is wrapped.
  PacedVfs(const char* name, const char* wrapped);
  PacedVfs(const PacedVfs&) = delete;
  PacedVfs& operator=(const PacedVfs&) = delete;
  ~PacedVfs();

  const char* name() const { return vfs_.zName; }

 private:
  static int open(sqlite3_vfs* vfs, const char* path, sqlite3_file* file, int flags,
                  int* out_flags);

  sqlite3_vfs vfs_;  // This must be the first member, because open() finds the object through it.
  sqlite3_vfs* wrapped_;
};

}  // namespace sqlite
