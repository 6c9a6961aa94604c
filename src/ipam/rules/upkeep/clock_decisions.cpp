// Decides which deadlines have passed at a given time, and moves the deadlines when the clock is
// corrected or an outage has ended.
#include <fmt/format.h>

#include <algorithm>

#include "base/coverage.hpp"
#include "ipam/gap.hpp"
#include "ipam/model/released_text.hpp"
#include "ipam/rules/addresses/freeing.hpp"
#include "ipam/rules/decision.hpp"
#include "ipam/rules/upkeep/age_limit.hpp"

namespace ipam {

namespace {

// The smallest advance of the clock that is applied. If two leaders propose the same advance, only
// a tiny difference is left when the second proposal is applied, and that difference is ignored.
constexpr TimeMs clock_advance_min_ms = 500;
// The tolerance for comparing the replicated time with the time since the boot.
constexpr TimeMs boot_slack_ms = 2000;

bool is_guarded(const ExpiryClock& clock, AllocationId lease) {
  return clock.guard && lease < clock.guard->first_allocation;
}

// Returns true if the quarantine began before the boot. A quarantine that began after the boot
// moves with every clock correction, so its start always lies between the boot and now.
bool is_guarded(const ExpiryClock& clock, const AddressPlan& plan, NetworkId network,
                TimeMs ends_at) {
  if (!clock.guard) return false;
  const TimeMs began = ends_at - TimeMs{1000} * plan.network(network)->network.quarantine_seconds;
  return began > clock.now + boot_slack_ms || clock.now - began > clock.guard->uptime_ms;
}

TimeMs moved_by(TimeMs deadline, TimeMs by) {
  return std::clamp<TimeMs>(deadline + by, 0, time_ms_max);
}

// Moves the expiry times of leases by `by`, and returns the number of leases that moved.
std::size_t move_leases(Decision& decision, const ExpiryClock& clock, TimeMs by) {
  std::vector<AllocationId> leases;
  for (const Lease& lease : decision.plan.leases()) leases.push_back(lease.id);
  std::size_t count = 0;
  for (const AllocationId id : leases) {
    Allocation allocation = decision.plan.allocation(id).unpacked();
    // A lease from before the boot normally keeps its deadline. If the lease has changed since the
    // boot, it is unknown whether it was renewed or only edited. It then gets the later of the
    // moved and the unmoved deadline.
    const bool stays =
        is_guarded(clock, id) && (by < 0 || allocation.revision <= clock.guard->revision);
    if (stays) continue;
    allocation.expires_at = moved_by(*allocation.expires_at, by);
    decision.put_allocation(allocation);
    ++count;
  }
  return count;
}

void move_quarantines(Decision& decision, const ExpiryClock& clock, TimeMs by) {
  std::vector<Quarantine> waiting;
  for (const auto& [key, quarantine] : decision.plan.quarantines())
    if (!is_guarded(clock, decision.plan, quarantine.network_id, quarantine.ends_at))
      waiting.push_back(quarantine);
  for (Quarantine& quarantine : waiting) {
    decision.plan.remove_quarantine(quarantine.network_id, quarantine.first.value);
    quarantine.ends_at = moved_by(quarantine.ends_at, by);
    decision.put_quarantine(quarantine);
  }
}

void move_tokens(Decision& decision, const ExpiryClock& clock, TimeMs by) {
  std::vector<Token> expiring;
  for (const auto& [id, token] : decision.plan.tokens().all())
    if (token.expires_at && (!clock.guard || token.revision > clock.guard->revision))
      expiring.push_back(token);
  for (Token& token : expiring) {
    token.expires_at = moved_by(*token.expires_at, by);
    decision.changes.push_back(TokenPut{token});
    decision.plan.put_token(std::move(token));
  }
}

// Moves the clock and all deadlines by `by`, and returns the number of leases that moved. All
// deadlines move in one log entry, however many there are, so that none can expire before it is
// moved. The deadlines of idempotency keys are moved separately, by StateMachine::apply.
std::size_t move_time(Decision& decision, TimeMs by) {
  const ExpiryClock before{decision.counters.now, decision.boot_guard};
  decision.counters.now += by;
  const std::size_t leases = move_leases(decision, before, by);
  move_quarantines(decision, before, by);
  if (decision.rules.tokens_move_with_clock) move_tokens(decision, before, by);
  return leases;
}

void audit_advance(Decision& decision, TimeMs by, std::size_t leases) {
  decision.audit("clock_advanced", "cluster",
                 fmt::format("Moved the time on by {}.{:03} s, as the clocks say, and the ends of "
                             "{} leases with it",
                             by / 1000, by % 1000, leases));
}

// Leases that the boot guard protects are left alone, because the clock may be wrong.
void extend_after_outage(Decision& decision, const ExpireLeases& command) {
  const ExpiryClock clock{decision.counters.now, decision.boot_guard};
  const TimeMs ends_at = moved_by(clock.now, command.grace_ms);
  std::vector<AllocationId> ending;
  for (const Lease& lease : decision.plan.leases()) {
    if (lease.expires_at >= ends_at) break;
    if (lease.id < command.created_before && !is_guarded(clock, lease.id))
      ending.push_back(lease.id);
  }
  std::size_t count = 0;
  for (const AllocationId id : ending) {
    Allocation allocation = decision.plan.allocation(id).unpacked();
    if (allocation.revision <= command.changed_after) continue;
    allocation.expires_at = ends_at;
    decision.put_allocation(allocation);
    ++count;
  }
  if (count == 0) return;
  COVER(leases_extended_after_outage);
  decision.audit(
      std::string(grace_action), "cluster",
      fmt::format("Extended {} leases until {} after an outage", count, to_rfc3339(ends_at)));
}

}  // namespace

void AgeLimit::pass(std::string_view action, std::string_view details) {
  const bool is_forward = action == "clock_advanced";
  if (!is_forward && action != "clock_set_back") return;
  const std::optional<TimeMs> size_ms = size_of_clock_change(details);
  // If the size is unknown, nothing earlier counts as old.
  jumped_ms_ = size_ms ? moved_by(jumped_ms_, is_forward ? *size_ms : -*size_ms) : time_ms_max;
}

Due find_due(const AddressPlan& plan, const ExpiryClock& clock, std::size_t limit) {
  Due due;
  for (const Lease& lease : plan.leases()) {
    if (lease.expires_at > clock.now || due.leases.size() == limit) break;
    COVER_IF(lease_kept_after_boot, is_guarded(clock, lease.id));
    if (!is_guarded(clock, lease.id)) due.leases.push_back(lease.id);
  }
  for (const QuarantineEnd& end : plan.quarantine_ends()) {
    if (end.ends_at > clock.now || due.quarantines.size() == limit) break;
    if (!is_guarded(clock, plan, end.network_id, end.ends_at)) due.quarantines.push_back(end);
  }
  return due;
}

Outcome Decision::decide(const ExpireLeases& command) {
  if (command.grace_ms > 0) extend_after_outage(*this, command);
  ExpiryClock clock{counters.now, boot_guard};
  if (command.due_by > 0) clock.now = std::min(clock.now, command.due_by);
  // The boot guard must still place the boot at the same time.
  if (clock.guard) clock.guard->uptime_ms -= counters.now - clock.now;
  const Due due = find_due(plan, clock, leases_per_expiry_max);
  for (const AllocationId id : due.leases) end_allocation(*this, id, Ending::expiry);
  for (const QuarantineEnd& end : due.quarantines) {
    const Quarantine ended = plan.remove_quarantine(end.network_id, end.first);
    changes.push_back(QuarantineEnded{ended.network_id, ended.first});
  }
  return std::monostate();
}

Outcome Decision::decide(const AdvanceClock& command) {
  const TimeMs by = std::min(command.to, time_ms_max) - counters.now;
  if (by < clock_advance_min_ms) return std::monostate();
  COVER(time_advanced);
  audit_advance(*this, by, move_time(*this, by));
  return std::monostate();
}

Outcome Decision::decide(const StepClock& command) {
  // The time must stay above 0, because 0 means that the database is empty.
  const TimeMs by = std::clamp(command.by, 1 - counters.now, time_ms_max - counters.now);
  if (by == 0) return std::monostate();
  COVER_IF(cluster_time_set_back, command.keeps_stamps);
  if (command.keeps_stamps && by < 0) counters.set_back -= by;
  const std::size_t leases = move_time(*this, by);
  if (by > 0)
    audit_advance(*this, by, leases);
  else
    audit("clock_set_back", "cluster",
          fmt::format("Set the time back by {}.{:03} s to match the clock; leases moved: {}",
                      -by / 1000, -by % 1000, leases));
  return std::monostate();
}

}  // namespace ipam
