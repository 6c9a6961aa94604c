// What the thread of StateStore does: fills and commits transactions, copies snapshots and backups
// in between.
// It has no thread and no clock of its own (task_queue.hpp); results leave by `post`.
#pragma once

#include <array>
#include <chrono>
#include <deque>
#include <optional>
#include <variant>
#include <vector>

#include "state/checks/row_scan.hpp"
#include "state/copies/copy_check.hpp"
#include "state/copies/receiver.hpp"
#include "state/copies/snapshot.hpp"
#include "state/database/database.hpp"
#include "state/state_store.hpp"

namespace state {

// How long a commit may wait for more to write with it: fsyncs here compete with those of raft.db,
// which clients wait for, and a page that many entries change is written once. What is lost in a
// crash is applied again from the log.
inline constexpr std::chrono::milliseconds commit_delay{250};
// A commit is also due after this many changes.
inline constexpr std::size_t changes_per_delay_max = 20'000;
// Under load, a due commit is postponed up to these limits, because random releases change most
// pages of the indexes again and again. They bound the write-ahead log, the length of a commit and
// the replay after a crash.
inline constexpr std::chrono::seconds transaction_time_max{10};
inline constexpr std::size_t changes_per_commit_max = 200'000;
// This part of a commit's time does not count as a stall.
inline constexpr std::chrono::microseconds commit_time_per_change{20};
// The disk must have this much room for the write-ahead log of such a transaction.
inline constexpr std::uint64_t busy_transaction_bytes = 512 << 20;
// The larger page cache is freed this long after the load has ended.
inline constexpr std::chrono::seconds cache_release_delay{5};

// How often what is too old is looked for, and how much of it goes in one step, of some
// milliseconds; the next step waits, so that appends and queries have most of the time.
inline constexpr std::chrono::seconds forget_interval{60};
inline constexpr std::size_t forget_rows_max = 500;
inline constexpr std::chrono::milliseconds forget_delay{50};
// To keep up under load, a step deletes as many rows as changes have arrived, up to this number.
inline constexpr std::size_t forget_rows_under_load_max = 5000;

// A file of this size is verified in about a fifth of a second (worker_verification.cpp).
inline constexpr std::uint64_t verified_in_place_bytes_max = 8 << 20;
inline constexpr std::size_t verified_rows_per_step = 5000;
inline constexpr std::string_view verification_file = "verified.db";

// An idle node notices within this time that its files are gone.
inline constexpr std::chrono::seconds file_check_interval{1};
// One step of the background verification is short, because appends and queries wait for it.
inline constexpr std::size_t scan_rows_per_step = 500;
// How often the worker looks whether the verification of a copy has finished.
inline constexpr std::chrono::milliseconds copy_check_poll_interval{10};

// backup-1.db and so on, which a crash may leave.
std::filesystem::path backup_path(const std::filesystem::path& directory, std::size_t slot);

class Worker {
 public:
  struct Append {
    ipam::Counters counters;
    Position position;
    ipam::SharedChanges changes;
  };
  // Where the database has failed, `failed` is called instead of `run` (if there is one), also
  // where `run` itself throws.
  struct Job {
    std::function<void(Worker&)> run;
    std::function<void(Worker&, const std::string& reason)> failed;
  };
  using Task = std::variant<Append, Job>;

  Worker(sqlite::FileSystem& files, std::filesystem::path directory,
         std::unique_ptr<Database> database, Post post, OnFailure on_failure, Execution execution);

  // `now` never goes back.
  void perform(Task task, Moment now);
  // To be called after tasks, and when next_due() has come: commits what has waited long enough,
  // copies some pages.
  void advance(Moment now);
  // nullopt: nothing to be done before the next task.
  std::optional<Moment> next_due() const;
  // A commit is due: until then, appends may wait for each other.
  bool has_open_transaction() const {
    return database_ && poison_.empty() && database_->in_transaction();
  }
  // Returns how much longer than usual the next step may take, because it may be a large commit.
  Moment::duration commit_allowance() const {
    return commit_time_per_change * static_cast<std::int64_t>(open_changes_);
  }
  // The end: commits, gives up the copies that are being made, and deletes the backups.
  void finish();

  // Calls `done(value)` by `post`.
  template <class Value>
  void deliver(std::function<void(Value)> done, Value value) {
    auto shared = std::make_shared<Value>(std::move(value));  // std::function wants copies
    post_([done = std::move(done), shared] { done(std::move(*shared)); });
  }

  // ---- from Job::run ----
  // How long history is kept, by the replicated clock; 0: for ever.
  void keep_history(ipam::TimeMs retention) { history_retention_ = retention; }
  Database& database() { return *database_; }
  void commit();
  void set_durable_listener(std::function<void(std::uint64_t)> listener) {
    durable_listener_ = std::move(listener);
  }
  void set_progress_listener(std::function<void(std::uint64_t)> listener) {
    progress_listener_ = std::move(listener);
  }
  void set_problem_listeners(ProblemListeners listeners) { listeners_ = std::move(listeners); }
  void watch_files(const WatchSchedule& schedule);
  std::expected<ipam::HistoryAnswer, std::string> query(const ipam::HistoryQuery& query);
  using Answered = std::function<void(std::expected<ipam::HistoryAnswer, std::string>)>;
  void start_verification(Answered done);
  void cancel_verifications();
  using SnapshotDone = std::function<void(std::expected<StateStore::SnapshotFile, std::string>)>;
  void start_snapshot(SnapshotDone done);
  std::expected<base::Bytes, std::string> read_snapshot(std::uint64_t offset, std::size_t size);
  void delete_snapshot();
  using BackupDone =
      std::function<void(std::expected<StateStore::Backup, StateStore::BackupFailure>)>;
  void start_backup(BackupDone done);
  std::expected<base::Bytes, std::string> read_backup(std::uint64_t number, std::uint64_t offset,
                                                      std::size_t size);
  void delete_backup(std::uint64_t number);
  bool begin_receive(std::uint64_t total_bytes);
  void drop_received() { receiver_.reset(); }
  bool write_chunk(std::uint64_t offset, base::BytesView data);
  std::expected<Loaded, std::string> install(const Position& expected);

