#include "raft/storage/log_store.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/assert.hpp"
#include "base/crc32c.hpp"
#include "base/try.hpp"
#include "raft/storage/log_rows.hpp"
#include "raft/storage/side_file.hpp"
#include "sqlite/database.hpp"
#include "sqlite/file_guard.hpp"
#include "sqlite/files.hpp"

namespace raft {
namespace {

namespace fs = std::filesystem;
using sqlite::Blob;

constexpr sqlite::Format format{
    .kind = "Raft log",
    .application_id = 0x69707264,  // "iprd"
    .version = 4,
    .remedy = LogStore::remedy};

// Rows that one transaction drops behind a compaction: the rest follows with later ones, so that
// no commit waits for a long deletion. Rows up to the compacted index do not count, deleted or not.
constexpr std::uint64_t deleted_rows_max = 64;

// The transactions with which one step of return_free_pages() deletes compacted rows.
constexpr int deletions_per_step_max = 16;
// VACUUM copies the pages in use into memory and then into the write-ahead log, while writes wait.
constexpr std::uint64_t vacuumed_bytes_max = 32 << 20;
// A smaller gain is not worth a VACUUM. The same amount must stay free for state.db during one.
constexpr std::uint64_t vacuum_margin_bytes = 1 << 20;

// What is kept of the memory of a row between two transactions.
constexpr std::size_t row_memory_max = 2 * row_bytes_max;

// One step of the verification reads no more than this, because a write may be waiting for it.
constexpr std::size_t verified_rows_max = 256;
constexpr std::size_t verified_bytes_max = 256 << 10;

// Found while the store runs: as an I/O error, the end of it.
class DamagedRow : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

fs::path path_in(const fs::path& directory) { return directory / "raft.db"; }

// The one row of `meta`.
struct Meta {
  Identity identity;
  HardState hard_state;
  LogPosition compacted;
  std::optional<std::int64_t> clock_offset_ms;

  std::uint32_t crc() const {
    base::Bytes bytes;
    base::ByteWriter writer(bytes);
    for (const std::uint64_t value :
         {identity.cluster_id, identity.node_id.value(), identity.incarnation,
          hard_state.term.value(), hard_state.vote.value(), hard_state.commit.value(),
          compacted.index.value(), compacted.term.value()})
      writer.u64(value);
    writer.boolean(clock_offset_ms.has_value());
    writer.i64(clock_offset_ms.value_or(0));
    return base::crc32c(bytes);
  }
};

constexpr const char* schema = R"(
  CREATE TABLE log(last INTEGER PRIMARY KEY, first INTEGER NOT NULL,
                   commit_index INTEGER NOT NULL, crc INTEGER NOT NULL, entries BLOB NOT NULL);
  CREATE TABLE meta(id INTEGER PRIMARY KEY CHECK(id = 1), cluster_id INTEGER NOT NULL,
                    node_id INTEGER NOT NULL, incarnation INTEGER NOT NULL,
                    term INTEGER NOT NULL, vote INTEGER NOT NULL,
                    commit_index INTEGER NOT NULL, compacted_index INTEGER NOT NULL,
                    compacted_term INTEGER NOT NULL, clock_offset_ms INTEGER,
                    crc INTEGER NOT NULL);
)";

std::string insert_meta(const Meta& meta) {
  const auto number = [](std::uint64_t value) { return static_cast<std::int64_t>(value); };
  return fmt::format("INSERT INTO meta VALUES(1,{},{},{},0,0,0,0,0,NULL,{});",
                     number(meta.identity.cluster_id), number(meta.identity.node_id.value()),
                     number(meta.identity.incarnation), meta.crc());
}

}  // namespace

