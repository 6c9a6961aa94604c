// The part of Worker that verifies state.db on request, without blocking writes and queries. SQLite
// checks a file's structure in one long statement. A large file is therefore copied in steps, and
// another thread verifies the copy. The copy has the same pages, so it has the same damage. If the
// disk has no room for a copy, only the rows and the audit log's hash chain are verified, in steps.
#include <fmt/format.h>

#include <utility>

#include "sqlite/files.hpp"
#include "state/checks/verification.hpp"
#include "state/worker.hpp"

namespace state {

void Worker::start_verification(Answered done) {
  commit();
  if (database_->bytes() <= verified_in_place_bytes_max) {
    deliver(std::move(done), query(ipam::VerifyQuery{}));
    return;
  }
  // The request waits for the next verification, because a running verification does not cover the
  // latest writes.
  next_verifiers_.push_back(std::move(done));
  if (!verifying_) begin_verification();
}

void Worker::cancel_verifications() {
  for (std::size_t at = copies_.size(); at-- > 0;)
    if (copies_[at].number == verification_copy) fail_copy(at, {});
  fail_verifications("it was cancelled");
}

void Worker::begin_verification() {
  verifying_ = Verifying();
  verifying_->waiting = std::exchange(next_verifiers_, {});
  commit();
  database_->connection().forget_cached_pages();
  start_copy({verification_copy, directory_ / verification_file, nullptr, nullptr});
}

void Worker::verify_without_copy() {
  if (!poison_.empty()) {
    finish_verification(std::unexpected(poison_));
    return;
  }
  verifying_.value().scans_rows = true;
}

void Worker::continue_verification() {
  Verifying& verifying = verifying_.value();
  if (verifying.check && verifying.check->can_finish()) {
    try {
      finish_verification(verifying.check->finish());
    } catch (const std::exception&) {  // An unreadable copy does not mean that state.db is damaged.
      verifying.check.reset();
      verifying.scans_rows = true;
    }
  } else if (verifying.scans_rows) {
    // Commit first, because SQLite cannot commit a transaction that has read a malformed page.
    commit();
    if (!verifying.scan) verifying.scan.emplace(database_->schema().tables);
    if (auto found = verify_rows(database_->connection(), *verifying.scan, database_->counters(),
                                 verified_rows_per_step))
      finish_verification(*std::move(found));
  }
}

void Worker::finish_verification(const std::expected<ipam::Verification, std::string>& found) {
  const std::vector<Answered> waiting = std::move(verifying_.value().waiting);
  verifying_.reset();
  try {
    sqlite::remove_database(files_, directory_ / verification_file);
  } catch (const std::system_error&) {  // NOLINT(bugprone-empty-catch)
    // If the copy cannot be removed now, the next verification or the next start removes it.
  }
  using Answer = std::expected<ipam::HistoryAnswer, std::string>;
  if (found && (found->has_checked_structure || !found->intact)) set_damage(found->problem);
  for (const Answered& done : waiting)
    deliver(done,
            found ? Answer(ipam::HistoryAnswer(*found)) : Answer(std::unexpected(found.error())));
}

void Worker::fail_verifications(const std::string& reason) {
  if (!verifying_ && next_verifiers_.empty()) return;
  if (!verifying_) verifying_ = Verifying();
  for (Answered& done : std::exchange(next_verifiers_, {}))
    verifying_->waiting.push_back(std::move(done));
  finish_verification(std::unexpected(fmt::format("the verification did not finish: {}", reason)));
}

}  // namespace state
