#include "sqlite/database.hpp"

#include <fmt/format.h>
#include <sqlite3.h>

#include <algorithm>
#include <system_error>

#include "base/try.hpp"
#include "sqlite/files.hpp"

namespace sqlite {
namespace {

namespace fs = std::filesystem;

// A user may have made any file; the checks before the first SQL give better texts than SQLite.
std::expected<void, std::string> look_at_file(FileSystem& files, const fs::path& path,
                                              const Format& format) {
  try {
    const FileKind kind = files.kind(path);
    if (kind == FileKind::missing && files.exists(with_suffix(path, "-wal")))
      return std::unexpected(describe_damage(
          path, format,
          "is missing, although its write-ahead log (the file that ends in -wal) exists"));
    if (kind == FileKind::missing)
      return std::unexpected(
          fmt::format("{}: does not exist. Check the data directory.", path.string()));
    if (kind != FileKind::regular)
      return std::unexpected(fmt::format(
          "{}: is not a regular file. Move it out of the data directory.", path.string()));
    if (files.file_size(path) == 0)
      return std::unexpected(
          describe_damage(path, format, "is empty, so it must have been truncated"));
  } catch (const std::system_error& error) {
    return std::unexpected(
        fmt::format("{}: cannot be accessed ({}). Check the owner and permissions of the data "
                    "directory.",
                    path.string(), error.code().message()));
  }
  return {};
}

// What can be read need not be durable: the process before may have been killed between a write and
// its sync, or have died of a sync that failed, after which the page cache shows what no later sync
// will write. So the log, on which SQLite has no locks, is written anew as it is, once the database
// is locked. (The database file needs no such care: what a
// checkpoint could not make durable there, the log still holds.)
//
// Rejected: a checkpoint. Frames that are missing in the middle of the log on the disk would make
// the older ones before them play over the newer pages of the file after a power cut.
void make_durable(FileSystem& files, const fs::path& path) {
  const fs::path log = with_suffix(path, "-wal");
  if (files.exists(log)) {
    const std::unique_ptr<File> file = files.open(log, FileMode::write);
    constexpr std::size_t piece_bytes = 4 << 20;
    for (std::uint64_t at = 0, size = file->size(); at < size; at += piece_bytes)
      file->write_at(at, file->read_at(at, std::min<std::uint64_t>(piece_bytes, size - at)));
    file->sync();
  }
  files.sync_directory(path.parent_path());
}

std::expected<void, std::string> look_at_kind(Connection& connection, const fs::path& path,
                                              const Format& format, std::string_view advice) {
  if (connection.integer("PRAGMA application_id") != format.application_id)
    return std::unexpected(fmt::format("{}: is a SQLite database, but not an ipam {}. {}",
                                       path.string(), format.kind, advice));
  const std::int64_t version = connection.integer("PRAGMA user_version");
  const std::int32_t latest = format.version + format.later_versions;
  if (version >= format.version && version <= latest) return {};
  return std::unexpected(fmt::format(
      "{}: has format version {}, but this ipam binary supports only {}. Use the "
      "binary that wrote the file{}.",
      path.string(), version,
      latest == format.version ? fmt::format("version {}", latest)
                               : fmt::format("versions {} to {}", format.version, latest),
      version > latest ? ", or a newer one" : ""));
}

std::expected<void, std::string> set_up(Connection& connection, const fs::path& path,
                                        const Format& format, Check check) {
  if (connection.read_only())
    return std::unexpected(
        fmt::format("{}: is not writable by this user. Check the owner and permissions of the "
                    "file and its directory.",
                    path.string()));
  // Before any access: the index of the log then lives in memory, and no second process gets in.
  connection.execute("PRAGMA locking_mode=EXCLUSIVE; PRAGMA cell_size_check=ON; "
                     "PRAGMA trusted_schema=OFF; PRAGMA mmap_size=0; PRAGMA temp_store=MEMORY; "
                     // Debian's default writes pages that fall free once more, with zeros.
                     "PRAGMA secure_delete=FAST");
  TRY_VOID(
      look_at_kind(connection, path, format,
                   "Check that this is the right data directory, or move the file out of it."));
  if (connection.text("PRAGMA journal_mode=WAL") != "wal")
    return std::unexpected(
        fmt::format("{}: the file system does not support SQLite's write-ahead log. Put the "
                    "data directory on a local disk.",
                    path.string()));
  // SQLite makes the log at the next read, and lets pass that its directory could not be synced. So
  // it is made now, before make_durable().
  connection.integer("PRAGMA user_version");
  connection.execute("PRAGMA synchronous=FULL");
  // No PRAGMA wal_autocheckpoint: it would take the place of the hook that counts the log's pages,
  // as the hook takes the place of what checkpoints by itself.
  connection.execute(
      fmt::format("PRAGMA cache_size={}; PRAGMA journal_size_limit=67108864", usual_cache_pages));
  if (check == Check::later) return {};
  const std::string found = check_structure(connection);
  if (found != "ok")
    return std::unexpected(describe_damage(path, format, fmt::format("is damaged ({})", found)));
  return {};
}

}  // namespace

std::string check_structure(Connection& connection, const std::function<bool()>& is_cancelled) {
  connection.read_ahead(is_cancelled);
  return connection.text("PRAGMA quick_check(1)");
}

std::expected<Connection, std::string> open_database(FileSystem& files, const fs::path& path,
                                                     const Format& format, Check check) {
  TRY_VOID(look_at_file(files, path, format));
  try {
    const fs::path log = with_suffix(path, "-wal");
    Connection connection(path, OpenMode::existing, files.vfs());
    connection.checkpoint_on_close(!files.exists(log) || files.file_size(log) == 0);
    TRY_VOID(set_up(connection, path, format, check));
    make_durable(files, path);
    return connection;
  } catch (const Error& error) {
    return std::unexpected(describe(path, format, error));
  } catch (const std::system_error& error) {
    return std::unexpected(std::string(error.what()));
  }
}

std::expected<Connection, std::string> open_copy(FileSystem& files, const fs::path& path,
                                                 const Format& format) {
  TRY_VOID(look_at_file(files, path, format));
  try {
    // SQLite's file format §1.3: the version that is needed to write it; 2 is a write-ahead log.
    constexpr std::uint64_t write_version_offset = 18;
    const std::string version =
        files.open(path, FileMode::read)->read_at(write_version_offset, 1);
    if (version == "\x02" || files.exists(with_suffix(path, "-wal")))
      return std::unexpected(
          fmt::format("{}: is the database of a node, not a backup, so recent writes "
                      "may be in a separate write-ahead log. Create a backup with "
                      "`ipam backup`.",
                      path.string()));
    Connection connection(path, OpenMode::read_only, files.vfs());
    connection.execute("PRAGMA cell_size_check=ON; PRAGMA trusted_schema=OFF; PRAGMA mmap_size=0; "
                       "PRAGMA temp_store=MEMORY; PRAGMA cache_size=-16384");
    TRY_VOID(look_at_kind(connection, path, format, "Specify a file that `ipam backup` created."));
    return connection;
  } catch (const Error& error) {
    return std::unexpected(describe(path, format, error));
  } catch (const std::system_error& error) {
    return std::unexpected(std::string(error.what()));
  }
}

bool create_database(FileSystem& files, const fs::path& path, const Format& format,
                     const std::string& schema) {
  // A log without its file would be played into the new one.
  for (const char* suffix : {"", "-wal", "-journal"})
    if (files.exists(with_suffix(path, suffix))) return false;
  const fs::path draft = with_suffix(path, ".new");
  remove_database(files, draft);  // of a crash
  // For its owner alone, as is what SQLite makes beside it.
  files.open(draft, FileMode::create_new);
  {
    Connection connection(draft, OpenMode::create, files.vfs());
    connection.execute("PRAGMA journal_mode=MEMORY; PRAGMA synchronous=OFF; BEGIN");
    connection.execute(fmt::format("PRAGMA application_id={}; PRAGMA user_version={}",
                                   format.application_id, format.version));
    connection.execute(schema);
    connection.execute("COMMIT");
  }
  sync_file(files, draft);
  const bool made = rename_new_durably(files, draft, path);
  if (!made) remove_database(files, draft);
  return made;
}

std::string describe(const fs::path& path, const Format& format, const Error& error) {
  switch (error.code() == SQLITE_IOERR_NOMEM ? SQLITE_NOMEM : error.primary_code()) {
    case SQLITE_NOMEM:
      return fmt::format("{}: cannot be used, because the process is out of memory. The file is "
                         "not at fault. Give the server more memory and start it again.",
                         path.string());
    case SQLITE_BUSY:
    case SQLITE_LOCKED:
      return fmt::format("{}: is in use by another process. Stop that process, or use another data "
                         "directory.", path.string());
    case SQLITE_NOTADB:
      return describe_damage(path, format,
                             "is not a SQLite database, so it has been overwritten or damaged");
    case SQLITE_CORRUPT:
      return describe_damage(path, format, fmt::format("is damaged ({})", error.what()));
    case SQLITE_CANTOPEN:
    case SQLITE_PERM:
    case SQLITE_AUTH:
    case SQLITE_READONLY:
      return fmt::format("{}: cannot be opened ({}). Check the owner and permissions of the file "
                         "and its directory.", path.string(), error.what());
    case SQLITE_FULL:
      return fmt::format("{}: cannot be written ({}). Free some disk space and start again.",
                         path.string(), error.what());
    case SQLITE_IOERR:
      return fmt::format("{}: cannot be read or written ({}). Check the disk.", path.string(),
                         error.what());
    default:
      return describe_damage(path, format, fmt::format("cannot be used ({})", error.what()));
  }
}

std::string describe_damage(const fs::path& path, const Format& format, std::string_view what) {
  std::string line(what);
  std::ranges::replace(line, '\n', ' ');  // SQLite's findings have several lines.
  return fmt::format("{}: {}. {}", path.string(), line, format.remedy);
}

}  // namespace sqlite