struct LogStore::Implementation {
  Implementation(sqlite::FileSystem& file_system, fs::path file, sqlite::Connection opened)
      : files(file_system), path(std::move(file)), connection(std::move(opened)),
        guard(files, path, connection) {
    begin = connection.prepare("BEGIN IMMEDIATE");
    commit = connection.prepare("COMMIT");
    insert = connection.prepare("INSERT INTO log VALUES(?,?,?,?,?)");
    select_from = connection.prepare(
        "SELECT last, first, commit_index, crc, entries FROM log WHERE last >= ? ORDER BY last");
    delete_from = connection.prepare("DELETE FROM log WHERE last >= ?");
    delete_to = connection.prepare(
        "DELETE FROM log WHERE last IN "
        "(SELECT last FROM log WHERE last <= ? ORDER BY last LIMIT ?)");
    update_meta = connection.prepare(
        "UPDATE meta SET term=?, vote=?, commit_index=?, compacted_index=?, compacted_term=?, "
        "clock_offset_ms=?, crc=? WHERE id=1");
  }

  std::expected<void, std::string> read_meta();
  std::expected<void, std::string> read_entries(std::vector<Entry>& entries);
  std::expected<void, std::string> append_row(const LogRow& row, std::uint64_t crc,
                                              std::vector<Entry>& entries);
  void compare_with_side_file(LoadedLog& loaded);
  void write(const PersistBatch& batch);
  void write_entries(const std::vector<Entry>& entries);
  LogPosition position_at(Index index);
  void cut_from(Index index);
  void insert_row(Index row_first, Index row_last, base::BytesView row_entries);
  void write_meta();
  void delete_compacted();
  void delete_some_compacted();
  void return_free_pages(const sqlite::Space& space);
  void note_durable();
  bool read_in_use();
  void mark_in_use();
  Verified verify_next_rows();
  std::string damaged(std::string_view what) const {
    return sqlite::describe_damage(path, format, what);
  }
  template <class Work>
  void or_poison(Work work);

  sqlite::FileSystem& files;
  fs::path path;
  sqlite::Connection connection;
  sqlite::FileGuard guard;
  sqlite::Statement begin, commit, insert, select_from, delete_from, delete_to, update_meta;
  base::Bytes row_bytes;  // of the row that is being written; kept for its memory
  std::optional<SideFile> side_file;  // from load() on
  // Set while acknowledged entries are missing: the side file keeps saying so until the log has
  // reached this position again, across restarts.
  std::optional<LogPosition> regressed_from;

  Meta meta;
  LogPosition last;    // compacted where the log is empty
  bool has_old_rows = true;  // there may be some that a compaction has left
  bool had_only_main_file = false;  // Neither a write-ahead log nor a side file was found.
  bool was_in_use = false;          // The previous process did not close the store.
  bool is_marked_in_use = false;    // This process has set the mark.
  Index verified;                   // The current verification has read the log up to here.
  std::string poison;  // why nothing works any more
};

// ---- making and opening ----

std::expected<void, std::string> LogStore::create(sqlite::FileSystem& files,
                                                  const fs::path& directory,
                                                  const Identity& identity) {
  const fs::path path = path_in(directory);
  if (exists(files, directory))
    return std::unexpected(
        fmt::format("{}: the data directory already contains the Raft log of a node, "
                    "or part of one. A Raft log is never overwritten. Use another "
                    "data directory, or move this directory away.",
                    path.string()));
  try {
    if (!sqlite::create_database(files, path, format,
                                 schema + insert_meta(Meta{identity, {}, {}, {}})))
      return std::unexpected(fmt::format("{}: already exists.", path.string()));
    return {};
  } catch (const sqlite::Error& error) {
    return std::unexpected(sqlite::describe(path, format, error));
  } catch (const std::system_error& error) {
    return std::unexpected(std::string(error.what()));
  }
}

bool LogStore::exists(sqlite::FileSystem& files, const fs::path& directory) {
  const fs::path path = path_in(directory);
  try {
    // Each of these says that a log was here: a new one must not take its place unnoticed.
    return files.exists(path) || files.exists(sqlite::with_suffix(path, "-wal")) ||
           files.exists(SideFile::path_in(directory));
  } catch (const std::system_error&) {
    return true;
  }
}

