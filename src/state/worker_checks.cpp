// The part of Worker that detects damage in state.db and keeps the store running despite the
// damage.
#include <fmt/format.h>

#include <stdexcept>
#include <utility>

#include "state/checks/verification.hpp"
#include "state/worker.hpp"

namespace state {

void Worker::set_damage(std::string what) {
  if (what.empty() == !is_damaged_) return;  // Only the first damage that is found is reported.
  is_damaged_ = !what.empty();
  if (listeners_.on_damage) deliver(listeners_.on_damage, std::move(what));
}

std::expected<ipam::HistoryAnswer, std::string> Worker::query(const ipam::HistoryQuery& query) {
  if (std::holds_alternative<ipam::VerifyQuery>(query)) commit();
  // The counts come from unverified rows, whereas a walk verifies what it counts.
  if (is_damaged_ && std::holds_alternative<ipam::HostCountsQuery>(query))
    return ipam::HistoryAnswer(ipam::HostCountsAt());
  prepare_to_read();
  try {
    ipam::HistoryAnswer answer = database_->query(query);
    if (const auto* verified = std::get_if<ipam::Verification>(&answer))
      set_damage(verified->problem);
    return answer;
  } catch (const std::runtime_error& error) {
    if (!is_damage(error)) throw;
    survive_damage(error);
    return std::unexpected(fmt::format(
        "the request failed because it needs a damaged record in state.db on this node ({}). Send "
        "the request to another node if there is one. GET /api/v1/health explains how to repair "
        "this node",
        error.what()));
  }
}

// Adds one batch of old audit entries to the search index. Returns true if more entries remain to
// be indexed.
bool Worker::index_older_entries() {
  if (!database_->has_unindexed_entries() || is_damaged_) return false;
  prepare_to_read();
  try {
    database_->index_older_entries(forget_rows_max);
    return database_->has_unindexed_entries();
  } catch (const std::runtime_error& error) {
    if (!is_damage(error)) throw;
    survive_damage(error);
    return false;
  }
}

bool Worker::is_repeatable() const {
  return open_changes_ <= files_.tuning().repeatable_changes_max;
}

// Call this before a read that may find damage, and outside its try block, because a failed write
// must stop the store.
void Worker::prepare_to_read() {
  if (!is_repeatable()) commit();
  database_->flush();
}

void Worker::survive_damage(const std::runtime_error& error) {
  database_->connection().reset_statements();
  if (dynamic_cast<const sqlite::Error*>(&error) != nullptr) repeat_transaction();
  set_damage(error.what());
}

// Reopens the database and repeats the uncommitted writes, because SQLite refuses to commit a
// transaction in which any statement has read a malformed page.
void Worker::repeat_transaction() {
  if (!database_->in_transaction()) return;
  ASSERT(is_repeatable());
  fail_copies("state.db is damaged");
  database_->check_files();
  database_.reset();
  open_database();
  for (const Append& append : uncommitted_)
    database_->append(append.counters, append.position, *append.changes);
}

// Opens state.db without checking its structure.
// REQUIRES: the structure of the file needs no check.
void Worker::open_database() {
  auto database =
      Database::open(files_, directory_ / "state.db", sqlite::Check::later, migrations_);
  if (!database) throw std::runtime_error(database.error());
  database_ = *std::move(database);
}

void Worker::watch_files(const WatchSchedule& schedule) {
  schedule_ = schedule;
  watch_due_ = now_;
  structure_due_ = now_ + schedule.structure_delay;
  scan_due_ = now_ + schedule.first_scan_delay;
}

void Worker::watch_if_due() {
  poll_structure_check(false);
  if (!schedule_) return;
  if (now_ >= watch_due_) {
    database_->check_files();
    if (now_ >= structure_due_) database_->begin_structure_check();
    watch_due_ = now_ + file_check_interval;
  }
  scan_if_due();
}

void Worker::poll_structure_check(bool is_closing) {
  try {
    database_->poll_structure_check(is_closing);
  } catch (const std::runtime_error& error) {
    if (!is_damage(error)) throw;
    set_damage(error.what());
  }
}

// The scan runs between transactions, so a malformed page cannot prevent a commit. It makes up for
// the steps that a long transaction has displaced.
void Worker::scan_if_due() {
  if (database_->in_transaction()) return;
  const std::size_t steps = std::min<std::size_t>(1 + std::exchange(postponements_, 0),
                                                  transaction_time_max / commit_delay);
  if (now_ < scan_due_) return;
  if (!scan_) {
    scan_.emplace(database_->schema().tables);
    next_scan_ = now_ + schedule_->scan_interval;
    database_->connection().forget_cached_pages();
  }
  scan_due_ = now_ + schedule_->step_delay;
  try {
    if (!scan_->step(database_->connection(), steps * scan_rows_per_step,
                     database_->counters().audit_cut))
      return;
    check_audit_end(*scan_, database_->counters());
  } catch (const std::runtime_error& error) {
    if (!is_damage(error)) throw;
    set_damage(error.what());
  }
  scan_.reset();
  scan_due_ = next_scan_;
}

}  // namespace state