 private:
  void perform_one(Append append, Moment now);
  void perform_one(Job job, Moment now);
  void time_new_transaction();
  void commit_if_due(Moment now);
  void commit_or_postpone();
  void release_cache_if_due();
  bool has_upkeep() const;
  void forget_if_due(Moment now);
  bool index_older_entries();
  bool has_room(std::uint64_t bytes) const;
  bool refuse_received(std::string_view cause);

  void set_damage(std::string what);
  void survive_damage(const std::runtime_error& error);
  bool is_repeatable() const;
  void prepare_to_read();
  void repeat_transaction();
  void open_database();
  void watch_if_due();
  void poll_structure_check(bool is_closing);
  void scan_if_due();

  void begin_verification();
  void verify_without_copy();
  void continue_verification();
  void finish_verification(const std::expected<ipam::Verification, std::string>& found);
  void fail_verifications(const std::string& reason);

  static constexpr std::uint64_t verification_copy = UINT64_MAX;
  // A copy that is asked for; the first one is being made, the others wait.
  struct CopyRequest {
    std::uint64_t number = 0;  // of a backup; 0: the snapshot; or verification_copy
    std::filesystem::path path;
    SnapshotDone snapshot_done;
    BackupDone backup_done;
  };
  void start_copy(CopyRequest request);
  void begin_copy();
  void continue_copy();
  void finish_copy();
  void fail_copy(std::size_t at, StateStore::BackupFailure failure);
  void fail_copies(const std::string& reason);
  void finish_snapshot_check();
  void fail_unchecked_snapshot(std::string_view reason);

  template <class Work>
  void or_poison(Work work);

  sqlite::FileSystem& files_;
  const std::filesystem::path directory_;
  const Post post_;
  const OnFailure on_failure_;
  const Execution execution_;
  const Migrations migrations_;

  std::unique_ptr<Database> database_;
  std::function<void(std::uint64_t)> durable_listener_, progress_listener_;
  std::string poison_;  // why nothing works any more
  Moment now_;          // The time of the current task or advance().
  std::vector<Append> uncommitted_;  // The open transaction, while is_repeatable().
  std::size_t open_changes_ = 0;
  std::size_t recent_changes_ = 0;  // These have arrived since the deadline was set.
  std::size_t postponements_ = 0;   // These have happened since the last step of the scan.
  Moment transaction_began_;
  Moment commit_deadline_;
  std::optional<Moment> cache_release_due_;
  ipam::TimeMs history_retention_ = 0;
  Moment forget_due_;
  std::size_t changes_since_forget_ = 0;
  bool has_cut_rows_;  // Rows before the cut of the audit log may be left.
  std::deque<CopyRequest> copies_;
  std::optional<SnapshotCopy> copy_;  // of copies_.front(), once it is begun
  struct UncheckedSnapshot {
    StateStore::SnapshotFile file;
    SnapshotDone done;
    std::unique_ptr<CopyCheck> check;
  };
  std::optional<UncheckedSnapshot> unchecked_;  // It is copied, and is being verified.
  struct Verifying {
    std::vector<Answered> waiting;
    std::unique_ptr<CopyCheck> check;  // once the copy is made
    bool scans_rows = false;           // because there is no copy
    std::optional<RowScan> scan;
  };
  std::optional<Verifying> verifying_;
  std::vector<Answered> next_verifiers_;
  std::unique_ptr<sqlite::File> snapshot_;
  struct BackupSlot {
    std::uint64_t number = 0;  // 0: it is free
    std::unique_ptr<sqlite::File> file;  // once it is verified
    std::unique_ptr<CopyCheck> check;    // The fields below are valid while this is set.
    StateStore::Backup made;
    BackupDone done;
  };
  std::filesystem::path path_of(const BackupSlot& slot) const;
  void finish_backup_check(BackupSlot& slot);
  void fail_unchecked_backup(BackupSlot& slot, StateStore::BackupFailure failure);
  BackupSlot* slot_of(std::uint64_t number);
  void free_slot(BackupSlot& slot);
  std::array<BackupSlot, backups_max> backups_;
  std::uint64_t next_backup_ = 1;
  std::optional<Receiver> receiver_;

  ProblemListeners listeners_;
  bool is_damaged_ = false;
  std::optional<WatchSchedule> schedule_;
  Moment watch_due_;
  Moment structure_due_;
  std::optional<RowScan> scan_;
  Moment scan_due_;   // The next step.
  Moment next_scan_;  // The start of the scan after the current one.
};

}  // namespace state
