// state.db: the applied state on disk, which is also the snapshot and the backup. One connection on
// a thread of its own; the io thread only queues work and gets completions posted back by the
// executor function handed in.
//
// The writer follows the change stream behind the applied state, in large transactions. Queries run
// on the same thread behind the changes queued before them, so they see all that was applied when
// they were asked.
#pragma once

#include <chrono>
#include <cstdint>
#include <expected>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/log.hpp"
#include "ipam/model/change.hpp"
#include "ipam/model/history.hpp"
#include "ipam/state_machine.hpp"
#include "sqlite/file_system.hpp"
#include "state/database/loaded.hpp"
#include "state/tables/migrations.hpp"

namespace state {

// Runs the function on the io thread; may be called from any thread.
using Post = std::function<void(std::function<void()>)>;

// An error is a text for the log and /health: the database can no longer be trusted, the node
// stops.
using OnFailure = std::function<void(std::string)>;

// A point of a clock that never goes back.
using Moment = std::chrono::steady_clock::time_point;

// Backups that exist at once, each as large as state.db on the same disk: what one operator and one
// job on a timer take.
inline constexpr std::size_t backups_max = 2;

// When the store verifies its rows in the background.
struct WatchSchedule {
  // A start does not read history and the audit log, so the first scan follows soon.
  Moment::duration first_scan_delay = std::chrono::minutes(1);
  Moment::duration scan_interval = std::chrono::hours(24);
  Moment::duration step_delay = std::chrono::milliseconds(100);
  // If the start has not checked the structure, that begins after most local commands have ended.
  Moment::duration structure_delay = std::chrono::seconds(1);
};

// Problems that the store survives. Each listener may be empty, and is called on the io thread.
struct ProblemListeners {
  // A query, a scan or the check of a snapshot has found this damage in state.db. An empty string
  // means that the file was replaced by a snapshot or verified as intact.
  std::function<void(std::string)> on_damage;
  // A snapshot cannot be stored. The string gives the cause and the next step.
  std::function<void(std::string)> on_receive_failure;
};

class StateStore {
 public:
  // Opens `directory`/state.db, makes it where there is none, and reads it whole. An unfinished
  // received snapshot is deleted. The error names the file, what is wrong and what to do.
  // `files` and `migrations` outlive the store. Opening never migrates the file.
  static std::expected<std::unique_ptr<StateStore>, std::string> open(
      sqlite::FileSystem& files, const std::filesystem::path& directory, Post post,
      OnFailure on_failure, Execution execution = Execution::thread,
      Migrations migrations = known_migrations());
  // Valid once, after open().
  Loaded take_loaded();

  ~StateStore();  // writes what is queued, then joins the thread

  // Execution::caller only: does what is queued, and what is due at `now`. Says when it has to be
  // called again at the latest; nullopt: after the next call of something below.
  std::optional<Moment> perform_due(Moment now);

  // Everything below is called on the io thread, and its callbacks run there (by `post`), in the
  // order of the calls except where snapshots take their time. After a failure (OnFailure, once)
  // those that carry a std::expected or a bool get the failure, the others are not called any more.

  // Queues what one entry changed, in the order of the log, each once. on_durable() says when it is
  // on disk: 250 ms later, or some seconds under load (worker.hpp), unless flush() hurries it.
  // `position` is as of this entry (its configuration is empty where it did not change).
  void append(const ipam::Counters& counters, Position position, ipam::SharedChanges changes);
  // Entries and their changes that the thread has not yet taken up; the node refuses proposals
  // beyond a limit.
  std::size_t queued_changes() const;
  // How long the thread has been working without finishing a task or a step, or 0 if it is idle. A
  // migration and the installation of a snapshot are one task each.
  std::chrono::milliseconds stall() const;
  // Commits all that was queued before it. `done` gets the durable index.
  using Flushed = std::expected<std::uint64_t, std::string>;
  void flush(std::function<void(Flushed index)> done);
  // Called (posted) after each commit with the durable index.
  void on_durable(std::function<void(std::uint64_t index)> listener);
  // Called (posted) with the last written index whenever a commit is postponed.
  void on_progress(std::function<void(std::uint64_t index)> listener);

