#include "state/backup_file.hpp"

#include <fmt/format.h>

#include "base/assert.hpp"
#include "sqlite/files.hpp"
#include "state/database.hpp"

namespace state {

base::Result<CheckedBackup, std::string> check_backup(sqlite::FileSystem& files,
                                                      const std::filesystem::path& file,
                                                      Migrations migrations) {
  try {
    if (!files.exists(file))
      return base::fail(fmt::format("{}: there is no such file", file.string()));
    if (files.kind(file) == sqlite::FileKind::regular) {
      const std::string head = files.open(file, sqlite::FileMode::read)->read_at(0, 6);
      if (head != "SQLite")
        return base::fail(fmt::format(
            "{}: {}", file.string(),
            head.empty() ? "is empty. Check the command that produced the backup, or use another "
                           "backup."
                         : "is not a SQLite database. If the backup is compressed or encrypted, "
                           "pipe it through gunzip or gpg. Pass - as the file name to read "
                           "standard input."));
    }
    auto database = Database::open_copy(files, file, migrations);
    if (!database) return base::fail(database.error());
    auto verification =
        std::get<ipam::Verification>(database.value()->query(ipam::VerifyQuery{}));
    if (!verification.intact)
      return base::fail(fmt::format("{}: is damaged ({}). Use another backup.", file.string(),
                                    verification.problem));
    auto loaded = database.value()->load();
    if (!loaded) return base::fail(loaded.error());
    return CheckedBackup{std::move(loaded).value(), std::move(verification),
                         files.file_size(file)};
  } catch (const std::exception& error) {  // such as a disk that cannot be read
    return base::fail(fmt::format("{}: cannot be read ({})", file.string(), error.what()));
  }
}

base::Result<base::Ok, std::string> fold_write_ahead_log(sqlite::FileSystem& files,
                                                         const std::filesystem::path& file) {
  try {
    sqlite::Connection connection(file, sqlite::OpenMode::existing, files.vfs());
    connection.execute("PRAGMA locking_mode=EXCLUSIVE; PRAGMA cell_size_check=ON; "
                       "PRAGMA trusted_schema=OFF");
    connection.text("PRAGMA journal_mode=DELETE");
  } catch (const sqlite::Error& error) {
    // Without a write-ahead log nothing is missing, and check_backup() describes the file better.
    if (files.exists(sqlite::with_suffix(file, "-wal")))
      return base::fail(fmt::format("{}: cannot be read together with its write-ahead log ({}). "
                                    "Restore a backup instead.",
                                    file.string(), error.what()));
  }
  return base::Ok();
}

base::Result<ipam::Gap, std::string> write_gap(sqlite::FileSystem& files,
                                               const std::filesystem::path& file, Position last,
                                               std::uint64_t size, std::string_view cause,
                                               Migrations migrations) {
  try {
    auto opened = Database::open(files, file, sqlite::Check::later, migrations);
    if (!opened) return base::fail(opened.error());
    Database& database = **opened;
    ASSERT(database.position().index == last.index);
    ipam::Gap gap = ipam::make_gap(database.counters(), ipam::Revision(last.index), size, cause);
    if (database.format() < format_with_catalog) {  // The file cannot hold these counters yet.
      gap.counters.next_vlan = database.counters().next_vlan;
      gap.counters.next_label = database.counters().next_label;
    }
    last.index = gap.revision.value();
    database.append(gap.counters, std::move(last), gap.changes);
    database.commit();
    database.seal();
    return gap;
  } catch (const std::exception& error) {
    return base::fail(Database::describe(file, error));
  }
}

}  // namespace state