std::expected<std::unique_ptr<LogStore>, std::string> LogStore::open(sqlite::FileSystem& files,
                                                                     const fs::path& directory) {
  const fs::path path = path_in(directory);
  try {
    if (!files.exists(path) && exists(files, directory))
      return std::unexpected(sqlite::describe_damage(
          path, format,
          "is missing, but other files in the data directory show that this Raft log "
          "existed"));
    const fs::path wal = sqlite::with_suffix(path, "-wal");
    const bool has_only_main_file = !files.exists(SideFile::path_in(directory)) &&
                                    (!files.exists(wal) || files.file_size(wal) == 0);
    auto connection = sqlite::open_database(files, path, format);
    if (!connection) return std::unexpected(connection.error());
    auto implementation = std::make_unique<Implementation>(files, path, *std::move(connection));
    implementation->had_only_main_file = has_only_main_file;
    TRY_VOID(implementation->read_meta());
    return std::unique_ptr<LogStore>(new LogStore(std::move(implementation)));
  } catch (const sqlite::Error& error) {
    return std::unexpected(sqlite::describe(path, format, error));
  } catch (const std::system_error& error) {
    return std::unexpected(std::string(error.what()));
  }
}

LogStore::LogStore(std::unique_ptr<Implementation> implementation)
    : implementation_(std::move(implementation)) {}

LogStore::~LogStore() {
  Implementation& self = *implementation_;
  if (!self.poison.empty() || self.regressed_from) return;
  if (!self.is_marked_in_use && !self.was_in_use) return;
  try {
    self.guard.check();
    self.connection.execute("DELETE FROM in_use");
  } catch (const std::exception&) {
    // The mark stays, as it does after a crash.
  }
}

const Identity& LogStore::identity() const { return implementation_->meta.identity; }

std::optional<LogPosition> LogStore::lost() const { return implementation_->regressed_from; }

// The table `in_use` has a row from the first write of a process until it closes the store. The row
// tells a start that raft.db is incomplete without its write-ahead log. Earlier versions ignore it.
bool LogStore::Implementation::read_in_use() {
  return connection.integer("SELECT count(*) FROM sqlite_schema WHERE name = 'in_use'") > 0 &&
         connection.integer("SELECT count(*) FROM in_use") > 0;
}

void LogStore::Implementation::mark_in_use() {
  files.sync_directory(path.parent_path());  // The side file must exist whenever the mark does.
  connection.execute("BEGIN IMMEDIATE; CREATE TABLE IF NOT EXISTS in_use(id INTEGER PRIMARY KEY); "
                     "INSERT OR IGNORE INTO in_use VALUES(1); COMMIT");
  guard.checkpoint();
  is_marked_in_use = true;
}

std::expected<void, std::string> LogStore::Implementation::read_meta() {
  sqlite::Statement row = connection.prepare(
      "SELECT cluster_id, node_id, incarnation, term, vote, commit_index, "
      "compacted_index, compacted_term, clock_offset_ms, crc FROM meta WHERE id=1");
  if (!row.step())
    return std::unexpected(
        damaged("is damaged (the record that holds the node id and the Raft term is missing)"));
  meta.identity = {row.number(0), NodeId(row.number(1)), row.number(2)};
  meta.hard_state = {Term(row.number(3)), NodeId(row.number(4)), Index(row.number(5))};
  meta.compacted = {Index(row.number(6)), Term(row.number(7))};
  if (!row.is_null(8)) meta.clock_offset_ms = static_cast<std::int64_t>(row.number(8));
  if (row.number(9) != meta.crc())
    return std::unexpected(
        damaged("is damaged (the record that holds the node id and the Raft term has a wrong "
                "checksum)"));
  return {};
}

// ---- loading ----