  void on_problems(ProblemListeners listeners);
  // From now on, the store checks every second that its files are in place, and slowly verifies all
  // rows on this schedule.
  void watch_files(const WatchSchedule& schedule = {});

  // VerifyQuery takes its time beside the other work. A query that reads a damaged row
  // or page fails, and the store keeps running.
  void query(ipam::HistoryQuery query,
             std::function<void(std::expected<ipam::HistoryAnswer, std::string>)> done);
  // Fails every VerifyQuery that has not finished, and stops its work.
  void cancel_verifications();

  // How long history is kept, by the replicated clock: rows that were replaced, networks and VRFs
  // that were deleted, allocations that ended. 0, as before the first call: for ever. What is older
  // goes little by little, and so does everything before the cut of the audit log.
  void keep_history(ipam::TimeMs retention);

  // ---- snapshots ----
  struct SnapshotFile {
    std::filesystem::path path;
    Position position;
    std::uint64_t bytes = 0;
  };
  // A copy of the database as of one index, in a file of its own (snapshot.db) that the caller
  // deletes with delete_snapshot(). At most one exists at a time: a finished one is replaced, and
  // while one is being made another is refused. Where the disk is full only the copy fails. One
  // copy is made after the other, snapshots and backups in the order of the calls. A snapshot is
  // then verified completely, and fails if it is damaged.
  void make_snapshot(std::function<void(std::expected<SnapshotFile, std::string>)> done);
  // Fewer bytes than `size` at its end, none behind it.
  void read_snapshot(std::uint64_t offset, std::size_t size,
                     std::function<void(std::expected<base::Bytes, std::string>)> done);
  void delete_snapshot();

  // ---- backups ----
  struct Backup {
    std::uint64_t number = 0;  // names it below
    Position position;
    std::uint64_t digest = 0;  // ipam::Counters::digest as of `position`
    std::uint64_t bytes = 0;
    std::uint32_t checksum = 0;  // The CRC32C of all bytes.
    std::uint64_t rows = 0;      // The number of rows that were verified.
  };
  struct BackupFailure {
    enum class Reason : std::uint8_t { too_many, no_room, damaged, failed };
    Reason reason = Reason::failed;
    std::string text;
  };
  // A verified copy like a snapshot, which includes all that was appended before the call, in
  // a file that the caller deletes with delete_backup(). At most backups_max exist or are being
  // made. Installing a received snapshot fails those that are being made.
  void make_backup(std::function<void(std::expected<Backup, BackupFailure>)> done);
  // As read_snapshot().
  void read_backup(std::uint64_t number, std::uint64_t offset, std::size_t size,
                   std::function<void(std::expected<base::Bytes, std::string>)> done);
  void delete_backup(std::uint64_t number);

  // ---- receiving ----
  // Begin, then chunks in order (a repeated one is fine), then install. A begin drops an unfinished
  // one, and is refused where the disk has no room for it.
  void begin_receive(std::uint64_t total_bytes, std::function<void(bool ok)> done);
  void drop_received();  // nobody will install it
  void write_chunk(std::uint64_t offset, base::SharedBytes data, std::function<void(bool ok)> done);
  // Checks the received file (every row, position equal to the one given; an empty configuration
  // is not compared), migrates it, makes it durable, replaces state.db by it (rename and fsync of
  // the directory) and reads it. On an error the old state.db is untouched. Until `done`, no
  // append(): what was queued before is written to the old database.
  void install_received(Position expected,
                        std::function<void(std::expected<Loaded, std::string>)> done);

 private:
  struct Implementation;
  explicit StateStore(std::unique_ptr<Implementation> implementation);
  std::unique_ptr<Implementation> implementation_;
};

}  // namespace state
