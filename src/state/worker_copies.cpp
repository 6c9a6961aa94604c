// The part of Worker that copies state.db: the snapshot that Raft sends, and backups.
#include <fmt/format.h>

#include <algorithm>

#include "base/crc32c.hpp"
#include "sqlite/files.hpp"
#include "state/copies/provenance.hpp"
#include "state/worker.hpp"

namespace state {

namespace {

using Failure = StateStore::BackupFailure;
using Reason = Failure::Reason;

Failure damaged_source() { return {Reason::damaged, "state.db is damaged on this node"}; }

}  // namespace

std::filesystem::path backup_path(const std::filesystem::path& directory, std::size_t slot) {
  return directory / fmt::format("backup-{}.db", slot + 1);
}

bool Worker::has_room(std::uint64_t bytes) const {
  return sqlite::has_room(files_.space(directory_), bytes);
}

// ---- making copies, one after the other ----

void Worker::start_copy(CopyRequest request) {
  commit();
  copies_.push_back(std::move(request));
  if (copies_.size() == 1) begin_copy();
}

// REQUIRES: no open transaction.
void Worker::begin_copy() {
  try {
    if (!has_room(files_.file_size(directory_ / "state.db")))
      return fail_copy(0, {Reason::no_room,
                           "the server has too little free disk space for a copy of state.db"});
    copy_.emplace(files_, *database_, copies_.front().path);
  } catch (const std::exception& error) {
    fail_copy(0, {Reason::failed, error.what()});
  }
}

void Worker::continue_copy() {
  if (!poison_.empty()) return fail_copies(poison_);
  if (!copy_) return begin_copy();
  try {
    if (copy_->step()) finish_copy();
  } catch (const std::exception& error) {
    // The copy's trouble, such as a full disk: the database itself is untouched.
    fail_copy(0, {Reason::failed, error.what()});
  }
}

void Worker::finish_copy() {
  const std::uint64_t bytes = copy_->finish();
  const std::filesystem::path path = copies_.front().path;
  const bool is_snapshot = copies_.front().number == 0;
  auto check = std::make_unique<CopyCheck>(files_, path, execution_, migrations_);
  copy_.reset();
  const CopyRequest request = std::move(copies_.front());
  copies_.pop_front();
  if (request.number == verification_copy) {
    verifying_->check = std::move(check);
    return;
  }
  if (is_snapshot) {
    unchecked_ = UncheckedSnapshot{{path, database_->position(), bytes}, request.snapshot_done,
                                   std::move(check)};
    return;
  }
  BackupSlot& slot = *slot_of(request.number);
  slot.check = std::move(check);
  slot.made = {request.number, database_->position(), database_->counters().digest, bytes};
  slot.done = request.backup_done;
}

void Worker::fail_copy(std::size_t at, Failure failure) {
  if (at == 0) copy_.reset();  // removes its file
  const auto position = copies_.begin() + static_cast<std::ptrdiff_t>(at);
  const CopyRequest request = std::move(*position);
  copies_.erase(position);
  if (request.number == verification_copy) return verify_without_copy();
  failure.text = fmt::format("the {} failed: {}", request.number == 0 ? "snapshot" : "backup",
                             failure.text);
  if (request.number == 0)
    return deliver(request.snapshot_done, std::expected<StateStore::SnapshotFile, std::string>(
                                              std::unexpected(std::move(failure.text))));
  free_slot(*slot_of(request.number));
  deliver(request.backup_done,
          std::expected<StateStore::Backup, Failure>(std::unexpected(std::move(failure))));
}

void Worker::fail_copies(const std::string& reason) {
  while (!copies_.empty()) fail_copy(0, {Reason::failed, reason});
  for (BackupSlot& slot : backups_)
    if (slot.check) fail_unchecked_backup(slot, {Reason::failed, reason});
}

// ---- the snapshot ----

void Worker::start_snapshot(SnapshotDone done) {
  if (unchecked_ || std::ranges::count(copies_, std::uint64_t{0}, &CopyRequest::number) > 0)
    return deliver(std::move(done),
                   std::expected<StateStore::SnapshotFile, std::string>(
                       std::unexpected(std::string("a snapshot is already being created"))));
  snapshot_.reset();
  start_copy({0, directory_ / "snapshot.db", std::move(done), nullptr});
}

// The copy has the same pages as state.db, so its damage is the damage of this node.
void Worker::finish_snapshot_check() {
  try {
    if (const std::string damage = unchecked_->check->finish().problem; !damage.empty()) {
      set_damage(damage);
      return fail_unchecked_snapshot(fmt::format("state.db is damaged ({})", damage));
    }
    unchecked_->check.reset();
    snapshot_ = files_.open(unchecked_->file.path, sqlite::FileMode::read);
  } catch (const std::exception& error) {
    return fail_unchecked_snapshot(error.what());
  }
  deliver(unchecked_->done, std::expected<StateStore::SnapshotFile, std::string>(unchecked_->file));
  unchecked_.reset();
}

void Worker::fail_unchecked_snapshot(std::string_view reason) {
  if (!unchecked_) return;
  const SnapshotDone done = std::move(unchecked_->done);
  unchecked_.reset();
  try {
    sqlite::remove_database(files_, directory_ / "snapshot.db");
  } catch (const std::system_error&) {
    // The next snapshot or the next start removes it.
  }
  deliver(done, std::expected<StateStore::SnapshotFile, std::string>(
                    std::unexpected(fmt::format("the snapshot failed: {}", reason))));
}

std::expected<base::Bytes, std::string> Worker::read_snapshot(std::uint64_t offset,
                                                              std::size_t size) {
  if (!snapshot_) return std::unexpected(std::string("this node has no snapshot to send"));
  try {
    return snapshot_->read_at(offset, size);
  } catch (const std::system_error& error) {
    return std::unexpected(std::string(error.what()));
  }
}

void Worker::delete_snapshot() {
  for (std::size_t at = 0; at < copies_.size(); ++at)
    if (copies_[at].number == 0) {
      fail_copy(at, {Reason::failed, "the snapshot was canceled"});
      break;
    }
  fail_unchecked_snapshot("the snapshot was canceled");
  snapshot_.reset();
  sqlite::remove_database(files_, directory_ / "snapshot.db");
}

// ---- backups ----

void Worker::start_backup(BackupDone done) {
  if (is_damaged_)
    return deliver(std::move(done),
                   std::expected<StateStore::Backup, Failure>(std::unexpected(damaged_source())));
  BackupSlot* const slot = slot_of(0);
  if (slot == nullptr)
    return deliver(std::move(done),
                   std::expected<StateStore::Backup, Failure>(std::unexpected(Failure{
                       Reason::too_many,
                       fmt::format("the limit of {} backups at a time is reached", backups_max)})));
  commit();  // what fails here poisons: the slot stays free
  slot->number = next_backup_++;
  start_copy({slot->number, path_of(*slot), nullptr, std::move(done)});
}

void Worker::finish_backup_check(BackupSlot& slot) {
  try {
    const ipam::Verification found = slot.check->finish();
    if (!found.intact) {
      set_damage(found.problem);
      return fail_unchecked_backup(slot, damaged_source());
    }
    slot.made.checksum = slot.check->checksum();
    slot.made.rows = found.rows;
    slot.check.reset();
    if (const auto provenance = provenance_of_directory(files_, directory_)) {
      const std::string trailer = encode_provenance(*provenance);
      files_.open(path_of(slot), sqlite::FileMode::write)->write_at(slot.made.bytes, trailer);
      slot.made.bytes += trailer.size();
      slot.made.checksum = base::crc32c(trailer, slot.made.checksum);
    }
    slot.file = files_.open(path_of(slot), sqlite::FileMode::read);
  } catch (const std::exception& error) {
    return fail_unchecked_backup(slot, {Reason::failed, error.what()});
  }
  deliver(std::exchange(slot.done, nullptr), std::expected<StateStore::Backup, Failure>(slot.made));
}

void Worker::fail_unchecked_backup(BackupSlot& slot, Failure failure) {
  slot.check.reset();
  free_slot(slot);
  deliver(std::exchange(slot.done, nullptr),
          std::expected<StateStore::Backup, Failure>(std::unexpected(std::move(failure))));
}

std::filesystem::path Worker::path_of(const BackupSlot& slot) const {
  return backup_path(directory_, static_cast<std::size_t>(&slot - backups_.data()));
}

std::expected<base::Bytes, std::string> Worker::read_backup(std::uint64_t number,
                                                            std::uint64_t offset,
                                                            std::size_t size) {
  const BackupSlot* const slot = slot_of(number);
  if (slot == nullptr || !slot->file)
    return std::unexpected(
        std::string("the backup is no longer available on the server; request a new "
                    "backup"));
  try {
    return slot->file->read_at(offset, size);
  } catch (const std::system_error& error) {
    return std::unexpected(std::string(error.what()));
  }
}

void Worker::delete_backup(std::uint64_t number) {
  if (BackupSlot* const slot = slot_of(number); slot != nullptr && slot->file) free_slot(*slot);
}

Worker::BackupSlot* Worker::slot_of(std::uint64_t number) {
  for (BackupSlot& slot : backups_)
    if (slot.number == number) return &slot;
  return nullptr;
}

void Worker::free_slot(BackupSlot& slot) {
  const bool is_used = std::exchange(slot.number, 0) != 0;
  slot.file.reset();
  if (!is_used) return;
  try {
    sqlite::remove_database(files_, path_of(slot));
  } catch (const std::system_error&) {
    // The next start removes it.
  }
}

}  // namespace state
