#include "server/replica/lease_expiry.hpp"

#include <algorithm>
#include <utility>

#include "ipam/gap.hpp"
#include "ipam/model/versions.hpp"

namespace server {
namespace {

ipam::TimeMs grace_after(ipam::TimeMs outage_ms) {
  return std::min(outage_ms, ipam::TimeMs{1000} * ipam::grace_seconds_default);
}

// Returns when a running leader writes again, if its last entry is from `last`.
ipam::TimeMs next_entry_due(const ipam::StateMachine& plan, ipam::TimeMs last) {
  const auto deadline = plan.next_expiry();
  if (!deadline) return ipam::time_ms_max;
  return last + std::max((*deadline - last) / 2, LeaseExpiry::silence_min_ms);
}

}  // namespace

void LeaseExpiry::before_apply(const ipam::StateMachine& plan, ipam::TimeMs timestamp,
                               const ipam::VersionedCommand& logged) {
  const ipam::TimeMs last = plan.counters().now;
  const ipam::TimeMs silence_ms = plan.date_of(timestamp) - last;
  owed_ms_ = std::max<ipam::TimeMs>(owed_ms_ - silence_ms, 0);
  const auto* const expiry = std::get_if<ipam::ExpireLeases>(&logged.command.body);
  if (expiry != nullptr && expiry->grace_ms >= owed_ms_) owed_ms_ = 0;
  // With earlier command versions, an idle leader writes nothing.
  if (!ipam::rules_of(logged.version).silence_means_outage ||
      !is_outage(plan, last, last + silence_ms))
    return;
  owe(grace_after(silence_ms), ipam::AllocationId(plan.counters().next_allocation));
}

std::optional<ipam::ExpireLeases> LeaseExpiry::next(const ipam::StateMachine& plan,
                                                    const ipam::ExpiryClock& clock) {
  follow_boot_guard(plan, clock);
  const ipam::TimeMs last = plan.counters().now;
  // The first entry after an outage only records its length.
  const ipam::TimeMs due_by = is_outage(plan, last, clock.now) ? last : clock.now;
  if (owed_ms_ > 0)
    return ipam::ExpireLeases{due_by, static_cast<std::uint32_t>(owed_ms_), created_before_};
  if (clock.now < next_entry_due(plan, last) && !plan.is_anything_due(clock)) return std::nullopt;
  return ipam::ExpireLeases{due_by};
}

bool LeaseExpiry::is_outage(const ipam::StateMachine& plan, ipam::TimeMs from,
                            ipam::TimeMs to) const {
  return to - from > election_max_ms && from != restored_at_ &&
         to > next_entry_due(plan, from) + delay_max_ms;
}

void LeaseExpiry::owe(ipam::TimeMs grace_ms, ipam::AllocationId created_before) {
  created_before_ = owed_ms_ > 0 ? std::max(created_before_, created_before) : created_before;
  owed_ms_ = std::max(owed_ms_, grace_ms);
}

// The downtime before a boot is known only when the clock is trusted. Until then the guard keeps
// the older leases, and that time counts as part of their grace period.
void LeaseExpiry::follow_boot_guard(const ipam::StateMachine& plan,
                                    const ipam::ExpiryClock& clock) {
  if (clock.guard) {
    if (!first_guard_) first_guard_ = clock.guard;
    guarded_ms_ = clock.guard->uptime_ms - first_guard_->uptime_ms;
  } else if (const auto guard = std::exchange(first_guard_, std::nullopt)) {
    const ipam::TimeMs started_at = clock.now - guarded_ms_;
    if (is_outage(plan, guard->stored_at, started_at))
      owe(grace_after(started_at - guard->stored_at) - guarded_ms_, guard->first_allocation);
  }
}

}  // namespace server