std::expected<LoadedLog, std::string> LogStore::load() {
  Implementation& self = *implementation_;
  ASSERT_MSG(!self.side_file, "load() twice");
  try {
    LoadedLog loaded;
    TRY_VOID(self.read_entries(loaded.entries));
    if (self.meta.hard_state.commit > self.last.index)
      return std::unexpected(self.damaged(
          fmt::format("is damaged (the log ends at entry {}, but entry {} is committed)",
                      self.last.index.value(), self.meta.hard_state.commit.value())));
    self.was_in_use = self.read_in_use();
    loaded.is_end_unknown = self.was_in_use && self.had_only_main_file;
    if (loaded.is_end_unknown) {
      // No side file is created, so the next start finds the same.
      self.poison =
          self.damaged("was not closed cleanly, and raft.db-wal and raft.last are missing");
    } else {
      self.side_file.emplace(self.files, self.path.parent_path(), self.meta.identity);
      self.compare_with_side_file(loaded);
      // The process before may have died between a commit and this.
      self.note_durable();
    }
    if (loaded.regressed) {  // a power cut must not make the node forget that it lost something
      self.side_file->sync();
      self.files.sync_directory(self.path.parent_path());
    }
    self.connection.checkpoint_on_close(true);
    loaded.identity = self.meta.identity;
    loaded.hard_state = self.meta.hard_state;
    // A snapshot may have come without a hard state; what it replaces is committed.
    loaded.hard_state.commit = std::max(loaded.hard_state.commit, self.meta.compacted.index);
    loaded.compacted = self.meta.compacted;
    loaded.clock_offset_ms = self.meta.clock_offset_ms;
    return loaded;
  } catch (const sqlite::Error& error) {
    return std::unexpected(sqlite::describe(self.path, format, error));
  } catch (const std::system_error& error) {
    return std::unexpected(std::string(error.what()));
  }
}

std::expected<void, std::string> LogStore::Implementation::read_entries(
    std::vector<Entry>& entries) {
  last = meta.compacted;
  select_from.start((meta.compacted.index + 1).value());
  std::expected<void, std::string> read;
  while (read.has_value() && select_from.step()) {
    const LogRow row{Index(select_from.number(1)), Index(select_from.number(0)),
                     Index(select_from.number(2)), select_from.blob(4)};
    if (auto added = append_row(row, select_from.number(3), entries); !added)
      read =
          std::unexpected(damaged(fmt::format("is damaged (log entries {} to {}: {})",
                                              row.first.value(), row.last.value(), added.error())));
  }
  select_from.reset();
  return read;
}

// Adds what the row has of the log, which ends at `last`.
std::expected<void, std::string> LogStore::Implementation::append_row(const LogRow& row,
                                                                      std::uint64_t crc,
                                                                      std::vector<Entry>& entries) {
  if (row.crc(meta.identity.cluster_id) != crc) return std::unexpected("wrong checksum");
  auto decoded = decode(row);
  if (!decoded) return std::unexpected("the entries cannot be decoded");
  // A compaction may have ended within the first row; otherwise none has what another one has.
  const bool begins_log = entries.empty() && row.first <= last.index;
  if (!begins_log && row.first != last.index + 1)
    return std::unexpected(
        fmt::format("the entries do not follow the previous log entry, {}", last.index.value()));
  for (Entry& entry : *decoded) {
    if (entry.index <= meta.compacted.index) continue;
    if (entry.term < last.term)
      return std::unexpected(
          fmt::format("entry {} has a lower term than the previous entry", entry.index.value()));
    last = {entry.index, entry.term};
    entries.push_back(std::move(entry));
  }
  meta.hard_state.commit = std::max(meta.hard_state.commit, row.commit);
  return {};
}

