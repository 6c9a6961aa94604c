#include "state/worker.hpp"

#include <fmt/format.h>

#include "sqlite/files.hpp"

namespace state {

Worker::Worker(sqlite::FileSystem& files, std::filesystem::path directory,
               std::unique_ptr<Database> database, Post post, OnFailure on_failure,
               Execution execution)
    : files_(files),
      directory_(std::move(directory)),
      post_(std::move(post)),
      on_failure_(std::move(on_failure)),
      execution_(execution),
      migrations_(database->migrations()),
      database_(std::move(database)),
      has_cut_rows_(static_cast<bool>(database_->counters().audit_cut.id)) {}

// ---- the loop ----

void Worker::advance(Moment now) {
  now_ = now;
  or_poison([&] {
    forget_if_due(now);
    commit_if_due(now);
    release_cache_if_due();
    watch_if_due();
  });
  if (!copies_.empty()) continue_copy();
  if (unchecked_ && unchecked_->check->can_finish()) finish_snapshot_check();
  for (BackupSlot& slot : backups_)
    if (slot.check && slot.check->can_finish()) finish_backup_check(slot);
  or_poison([&] {
    if (verifying_) continue_verification();
    if (!verifying_ && !next_verifiers_.empty()) begin_verification();
  });
  if (!poison_.empty() && copies_.empty()) fail_verifications(poison_);
}

std::optional<Moment> Worker::next_due() const {
  if (!copies_.empty() || (verifying_ && !verifying_->check)) return Moment();
  std::optional<Moment> due;
  const auto add = [&due](Moment moment) { due = std::min(due.value_or(moment), moment); };
  if (unchecked_ || verifying_) add(now_ + copy_check_poll_interval);
  for (const BackupSlot& slot : backups_)
    if (slot.check) add(now_ + copy_check_poll_interval);
  if (!database_ || !poison_.empty()) return due;
  if (database_->in_transaction()) add(commit_deadline_);
  if (cache_release_due_) add(*cache_release_due_);
  if (has_upkeep()) add(forget_due_);
  if (schedule_) add(watch_due_);
  if (schedule_ && !database_->in_transaction()) add(scan_due_);
  return due;
}

void Worker::finish() {
  fail_copies("the node is stopping");
  fail_unchecked_snapshot("the node is stopping");
  fail_verifications("the node is stopping");
  for (BackupSlot& slot : backups_) free_slot(slot);
  or_poison([&] {
    commit();
    poll_structure_check(true);
  });
}

// The one place that turns a failure of the database into the end of this store.
template <class Work>
void Worker::or_poison(Work work) {
  if (!poison_.empty()) return;
  try {
    work();
  } catch (const std::exception& error) {
    poison_ = Database::describe(directory_ / "state.db", error);
    post_([on_failure = on_failure_, text = poison_] { on_failure(text); });
  }
}

void Worker::perform(Task task, Moment now) {
  now_ = now;
  std::visit([&](auto&& body) { perform_one(std::move(body), now); }, std::move(task));
}

void Worker::perform_one(Append append, Moment now) {
  or_poison([&] {
    time_new_transaction();
    open_changes_ += 1 + append.changes->size();
    recent_changes_ += 1 + append.changes->size();
    changes_since_forget_ += append.changes->size();
    const std::int32_t format = database_->format();
    if (append.counters.audit_cut.id != database_->counters().audit_cut.id) {
      has_cut_rows_ = true;
      forget_due_ = now;
    }
    database_->append(append.counters, append.position, *append.changes);
    if (database_->format() != format) {  // The scans start again with the new tables.
      scan_.reset();
      if (verifying_) verifying_->scan.reset();
      forget_due_ = now;
    }
    uncommitted_.push_back(std::move(append));
    if (!is_repeatable()) uncommitted_.clear();
    if (recent_changes_ >= changes_per_delay_max) commit_or_postpone();
  });
}

void Worker::perform_one(Job job, Moment) {
  or_poison([&] { job.run(*this); });
  if (!poison_.empty() && job.failed) job.failed(*this, poison_);
}

void Worker::time_new_transaction() {
  if (database_->in_transaction()) return;
  transaction_began_ = now_;
  commit_deadline_ = now_ + commit_delay;
}

void Worker::commit_if_due(Moment now) {
  if (!database_->in_transaction()) return;
  // A step of a copy needs a committed database; otherwise more may come to share the fsync.
  if (!copies_.empty()) return commit();
  if (now >= commit_deadline_) commit_or_postpone();
}

void Worker::commit_or_postpone() {
  const sqlite::Tuning tuning = files_.tuning();
  if (recent_changes_ < tuning.busy_changes_min) return commit();
  cache_release_due_ = now_ + cache_release_delay;
  if (open_changes_ >= changes_per_commit_max ||
      now_ >= transaction_began_ + transaction_time_max || !has_room(busy_transaction_bytes))
    return commit();
  database_->resize_cache(tuning.busy_cache_pages);
  recent_changes_ = 0;
  ++postponements_;
  commit_deadline_ = now_ + commit_delay;
  if (progress_listener_) deliver(progress_listener_, database_->position().index);
}

void Worker::release_cache_if_due() {
  if (!cache_release_due_ || now_ < *cache_release_due_) return;
  cache_release_due_.reset();
  database_->resize_cache(sqlite::usual_cache_pages);
  // The remaining pages are scattered, and would keep the allocator from releasing the others.
  database_->connection().forget_cached_pages();
}

bool Worker::has_upkeep() const {
  return history_retention_ > 0 || has_cut_rows_ ||
         (database_->has_unindexed_entries() && !is_damaged_);
}

void Worker::forget_if_due(Moment now) {
  if (!has_upkeep() || !copies_.empty() || now < forget_due_) return;
  const ipam::TimeMs oldest = history_retention_ > 0 ? database_->now() - history_retention_ : 0;
  const std::size_t rows = std::clamp(std::exchange(changes_since_forget_, 0), forget_rows_max,
                                      forget_rows_under_load_max);
  time_new_transaction();
  bool has_more = (oldest > 0 || has_cut_rows_) && database_->forget_history(oldest, rows);
  has_more = (has_cut_rows_ && database_->forget_audit(rows)) || has_more;
  has_cut_rows_ = has_cut_rows_ && has_more;
  has_more = index_older_entries() || has_more;
  forget_due_ = now + (has_more ? Moment::duration(forget_delay) : forget_interval);
}

void Worker::commit() {
  if (!database_->in_transaction()) return;
  database_->commit();
  uncommitted_.clear();
  open_changes_ = recent_changes_ = 0;
  if (durable_listener_)
    post_([listener = durable_listener_, index = database_->position().index] { listener(index); });
  database_->checkpoint_if_large();
}

// ---- receiving a snapshot ----

bool Worker::begin_receive(std::uint64_t total_bytes) {
  receiver_.reset();
  try {
    if (const sqlite::Space space = files_.space(directory_); !sqlite::has_room(space, total_bytes))
      return refuse_received(fmt::format(
          "the disk has {} MiB free, but needs {} MiB for the snapshot and {} MiB as a reserve",
          space.free_bytes >> 20, (total_bytes >> 20) + 1, sqlite::reserve_bytes(space) >> 20));
    receiver_.emplace(files_, directory_ / "incoming.db", total_bytes);
    return true;
  } catch (const std::system_error& error) {
    return refuse_received(error.what());
  }
}

// Always returns false.
bool Worker::refuse_received(std::string_view cause) {
  receiver_.reset();
  if (listeners_.on_receive_failure)
    deliver(listeners_.on_receive_failure,
            fmt::format("this node needs a snapshot to catch up and cannot store it in {}: {}. "
                        "Free some disk space or enlarge the disk. The leader retries "
                        "automatically.",
                        directory_.string(), cause));
  return false;
}

bool Worker::write_chunk(std::uint64_t offset, base::BytesView data) {
  if (!receiver_) return false;
  try {
    return receiver_->write(offset, data);
  } catch (const std::system_error& error) {  // such as a full disk
    return refuse_received(error.what());
  }
}

std::expected<Loaded, std::string> Worker::install(const Position& expected) {
  if (!receiver_) return std::unexpected(std::string("no snapshot is being received"));
  auto loaded = receiver_->check(expected, migrations_);
  if (!loaded) {
    receiver_.reset();
    return loaded;
  }
  delete_snapshot();  // a copy of what is about to go
  fail_copies("copying the database failed because this node replaced the database with a snapshot "
              "from the leader during the copy. Try again");
  fail_verifications("this node replaced its database with a snapshot from the leader. Try again");
  commit();
  database_->check_files();
  database_->seal();
  database_.reset();
  receiver_->replace(directory_ / "state.db");
  receiver_.reset();
  open_database();
  scan_.reset();
  has_cut_rows_ = static_cast<bool>(database_->counters().audit_cut.id);
  forget_due_ = now_;
  set_damage({});
  if (durable_listener_)
    post_([listener = durable_listener_, index = database_->position().index] { listener(index); });
  return loaded;
}

}  // namespace state
