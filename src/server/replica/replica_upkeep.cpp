// The part of Replica that queries state.db with a time limit, and deletes old audit entries.
#include <algorithm>
#include <cstdlib>
#include <utility>

#include "ipam/index/usage/usage_index.hpp"
#include "server/replica/replica.hpp"

namespace server {
namespace {

using StoreAnswer = std::expected<ipam::HistoryAnswer, std::string>;

// Old audit entries are deleted about this many times per retention period, and not continuously,
// because each deletion adds an audit entry. Entries may therefore be kept for up to one sixteenth
// longer than the retention period.
constexpr ipam::TimeMs cuts_per_retention = 16;
constexpr ipam::TimeMs cut_interval_max_ms = 86'400'000;

StoreAnswer timed_out() { return std::unexpected(std::string(store_timeout_text)); }

}  // namespace

// Runs a history query on state.db. The query is queued behind all pending writes, so its result
// matches the current in-memory state.
void Replica::ask_store(ipam::HistoryQuery query, AnsweredByStore done) {
  if (auto* const asked = std::get_if<ipam::AddressQuery>(&query); asked && !asked->only_ended)
    for (const ipam::Allocation& holder : state_machine_.allocations_holding(asked->address))
      asked->held_by.push_back(holder.id);
  if (store_waits_.is_stalled()) {
    done(timed_out());
    return;
  }
  const bool is_lengthy = std::holds_alternative<ipam::VerifyQuery>(query);
  store_->query(std::move(query),
                store_waits_.limit<StoreAnswer>(
                    is_lengthy ? StoreWaits::Job::lengthy : StoreWaits::Job::brief, std::move(done),
                    timed_out));
}

void Replica::advance(std::chrono::milliseconds elapsed) {
  store_waits_.advance(elapsed);
  if (store_waits_.has_lengthy_job() && !std::exchange(is_probing_store_, true))
    store_->query(ipam::AuditQuery{.limit = 1}, [this](const StoreAnswer&) {
      is_probing_store_ = false;
      store_waits_.note_progress();
    });
  if (node_->core().is_leader() && !is_tidying_) cut_audit_log();
}

void Replica::set_retention(ipam::TimeMs history_ms, ipam::TimeMs audit_ms) {
  // Cutting the audit log also deletes the history.
  const auto [shorter, longer] = std::minmax(history_ms, audit_ms);
  state_machine_.usage().set_retention(shorter > 0 ? shorter : longer);
  // Delete nothing while the boot guard is active, because a clock that is years ahead after a boot
  // would make everything look old.
  if ((boot_ && boot_->is_replaying()) || boot_guard()) history_ms = audit_ms = 0;
  audit_retention_ms_ = audit_ms;
  if (std::exchange(history_retention_ms_, history_ms) != history_ms)
    store_->keep_history(history_ms);
}

bool Replica::refresh_log_time(ipam::TimeMs age_max_ms) {
  if (node_->time_ms() - state_machine_.counters().now <= age_max_ms) return false;
  is_tidying_ = true;
  const ipam::TimeMs before_all_deadlines = 1;
  write({"system", ipam::ExpireLeases{before_all_deadlines}},
        [this](const WriteResult&) { is_tidying_ = false; });
  return true;
}

// The audit entry of a promotion or demotion gets the time of the command before it.
void Replica::on_voter_change_expected() {
  constexpr ipam::TimeMs precision_ms = 1000;
  // A proposal schedules a turn, so one that fails at once must not be repeated in that turn.
  constexpr ipam::TimeMs retry_ms = 50;
  const ipam::TimeMs now = node_->time_ms();
  if (is_tidying_ || std::abs(now - log_time_refreshed_at_) < retry_ms) return;
  if (refresh_log_time(precision_ms)) log_time_refreshed_at_ = now;
}

void Replica::cut_audit_log() {
  const ipam::TimeMs retention = audit_retention_ms_;
  if (retention == 0) return;
  const ipam::TimeMs interval = std::min(retention / cuts_per_retention, cut_interval_max_ms);
  // Only the time of the log counts. This node's own time may be a guess, or include a jump that
  // the audit log does not show yet. An idle leader brings the log up to date with an entry.
  if (refresh_log_time(interval)) return;
  const ipam::TimeMs oldest = state_machine_.counters().now - retention;
  if (oldest <= 0 || std::abs(oldest - searched_for_cut_) < interval) return;
  is_tidying_ = true;
  // Find the newest entry that is older than the retention period. All entries of a revision have
  // the same time, so the result is the last entry of its revision.
  ask_store(ipam::AuditQuery{.limit = 1, .until = oldest, .discounts_jumps = true},
            [this, oldest](const StoreAnswer& answer) {
              const auto* const found =
                  answer ? std::get_if<std::vector<ipam::AuditEntry>>(&*answer) : nullptr;
              if (found == nullptr || found->empty()) {
                searched_for_cut_ = oldest;
                is_tidying_ = false;
                return;
              }
              const ipam::AuditEntry& last = found->front();
              write({"system", ipam::CutAudit{{last.id, last.revision, last.timestamp, last.hash}}},
                    [this, oldest](const WriteResult& result) {
                      if (std::holds_alternative<Decided>(result)) searched_for_cut_ = oldest;
                      is_tidying_ = false;
                    });
            });
}

}  // namespace server