void LogStore::Implementation::compare_with_side_file(LoadedLog& loaded) {
  const std::optional<SideFile::Content> side = side_file->read();
  if (!side) return;
  loaded.side_file_last = side->last;
  // A vote that was given is given: forgotten here, it would be given again to another candidate.
  HardState& hard_state = meta.hard_state;
  if (side->term > hard_state.term ||
      (side->term == hard_state.term && side->vote && !hard_state.vote)) {
    hard_state.term = side->term;
    hard_state.vote = side->vote;
    begin.run();
    write_meta();
    commit.run();
  }
  const Index index = side->last.index;
  bool regressed = index > last.index && !up_to_date(last, side->last);
  // Of two entries at an index the one of the later term is the later one: where the log has that,
  // it is the side file that is late.
  if (index <= last.index && index > meta.compacted.index)
    regressed = loaded.entries[index - meta.compacted.index - 1].term < side->last.term;
  if (!regressed) return;
  loaded.regressed = true;
  regressed_from = side->last;
}

// ---- writing ----

// The one place that turns a failure into the end of this store.
template <class Work>
void LogStore::Implementation::or_poison(Work work) {
  if (!poison.empty()) throw StorageFailure(poison);
  try {
    work();
  } catch (const sqlite::Error& error) {
    poison = sqlite::describe(path, format, error);
  } catch (const std::system_error& error) {
    poison = error.what();
  } catch (const sqlite::FileLost& error) {
    poison = error.what();
  } catch (const DamagedRow& error) {
    poison = damaged(error.what());
  }
  if (!poison.empty()) throw StorageFailure(poison);
}

void LogStore::persist(const PersistBatch& batch) {
  ASSERT_MSG(implementation_->side_file || !implementation_->poison.empty(),
             "persist() before load()");
  if (batch.empty()) return;
  implementation_->or_poison([&] { implementation_->write(batch); });
}

std::optional<sqlite::Space> LogStore::space() const {
  try {
    return implementation_->files.space(implementation_->path.parent_path());
  } catch (const std::system_error&) {
    return std::nullopt;
  }
}

void LogStore::return_free_pages() {
  Implementation& self = *implementation_;
  // A store that has found a loss must leave the evidence as it is.
  if (!self.poison.empty() || self.regressed_from) return;
  const auto disk = space();
  if (!disk) return;
  self.or_poison([&] {
    try {
      self.return_free_pages(*disk);
    } catch (const sqlite::Error& error) {
      // Another program may have taken the room since it was measured.
      if (!sqlite::is_disk_full(error)) throw;
      if (self.connection.in_transaction()) self.connection.execute("ROLLBACK");
    }
  });
}

void LogStore::Implementation::return_free_pages(const sqlite::Space& space) {
  const auto bytes_of = [this](std::string_view pages) {
    return static_cast<std::uint64_t>(connection.integer(pages) *
                                      connection.integer("PRAGMA page_size"));
  };
  // A disk that is not low can still lack the room for a backup.
  const std::uint64_t file_bytes = bytes_of("PRAGMA page_count");
  if (space.free_bytes >= std::max(2 * sqlite::reserve_bytes(space), file_bytes)) return;
  // A checkpoint first appends the pages that exist only in the write-ahead log. Only then is that
  // log overwritten from its beginning.
  const std::uint64_t growth = file_bytes - std::min(file_bytes, files.file_size(path));
  if (growth > space.free_bytes) return;
  const std::uint64_t room =
      space.free_bytes - growth + files.file_size(sqlite::with_suffix(path, "-wal"));
  if (room < 2 * vacuum_margin_bytes) return;
  if (has_old_rows) delete_some_compacted();
  const std::uint64_t unused = bytes_of("PRAGMA freelist_count");
  const std::uint64_t used = bytes_of("PRAGMA page_count") - unused;
  // Each page of the write-ahead log also has a header.
  if (has_old_rows || unused < std::max(used, vacuum_margin_bytes) || used > vacuumed_bytes_max ||
      used + used / 64 + vacuum_margin_bytes > room)
    return;
  guard.checkpoint();
  if (!is_marked_in_use) mark_in_use();
  connection.execute("VACUUM");
  guard.after_commit();
  guard.checkpoint();
  connection.execute("PRAGMA wal_checkpoint(TRUNCATE)");
}

