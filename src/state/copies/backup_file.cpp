#include "state/copies/backup_file.hpp"

#include <fmt/format.h>

#include "base/assert.hpp"
#include "base/sha256.hpp"
#include "sqlite/files.hpp"
#include "state/copies/copy_check.hpp"
#include "state/copies/provenance.hpp"
#include "state/database/database.hpp"
#include "state/tables/rows.hpp"

namespace state {
namespace {

void append_gap(Database& database, Position& last, const ipam::Gap& gap) {
  last.index = gap.revision.value();
  database.append(gap.counters, last, gap.changes);
}

// The gap is dated `time`. With the time of an old backup, the audit retention would delete its
// entries before any client had read them.
void skip_numbers(Database& database, Position& last, std::uint64_t size, std::string_view cause,
                  ipam::TimeMs time) {
  ipam::Counters counters = database.counters();
  counters.now = time;
  ipam::Gap gap = ipam::make_gap(counters, ipam::Revision(last.index), size, cause);
  // A file without the table of a kind cannot hold its counter either.
  ipam::CatalogKinds::for_each([&]<class Record>() {
    using Id = ipam::IdOfRecord<Record>;
    if (database.format() < format_with_table(Id()))
      gap.counters.*ipam::id_counter<Id> = database.counters().*ipam::id_counter<Id>;
  });
  if (database.format() < format_with_grants)
    gap.counters.next_grant = database.counters().next_grant;
  append_gap(database, last, gap);
}

// Returns the number of leases that were extended.
std::uint64_t extend_leases(Database& database, Position& last, const ipam::GracePeriod& grace) {
  sqlite::Statement rows = database.connection().prepare(
      "SELECT * FROM allocations WHERE id > ? AND status = 1 AND expires_at < ? AND "
      "id NOT IN (SELECT id FROM allocation_ends) ORDER BY id LIMIT ?");
  std::uint64_t count = 0;
  for (ipam::AllocationId after;;) {
    std::vector<ipam::Allocation> batch;
    rows.start(after.value(), grace.ends_at, std::uint64_t{grace_batch_rows});
    while (rows.step()) batch.push_back(read_allocation(rows));
    rows.reset();
    if (batch.empty()) return count;
    after = batch.back().id;
    count += batch.size();
    append_gap(database, last,
               ipam::grant_grace(database.counters(), ipam::Revision(last.index), grace,
                                 std::move(batch), {}));
  }
}

// Returns the number of quarantines that were extended.
std::uint64_t extend_quarantines(Database& database, Position& last,
                                 const ipam::GracePeriod& grace) {
  sqlite::Statement rows = database.connection().prepare(
      "SELECT * FROM quarantines WHERE (network_id, ip) > (?, ?) AND ends_at < ? "
      "ORDER BY network_id, ip LIMIT ?");
  std::uint64_t count = 0;
  std::string after_ip;
  for (ipam::NetworkId after_network;;) {
    std::vector<ipam::Quarantine> batch;
    rows.start(after_network.value(), after_ip, grace.ends_at, std::uint64_t{grace_batch_rows});
    while (rows.step()) batch.push_back(read_quarantine(rows));
    rows.reset();
    if (batch.empty()) return count;
    after_network = batch.back().network_id;
    after_ip = ipam::to_string(batch.back().first);
    count += batch.size();
    append_gap(database, last,
               ipam::grant_grace(database.counters(), ipam::Revision(last.index), grace, {},
                                 std::move(batch)));
  }
}

}  // namespace

std::expected<CheckedBackup, std::string> check_backup(sqlite::FileSystem& files,
                                                       const std::filesystem::path& file,
                                                       Migrations migrations) {
  try {
    if (!files.exists(file))
      return std::unexpected(fmt::format("{}: there is no such file", file.string()));
    if (files.kind(file) == sqlite::FileKind::regular) {
      const std::string head = files.open(file, sqlite::FileMode::read)->read_at(0, 6);
      if (head != "SQLite")
        return std::unexpected(fmt::format(
            "{}: {}", file.string(),
            head.empty() ? "is empty. Check the command that produced the backup, or use another "
                           "backup."
                         : "is not a SQLite database. If the backup is compressed or encrypted, "
                           "pipe it through gunzip or gpg. Pass - as the file name to read "
                           "standard input."));
      if (read_trailer(files, file).is_damaged)
        return std::unexpected(
            fmt::format("{}: is damaged (its record of the retention and the CA has "
                        "a wrong checksum). Use another backup.",
                        file.string()));
    }
    auto database = Database::open_copy(files, file, migrations);
    if (!database) return std::unexpected(database.error());
    auto verification = std::get<ipam::Verification>((*database)->query(ipam::VerifyQuery{}));
    if (!verification.intact)
      return std::unexpected(fmt::format("{}: is damaged ({}). Use another backup.", file.string(),
                                         verification.problem));
    auto loaded = (*database)->load();
    if (!loaded) return std::unexpected(loaded.error());
    return CheckedBackup{*std::move(loaded), std::move(verification), files.file_size(file)};
  } catch (const std::exception& error) {  // such as a disk that cannot be read
    return std::unexpected(fmt::format("{}: cannot be read ({})", file.string(), error.what()));
  }
}

std::expected<CheckedBackup, std::string> check_download(sqlite::FileSystem& files,
                                                         const std::filesystem::path& file,
                                                         std::uint32_t checksum,
                                                         std::uint64_t rows) {
  try {
    if (checksum_of_file(*files.open(file, sqlite::FileMode::read)) != checksum)
      return std::unexpected(
          fmt::format("{}: is damaged (its checksum differs from the one that the "
                      "server sent). Run `ipam backup` again.",
                      file.string()));
    auto database = Database::open_copy(files, file, known_migrations());
    if (!database) return std::unexpected(database.error());
    auto loaded = (*database)->load();
    if (!loaded) return std::unexpected(loaded.error());
    const ipam::Counters& counters = (*database)->counters();
    ipam::Verification verification;
    verification.intact = true;
    verification.rows = rows;
    verification.entries = counters.next_audit - 1 - counters.audit_cut.id.value();
    verification.head = counters.audit_hash;
    return CheckedBackup{*std::move(loaded), std::move(verification), files.file_size(file)};
  } catch (const std::exception& error) {
    return std::unexpected(fmt::format("{}: cannot be read ({})", file.string(), error.what()));
  }
}

BackupCluster cluster_of_backup(sqlite::FileSystem& files, const std::filesystem::path& file) {
  try {
    const auto database = Database::open_copy(files, file, known_migrations());
    const auto first = database ? (*database)->first_audit_entry() : std::nullopt;
    if (!first) return {};
    return {base::to_hex(first->hash), (*database)->position().configuration};
  } catch (const std::exception&) {
    return {};
  }
}

std::expected<void, std::string> fold_write_ahead_log(sqlite::FileSystem& files,
                                                      const std::filesystem::path& file) {
  try {
    sqlite::Connection connection(file, sqlite::OpenMode::existing, files.vfs());
    connection.execute("PRAGMA locking_mode=EXCLUSIVE; PRAGMA cell_size_check=ON; "
                       "PRAGMA trusted_schema=OFF");
    connection.text("PRAGMA journal_mode=DELETE");
  } catch (const sqlite::Error& error) {
    // Without a write-ahead log nothing is missing, and check_backup() describes the file better.
    if (files.exists(sqlite::with_suffix(file, "-wal")))
      return std::unexpected(
          fmt::format("{}: cannot be read together with its write-ahead log ({}). "
                      "Restore a backup instead.",
                      file.string(), error.what()));
  }
  return {};
}

// A plain VACUUM would need room for a journal too, and would put its copy into TMPDIR.
std::expected<void, std::string> vacuum_copy(sqlite::FileSystem& files,
                                             const std::filesystem::path& file) {
  const std::filesystem::path target = sqlite::with_suffix(file, vacuum_suffix);
  try {
    sqlite::remove_database(files, target);
    if (!sqlite::has_room(files.space(file.parent_path()), files.file_size(file)))
      return std::unexpected(
          fmt::format("{}: too little free disk space, because a restore needs room "
                      "for two copies of the backup. Free some disk space, or choose "
                      "another --data-dir",
                      file.parent_path().string()));
    files.open(target, sqlite::FileMode::create_new);  // SQLite would let everybody read it.
    {
      sqlite::Connection connection(file, sqlite::OpenMode::existing, files.vfs());
      connection.execute("PRAGMA cell_size_check=ON; PRAGMA trusted_schema=OFF");
      connection.prepare("VACUUM INTO ?").run(std::filesystem::absolute(target).string());
    }
    sqlite::sync_file(files, target);
    sqlite::rename_durably(files, target, file);
    return {};
  } catch (const std::exception& error) {
    return std::unexpected(
        fmt::format("{}: cannot be written ({}). Check the disk, and run the restore "
                    "again",
                    target.string(), error.what()));
  }
}

std::expected<WrittenGap, std::string> write_gap(sqlite::FileSystem& files,
                                                 const std::filesystem::path& file, Position last,
                                                 const GapOptions& options, std::string_view cause,
                                                 Migrations migrations) {
  try {
    auto opened = Database::open(files, file, sqlite::Check::later, migrations);
    if (!opened) return std::unexpected(opened.error());
    Database& database = **opened;
    ASSERT(database.position().index == last.index);
    const ipam::GracePeriod grace =
        ipam::grace_period(database.counters(), options.wall_now, options.grace_seconds);
    if (options.size > 0) skip_numbers(database, last, options.size, cause, grace.begins_at);
    if (!options.revoked.empty())
      append_gap(database, last,
                 ipam::revoke_after_restore(database.counters(), ipam::Revision(last.index),
                                            options.revoked));
    const bool has_grace = options.grace_seconds > 0;
    const std::uint64_t leases = has_grace ? extend_leases(database, last, grace) : 0;
    const std::uint64_t quarantines = has_grace ? extend_quarantines(database, last, grace) : 0;
    WrittenGap written{database.counters(), ipam::Revision(last.index), grace, leases, quarantines};
    database.commit();
    database.seal();
    return written;
  } catch (const std::exception& error) {
    return std::unexpected(Database::describe(file, error));
  }
}

}  // namespace state
