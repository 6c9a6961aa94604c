#include "sqlite/paced_vfs.hpp"

#include <new>
#include <type_traits>

#include "base/assert.hpp"
#include "sqlite/sqlite.hpp"

namespace sqlite {
namespace {

// SQLite allocates the memory for an open file. The file of the wrapped VFS follows this struct.
struct PacedFile {
  sqlite3_file base;
  sqlite3_io_methods methods;
  int unsynced_writes;
};

PacedFile& paced(sqlite3_file* file) { return *reinterpret_cast<PacedFile*>(file); }
sqlite3_file* inner(sqlite3_file* file) {
  return reinterpret_cast<sqlite3_file*>(&paced(file) + 1);
}

int sync_file(sqlite3_file* file, int flags) {
  paced(file).unsynced_writes = 0;
  return inner(file)->pMethods->xSync(inner(file), flags);
}

int write_file(sqlite3_file* file, const void* data, int size, sqlite3_int64 offset) {
  if (paced(file).unsynced_writes >= writes_per_sync_max)
    if (const int code = sync_file(file, SQLITE_SYNC_NORMAL); code != SQLITE_OK) return code;
  ++paced(file).unsynced_writes;
  return inner(file)->pMethods->xWrite(inner(file), data, size, offset);
}

template <auto method, class Result, class... Arguments>
Result call_inner(sqlite3_file* file, Arguments... arguments) {
  return (inner(file)->pMethods->*method)(inner(file), arguments...);
}

// Passes each of these methods on to the wrapped file, if that file has the method.
template <auto... method>
void pass_on(sqlite3_io_methods& to, const sqlite3_io_methods& from) {
  ((from.*method != nullptr ? void(to.*method = &call_inner<method>) : void()), ...);
}

sqlite3_io_methods methods_around(const sqlite3_io_methods& from) {
  using Methods = sqlite3_io_methods;
  Methods to{};
  // Version 3 adds only memory-mapped files, which no connection uses.
  to.iVersion = from.iVersion >= 2 ? 2 : 1;
  to.xWrite = write_file;
  to.xSync = sync_file;
  pass_on<&Methods::xClose, &Methods::xRead, &Methods::xTruncate, &Methods::xFileSize,
          &Methods::xLock, &Methods::xUnlock, &Methods::xCheckReservedLock, &Methods::xFileControl,
          &Methods::xSectorSize, &Methods::xDeviceCharacteristics>(to, from);
  if (to.iVersion == 2)
    pass_on<&Methods::xShmMap, &Methods::xShmLock, &Methods::xShmBarrier, &Methods::xShmUnmap>(
        to, from);
  return to;
}

}  // namespace

PacedVfs::PacedVfs(const char* name, const char* wrapped) {
  configure_once();
  wrapped_ = sqlite3_vfs_find(wrapped);
  ASSERT(wrapped_ != nullptr);
  vfs_ = *wrapped_;
  vfs_.zName = name;
  vfs_.szOsFile += static_cast<int>(sizeof(PacedFile));
  vfs_.xOpen = open;
  ASSERT(sqlite3_vfs_register(&vfs_, /*makeDflt=*/0) == SQLITE_OK);
}

PacedVfs::~PacedVfs() { sqlite3_vfs_unregister(&vfs_); }

int PacedVfs::open(sqlite3_vfs* vfs, const char* path, sqlite3_file* file, int flags,
                   int* out_flags) {
  static_assert(std::is_standard_layout_v<PacedVfs>);
  sqlite3_vfs* const wrapped = reinterpret_cast<PacedVfs*>(vfs)->wrapped_;
  PacedFile* const opened = new (file) PacedFile{};
  inner(file)->pMethods = nullptr;
  const int code = wrapped->xOpen(wrapped, path, inner(file), flags, out_flags);
  // SQLite closes a file that has methods, even if opening it failed.
  if (inner(file)->pMethods != nullptr) {
    opened->methods = methods_around(*inner(file)->pMethods);
    opened->base.pMethods = &opened->methods;
  }
  return code;
}

}  // namespace sqlite