void LogStore::Implementation::delete_some_compacted() {
  for (int count = 0; has_old_rows && count < deletions_per_step_max; ++count) {
    guard.checkpoint();
    if (!is_marked_in_use) mark_in_use();
    delete_compacted();
    guard.after_commit();
  }
}

void LogStore::checkpoint_if_due() {
  Implementation& self = *implementation_;
  if (self.connection.wal_pages() >= self.files.tuning().raft_wal_pages_max) checkpoint();
}

void LogStore::checkpoint() {
  implementation_->or_poison([&] { implementation_->guard.checkpoint(); });
}

void LogStore::check_files() {
  implementation_->or_poison([&] { implementation_->guard.check(); });
}

LogStore::Verified LogStore::verify_next_rows() {
  Verified found;
  implementation_->or_poison([&] {
    try {
      found = implementation_->verify_next_rows();
    } catch (const sqlite::Error& error) {
      if (!sqlite::is_corruption(error)) throw;
      found.damage = error.what();
    }
    implementation_->select_from.reset();
  });
  return found;
}

LogStore::Verified LogStore::Implementation::verify_next_rows() {
  if (verified == Index()) connection.forget_cached_pages();
  verified = std::max(verified, meta.compacted.index);
  select_from.start((verified + 1).value());
  for (std::size_t rows = 0, bytes = 0; verified < last.index; ++rows) {
    if (rows == verified_rows_max || bytes >= verified_bytes_max) return {};
    if (!select_from.step() || Index(select_from.number(1)) > verified + 1)
      return {false, fmt::format("log entry {} is missing", verified.value() + 1)};
    const LogRow row{Index(select_from.number(1)), Index(select_from.number(0)),
                     Index(select_from.number(2)), select_from.blob(4)};
    if (row.crc(meta.identity.cluster_id) != select_from.number(3))
      return {false, fmt::format("log entry {} has a wrong checksum", verified.value() + 1)};
    verified = row.last;
    bytes += row.entries.size();
  }
  verified = Index();
  return {true, {}};
}

void LogStore::Implementation::write(const PersistBatch& batch) {
  if (!is_marked_in_use) mark_in_use();
  const bool cuts_end =
      (!batch.entries.empty() && batch.entries.front().index <= last.index) ||
      (batch.snapshot && batch.snapshot->last.index < last.index);
  if (cuts_end && !regressed_from) {  // see side_file.hpp
    const Index kept = batch.snapshot ? batch.snapshot->last.index
                                      : batch.entries.front().index - 1;
    side_file->write({position_at(kept), meta.hard_state.term, meta.hard_state.vote});
    side_file->sync();
  }
  begin.run();
  if (batch.snapshot) {
    delete_from.run(std::uint64_t{0});
    meta.compacted = last = batch.snapshot->last;
    has_old_rows = false;
  }
  const HardState before = meta.hard_state;
  if (batch.hard_state) {
    ASSERT(batch.hard_state->term >= before.term);
    meta.hard_state = *batch.hard_state;
  }
  if (!batch.entries.empty()) write_entries(batch.entries);
  ASSERT(!batch.hard_state || batch.hard_state->commit <= last.index);
  // One that a snapshot in the same batch has overtaken is no news.
  if (batch.compacted && batch.compacted->index > meta.compacted.index) {
    ASSERT(batch.compacted->index <= last.index);
    meta.compacted = *batch.compacted;
    has_old_rows = true;
  }
  if (batch.clock_offset_ms) meta.clock_offset_ms = batch.clock_offset_ms;
  // What a row of the log says of the commit index needs no page of its own.
  const bool is_commit_in_row = !batch.entries.empty() && meta.hard_state.term == before.term &&
                                meta.hard_state.vote == before.vote;
  if (batch.snapshot || batch.compacted || batch.clock_offset_ms ||
      (batch.hard_state && !is_commit_in_row))
    write_meta();
  delete_compacted();
  commit.run();
  guard.after_commit();
  note_durable();
}

