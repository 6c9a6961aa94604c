#include "server/replica/audit_records.hpp"

#include <algorithm>
#include <string_view>

#include "ipam/gap.hpp"

namespace server {
namespace {

// The number of recent records in the cache, which then takes 400 KiB. Even under heavy load, the
// cache covers a follower that is one second behind.
constexpr std::size_t latest_max = 16'384;

}  // namespace

raft::Record record_of(const ipam::AuditEntry& entry) {
  raft::Record record{entry.id.value(), 0, entry.timestamp};
  for (std::size_t i = 0; i < sizeof record.hash; ++i)
    record.hash = record.hash << 8 | entry.hash[i];
  return record;
}

bool is_client_write(const ipam::AuditEntry& entry) {
  const std::string_view action = entry.action;
  // A utilization threshold entry is not a client write itself. It only accompanies the write or
  // the expiry that caused it.
  return !action.starts_with("node_") && !action.starts_with("clock_") &&
         !action.starts_with("threshold_") && action != "leader_elected" &&
         action != "ip_expired" && action != ipam::audit_cut_action &&
         (action != ipam::grace_action || entry.resource != "cluster");
}

void AuditRecords::on_client_record_found(std::uint64_t number) {
  latest_of_client_ = std::max(latest_of_client_.value_or(0), number);
}

void AuditRecords::load(const std::optional<ipam::AuditEntry>& first,
                        const std::optional<ipam::AuditEntry>& last) {
  first_ = first ? record_of(*first) : raft::Record();
  latest_.clear();
  latest_of_client_.reset();
  if (last) latest_.push_back(record_of(*last));
}

void AuditRecords::apply(const std::vector<ipam::Change>& changes) {
  for (const ipam::Change& change : changes) {
    const auto* const appended = std::get_if<ipam::AuditAppended>(&change);
    if (appended == nullptr) continue;
    latest_.push_back(record_of(appended->entry));
    if (is_client_write(appended->entry)) latest_of_client_ = latest_.back().number;
    if (first_.number == 0) first_ = latest_.back();
    if (latest_.size() > latest_max) latest_.pop_front();
  }
}

std::optional<raft::Record> AuditRecords::find(std::uint64_t number) const {
  if (number == first_.number) return first_;
  if (latest_.empty() || number < latest_.front().number || number > latest_.back().number)
    return std::nullopt;
  return latest_[number - latest_.front().number];
}

}  // namespace server