void LogStore::Implementation::write_entries(const std::vector<Entry>& entries) {
  const Index first = entries.front().index;
  ASSERT(first > meta.compacted.index && first <= last.index + 1);
  if (first <= last.index) cut_from(first);
  Index row_first = first;
  row_bytes.clear();
  for (std::size_t i = 0; i < entries.size(); ++i) {
    ASSERT(entries[i].index == first + i);
    append_entry(row_bytes, entries[i]);
    if (row_bytes.size() < row_bytes_max && i + 1 < entries.size()) continue;
    insert_row(row_first, first + i, row_bytes);
    row_bytes.clear();
    row_first = first + i + 1;
  }
  if (row_bytes.capacity() > row_memory_max) row_bytes = {};
  last = {entries.back().index, entries.back().term};
}

// Returns the position of an entry, or the beginning of the log if no intact row has that entry.
LogPosition LogStore::Implementation::position_at(Index index) {
  LogPosition position = meta.compacted;
  select_from.start(index.value());
  if (index > position.index && select_from.step()) {
    const LogRow row{Index(select_from.number(1)), Index(select_from.number(0)),
                     Index(select_from.number(2)), select_from.blob(4)};
    const bool is_intact = row.crc(meta.identity.cluster_id) == select_from.number(3);
    if (const auto entries = decode(row); entries && is_intact && row.first <= index)
      position = {index, entries->at(index - row.first).term};
  }
  select_from.reset();
  return position;
}

// What of the log is before `index` stays: also of the row that has it.
void LogStore::Implementation::cut_from(Index index) {
  select_from.start(index.value());
  ASSERT(select_from.step());
  const LogRow row{Index(select_from.number(1)), Index(select_from.number(0)),
                   Index(select_from.number(2)), select_from.blob(4)};
  const bool is_intact = row.crc(meta.identity.cluster_id) == select_from.number(3);
  const bool keeps_part = row.first < index;
  if (is_intact && keeps_part) row_bytes = row.entries.substr(0, bytes_before(row, index));
  select_from.reset();
  if (!is_intact) throw DamagedRow("is damaged (a stored log entry has a wrong checksum)");
  delete_from.run(index.value());
  if (keeps_part) insert_row(row.first, index - 1, row_bytes);
}

void LogStore::Implementation::insert_row(Index row_first, Index row_last,
                                          base::BytesView row_entries) {
  const LogRow row{row_first, row_last, meta.hard_state.commit, row_entries};
  insert.run(row.last.value(), row.first.value(), row.commit.value(),
             std::uint64_t{row.crc(meta.identity.cluster_id)}, Blob{row.entries});
}

void LogStore::Implementation::write_meta() {
  update_meta.run(meta.hard_state.term.value(), meta.hard_state.vote.value(),
                  meta.hard_state.commit.value(), meta.compacted.index.value(),
                  meta.compacted.term.value(), meta.clock_offset_ms, std::uint64_t{meta.crc()});
}

void LogStore::Implementation::delete_compacted() {
  if (!has_old_rows) return;
  delete_to.run(meta.compacted.index.value(), deleted_rows_max);
  has_old_rows = connection.changes() == static_cast<std::int64_t>(deleted_rows_max);
}

void LogStore::Implementation::note_durable() {
  const bool has_recovered = regressed_from && up_to_date(last, *regressed_from);
  if (has_recovered) regressed_from.reset();
  side_file->write({regressed_from.value_or(last), meta.hard_state.term, meta.hard_state.vote});
  if (has_recovered) side_file->sync();  // see side_file.hpp
}

}  // namespace raft
