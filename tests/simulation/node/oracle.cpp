#include "oracle.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include <fmt/format.h>

#include "ipam/model/command.hpp"
#include "ipam/rules/limits.hpp"
#include "raft/node/envelope.hpp"
#include "violation.hpp"

namespace simulation {

using raft::Index;
using raft::NodeId;

// ---- time ----

void Oracle::doubt_clock(NodeId node) {
  doubtful_.insert(node);
  may_end_late_ = true;
  count_doubtful_clocks(configuration_);
}

void Oracle::count_doubtful_clocks(const raft::Configuration& members) {
  const auto doubts = [&](NodeId id) { return doubtful_.contains(id); };
  clocks_lost_ = clocks_lost_ || raft::has_quorum(members, doubts);
}

void Oracle::trust_clocks_again() {
  doubtful_.clear();
  leases_.clear();
  clocks_lost_ = may_end_late_ = one_clock_is_wrong_ = false;
}

void Oracle::clock_is_wrong() {
  one_clock_is_wrong_ = true;
  may_end_late_ = may_end_late_ || has_lone_voter();
}

void Oracle::clocks_were_set(std::int64_t by_ms) {
  clocks_set_ms_ += by_ms;
  clock_is_wrong();  // a standalone server may take its own leases for ones from before the boot
  if (ahead_ms_) *ahead_ms_ = std::max(*ahead_ms_, *ahead_ms_ - by_ms);
}

// The first leader begins where the founders' clocks are, and who is alone has but one.
void Oracle::check_date(Index index, std::int64_t stamp_ms) {
  constexpr std::int64_t tolerance_ms = 1000;
  const std::int64_t ahead_ms =
      stamp_ms - epoch_ms - clocks_set_ms_ - static_cast<std::int64_t>(appending_ / millisecond);
  if (!ahead_ms_ || has_lone_voter() || clocks_lost_)
    ahead_ms_ = std::max({ahead_ms_.value_or(0), ahead_ms, std::int64_t{0}});
  if (ahead_ms > *ahead_ms_ + tolerance_ms)
    throw Violation("one_clock_moves_no_date",
                    fmt::format("entry {} is dated {} ms ahead of a majority of the clocks",
                                index.value(), ahead_ms));
}

// Under a boot guard, the clock may be wrong, and the leases from before the boot are not extended.
void Oracle::check_grace(Index index, const ipam::Command& command) {
  longest_silence_ =
      std::max(longest_silence_, appending_ - std::exchange(last_command_, appending_));
  const auto* const expiry = std::get_if<ipam::ExpireLeases>(&command.body);
  grants_grace_ = expiry != nullptr && expiry->grace_ms > 0;
  if (!grants_grace_ || guard_ || clocks_lost_ || may_end_late_) return;
  if (expiry->grace_ms * millisecond > longest_silence_ + second)
    throw Violation("grace_follows_outage",
                    fmt::format("entry {} grants {} ms, but the longest silence was {} ms",
                                index.value(), expiry->grace_ms, longest_silence_ / millisecond));
}

void Oracle::follow(const Invariants& invariants) {
  while (last() < invariants.committed_last()) {
    const Index index = last() + 1;
    apply(index, invariants.committed(index));
    digests_.push_back(machine_->digest());
  }
}

void Oracle::apply(Index index, const Invariants::Committed& entry) {
  const auto appended = appended_.find({index, entry.term});
  if (appended != appended_.end()) appending_ = std::max(appending_, appended->second);
  if (std::exchange(led_in_, entry.term) != entry.term) led_since_ = appending_;
  appended_.erase(appended_.begin(), appended_.lower_bound({index + 1, raft::Term()}));
  if (entry.kind == raft::EntryKind::command) apply_command(index, *entry.data);
  if (entry.kind == raft::EntryKind::configuration) apply_configuration(index, *entry.data);
}

void Oracle::apply_command(Index index, base::BytesView data) {
  const auto envelope = raft::open_envelope(data);
  const auto logged = envelope ? ipam::decode_command(envelope->command) : std::nullopt;
  if (!logged)
    throw Violation("committed_is_readable",
                    fmt::format("entry {} holds no command", index.value()));
  const auto [known, is_new] = proposals_.emplace(envelope->id, index);
  if (!is_new)
    throw Violation("one_outcome_per_proposal",
                    fmt::format("proposal {} of {:x} is committed at {} and {}",
                                envelope->id.sequence, envelope->id.origin,
                                known->second.value(), index.value()));
  if (refused_.contains(envelope->id))
    throw Violation("refused_is_not_committed",
                    fmt::format("proposal {} of {:x} was refused and is committed at {}",
                                envelope->id.sequence, envelope->id.origin, index.value()));
  const bool is_alone = configuration_.members.size() == 1;  // and knows itself
  if (logged->version > std::max(version_in_force(), ipam::command_version_floor) && !is_alone)
    throw Violation("entries_are_known_to_all",
                    fmt::format("entry {} is of version {}, and a member may know only {}",
                                index.value(), logged->version, version_in_force()));
  const ipam::TimeMs before_ms = machine_->date_of(envelope->timestamp_ms);
  ipam::Applied applied = machine_.apply(ipam::Revision(index.value()), envelope->timestamp_ms,
                                         logged->command, logged->version);
  check_date(index, machine_->counters().now);
  const ipam::IdempotencyKey& idempotency = logged->command.idempotency;
  moves_time_ = std::holds_alternative<ipam::AdvanceClock>(logged->command.body) ||
                std::holds_alternative<ipam::StepClock>(logged->command.body);
  if (std::holds_alternative<ipam::StepClock>(logged->command.body)) ++clock_steps_;
  guard_ = logged->command.boot_guard;
  check_grace(index, logged->command);
  // A quarantine that has lasted its full time does not return when the time is set back.
  if (moves_time_)
    std::erase_if(waits_, [&](const auto& entry) {
      const auto& [allocation, ends_at] = entry.second;
      return ends_at <= before_ms && waits_until_.at(allocation.id) <= appending_;
    });
  // An undo that restores an allocation overrides the quarantine of that allocation, and no other.
  if (const auto* const undo = std::get_if<ipam::Undo>(&logged->command.body);
      undo != nullptr && !std::holds_alternative<ipam::Error>(applied.outcome)) {
    const ipam::AllocationId restored(undo->reversals.front().id.number);
    std::erase_if(waits_, [&](const auto& entry) { return entry.second.first.id == restored; });
  }
  if (applied.needs_stored_outcome)
    applied.outcome = outcomes_.at(Index(applied.first_revision.value()));
  follow_keys(idempotency.key, applied, before_ms);
  note(index, applied.changes);
  if (std::holds_alternative<ipam::CutAudit>(logged->command.body))
    audit_cuts_[index] = machine_->counters().audit_cut.id.value();
  follow_observations(logged->command, applied.changes);
  // What a limit refuses is not kept for the key: a node that is behind may write the command again
  // in an earlier version, whose limits are others.
  if (!idempotency.key.empty() && ipam::check_limits(logged->command, logged->version).has_value())
    check_key(index, idempotency, applied.outcome);
  outcomes_[index] = std::move(applied.outcome);
}

// The ids of VRFs are never reused, so the records of a deleted VRF can stay.
void Oracle::follow_observations(const ipam::Command& command,
                                 const std::vector<ipam::Change>& changes) {
  const auto* const allocate = std::get_if<ipam::Allocate>(&command.body);
  const bool is_automatic = allocate != nullptr && !(allocate->options && allocate->options->ip);
  for (const ipam::Change& change : changes) {
    if (const auto* const seen = std::get_if<ipam::ObservationPut>(&change))
      last_seen_[{seen->observation.vrf, seen->observation.address}] = seen->observation.last_seen;
    if (const auto* const range = std::get_if<ipam::ObservationsDeleted>(&change))
      last_seen_.erase(last_seen_.lower_bound({range->vrf, range->first}),
                       last_seen_.upper_bound({range->vrf, range->last}));
    const auto* const put = std::get_if<ipam::AllocationPut>(&change);
    if (put == nullptr || !is_automatic) continue;
    const ipam::Allocation& made = put->allocation;
    const ipam::VrfId vrf = vrf_of_.at(made.network_id);
    const auto end = last_seen_.upper_bound({vrf, made.last});
    for (auto it = last_seen_.lower_bound({vrf, made.first}); it != end; ++it)
      if (ipam::is_recent(it->second, ipam::day_of(made.allocated_at)))
        throw Violation("observed_is_skipped",
                        fmt::format("{} was seen recently, and {} got it",
                                    ipam::to_string(it->first.second), ipam::to_string(made.id)));
  }
}

// Its life is counted by the dates of the log, which check_date() sees to.
void Oracle::follow_keys(const std::string& key, const ipam::Applied& applied,
                         ipam::TimeMs before_ms) {
  const ipam::TimeMs now = machine_->counters().now;
  if (moves_time_) {
    for (auto& [name, keyed] : keyed_outcomes_) {
      keyed.has_ended = keyed.has_ended || keyed.ends_ms <= before_ms;
      if (!guard_ || keyed.index.value() > guard_->revision.value())
        keyed.ends_ms += now - before_ms;
    }
  }
  const auto known = keyed_outcomes_.find(key);
  if (known == keyed_outcomes_.end() || applied.replayed) return;
  if (!known->second.has_ended && now < known->second.ends_ms) return;
  keyed_allocations_.erase(known->first);
  keyed_outcomes_.erase(known);
}

std::size_t Oracle::common_records(const Oracle& other) const {
  return static_cast<std::size_t>(std::ranges::mismatch(audit_, other.audit_).in1 - audit_.begin());
}

bool Oracle::has_own_client_write(const Oracle& other) const {
  const auto fork = audit_.begin() + static_cast<std::ptrdiff_t>(common_records(other));
  return std::any_of(fork, audit_.end(),
                     [](const ipam::AuditEntry& entry) { return entry.user == "client"; });
}

void Oracle::check_key(Index index, const ipam::IdempotencyKey& idempotency,
                       const ipam::Outcome& outcome) {
  const std::int64_t life_ms = std::int64_t{1000} * idempotency.retention_seconds;
  const auto [first, is_first] = keyed_outcomes_.emplace(
      idempotency.key, KeyedOutcome{outcome, machine_->counters().now + life_ms, index});
  if (!is_first && first->second.outcome != outcome)
    throw Violation("one_outcome_per_key",
                    fmt::format("{} has another outcome at {}", idempotency.key, index.value()));
}

// Who came, left and was promoted, for the audit log.
void Oracle::apply_configuration(Index index, base::BytesView data) {
  const auto next = raft::decode_configuration(data);
  if (!next)
    throw Violation("committed_is_readable",
                    fmt::format("entry {} holds no configuration", index.value()));
  const raft::Configuration previous = std::exchange(configuration_, *next);
  may_end_late_ = may_end_late_ || (one_clock_is_wrong_ && has_lone_voter());
  const auto& before = previous.members;
  for (const auto& [id, member] : next->members)
    if (!before.contains(id))
      record(index, "node_added", id,
             fmt::format("Added node {} at {}", id.value(), member.address));
  for (const auto& [id, member] : before)
    if (!next->contains(id))
      record(index, "node_removed", id, fmt::format("Removed node {}", id.value()));
  for (const auto& [id, member] : next->members)
    if (before.contains(id) && before.at(id).learner() && member.voter)
      record(index, "node_promoted", id,
             fmt::format("Node {} has caught up and votes now", id.value()));
  for (const auto& [id, member] : next->members)
    if (before.contains(id) && before.at(id).voter && !member.voter && member.promote)
      record(index, "node_demoted", id,
             fmt::format("Node {} came with another data directory: it votes again once it has "
                         "caught up",
                         id.value()));
}

ipam::CommandVersion Oracle::version_in_force() const {
  return static_cast<ipam::CommandVersion>(std::max(1u, configuration_.command_version()));
}

ipam::Undo Oracle::undo_of_last_change(ipam::AllocationId id) const {
  const std::vector<ipam::Allocation>& versions = allocations_.at(id.value() - 1);
  const ipam::Allocation& last = versions.back();
  ipam::Reversal reversal{{ipam::ObjectKind::allocation, id.value()}};
  if (last.status == ipam::AllocationStatus::allocated) reversal.if_revision = last.revision;
  if (versions.size() > 1) reversal.earlier = versions[versions.size() - 2];
  return {last.revision, last.released_at.value_or(last.allocated_at), {std::move(reversal)}};
}

ipam::Command Oracle::cut_of_audit_log() const {
  const ipam::AuditEntry& newest = audit_.back();
  return {"system", ipam::CutAudit{{newest.id, newest.revision, newest.timestamp, newest.hash}}};
}

void Oracle::record(Index index, const char* action, NodeId node, std::string details) {
  ipam::RecordEvent event{action, fmt::format("node-{}", node.value()), std::move(details)};
  const auto applied = machine_.apply(ipam::Revision(index.value()), machine_->counters().now,
                                      {"system", std::move(event)}, version_in_force());
  note(index, applied.changes);
}

void Oracle::note(Index index, const std::vector<ipam::Change>& changes) {
  std::set<ipam::NetworkId> deleted_networks;
  for (const ipam::Change& change : changes) {
    if (const auto* audit = std::get_if<ipam::AuditAppended>(&change)) {
      if (audit->entry.id.value() != audit_.size() + 1)
        throw Violation("history_matches_oracle",
                        fmt::format("audit entry {} follows {}", audit->entry.id.value(),
                                    audit_.size()));
      audit_.push_back(audit->entry);
    } else if (const auto* network = std::get_if<ipam::NetworkPut>(&change)) {
      follow_network(network->network);
    } else if (const auto* deleted = std::get_if<ipam::NetworkDeleted>(&change)) {
      networks_.erase(deleted->id);
      deleted_networks.insert(deleted->id);
    } else if (const auto* waits = std::get_if<ipam::QuarantinePut>(&change)) {
      follow_quarantine(waits->quarantine);
    } else if (const auto* put = std::get_if<ipam::AllocationPut>(&change)) {
      const std::size_t at = put->allocation.id.value() - 1;
      if (allocations_.size() <= at) allocations_.resize(at + 1);
      allocations_[at].push_back(put->allocation);
      if (put->allocation.revision.value() != index.value())
        throw Violation("history_matches_oracle", "a change does not carry its index");
      hold(put->allocation);
      follow_lease(put->allocation);
    }
  }
  // But for what was told to wait in its parent since.
  std::erase_if(waits_, [&](const auto& entry) {
    return deleted_networks.contains(entry.second.first.network_id);
  });
}

// What it has goes with it to another VRF.
void Oracle::follow_network(const ipam::Network& network) {
  networks_[network.id] = network;
  const auto known = vrf_of_.emplace(network.id, network.vrf).first;
  const ipam::VrfId before = std::exchange(known->second, network.vrf);
  if (before == network.vrf) return;
  std::vector<ipam::Allocation> held;
  for (const auto& [place, allocation] : held_)
    if (allocation.network_id == network.id) held.push_back(allocation);
  for (const ipam::Allocation& allocation : held) {
    held_.erase({before, allocation.first});
    check_held_once(network.vrf, allocation);
    held_[{network.vrf, allocation.first}] = allocation;
  }
  std::vector<std::pair<ipam::Allocation, ipam::TimeMs>> waiting;
  for (const auto& [place, wait] : waits_)
    if (wait.first.network_id == network.id) waiting.push_back(wait);
  for (const auto& wait : waiting) {
    waits_.erase({before, wait.first.first});
    waits_[{network.vrf, wait.first.first}] = wait;
  }
}

void Oracle::hold(const ipam::Allocation& allocation) {
  if (allocation.status == ipam::AllocationStatus::expired &&
      allocation.released_at < allocation.expires_at)
    throw Violation("no_lease_ends_early",
                    fmt::format("{} ended before its end", ipam::to_string(allocation.id)));
  const ipam::VrfId vrf = vrf_of_.at(allocation.network_id);
  if (allocation.status != ipam::AllocationStatus::allocated) {
    held_.erase({vrf, allocation.first});
    const auto seconds = networks_.at(allocation.network_id).quarantine_seconds;
    if (seconds > 0) waits_until_[allocation.id] = appending_ + seconds * second;
    if (seconds > 0)
      waits_[{vrf, allocation.first}] = {allocation,
                                         *allocation.released_at + ipam::TimeMs{1000} * seconds};
    return;
  }
  check_waits(allocation);
  if (allocation.hostname.starts_with(key_prefix)) {
    const auto [first, is_first] = keyed_allocations_.emplace(allocation.hostname, allocation.id);
    if (!is_first && first->second != allocation.id)
      throw Violation("one_outcome_per_key",
                      fmt::format("{} made {} and {}", allocation.hostname,
                                  ipam::to_string(first->second), ipam::to_string(allocation.id)));
  }
  check_held_once(vrf, allocation);
  held_[{vrf, allocation.first}] = allocation;
}

void Oracle::check_held_once(ipam::VrfId vrf, const ipam::Allocation& allocation) const {
  const auto after = held_.upper_bound({vrf, allocation.last});
  if (after != held_.begin() && std::prev(after)->first.first == vrf) {
    const ipam::Allocation& other = std::prev(after)->second;
    if (other.last >= allocation.first && other.first.family == allocation.first.family &&
        other.id != allocation.id)
      throw Violation("no_address_twice",
                      fmt::format("{} is held by {} and {}", ipam::to_string(allocation.first),
                                  ipam::to_string(other.id), ipam::to_string(allocation.id)));
  }
}

// A network that is made over addresses which wait gets them, and ends their wait when it is
// deleted. Of a block that two networks have it is not followed any more.
void Oracle::follow_quarantine(const ipam::Quarantine& quarantine) {
  const ipam::VrfId vrf = vrf_of_.at(quarantine.network_id);
  const auto after = waits_.upper_bound({vrf, quarantine.first});
  if (after == waits_.begin()) return;
  const auto found = std::prev(after);
  ipam::Allocation& ended = found->second.first;
  if (ended.id != quarantine.allocation_id) return;
  if (moves_time_) found->second.second = quarantine.ends_at;
  if (ended.first == quarantine.first && ended.last == quarantine.last)
    ended.network_id = quarantine.network_id;
  else
    waits_.erase(found);
}

bool Oracle::has_new_end(const ipam::Allocation& allocation) const {
  const std::vector<ipam::Allocation>& versions = allocations_[allocation.id.value() - 1];
  return versions[versions.size() - 2].expires_at != allocation.expires_at;
}

void Oracle::follow_lease(const ipam::Allocation& allocation) {
  // The time that a command takes, and what a clock is slewed in the longest lease.
  constexpr Time tolerance = 20 * millisecond;
  const auto lease = leases_.find(allocation.id);
  if (allocation.status == ipam::AllocationStatus::expired && lease != leases_.end() &&
      !clocks_lost_ && appending_ + tolerance < lease->second.begun + lease->second.ttl)
    throw Violation("no_lease_ends_early",
                    fmt::format("{} was to last {} ms and ended after {} ms",
                                ipam::to_string(allocation.id), lease->second.ttl / millisecond,
                                (appending_ - lease->second.begun) / millisecond));
  if (allocation.status == ipam::AllocationStatus::allocated && allocation.expires_at) {
    const std::int64_t left_ms = *allocation.expires_at - machine_->counters().now;
    const Time left = static_cast<Time>(std::max<std::int64_t>(left_ms, 0)) * millisecond;
    const bool is_granted = allocations_[allocation.id.value() - 1].size() == 1 ||
                            (!moves_time_ && !grants_grace_ && has_new_end(allocation));
    if (is_granted) {
      leases_[allocation.id] = {appending_, left, appending_ + left};
    } else if (lease != leases_.end() && grants_grace_) {
      Lease& known = lease->second;
      known.ttl = std::max(known.ttl, appending_ + left - known.begun);
      known.due = std::max(known.due, appending_ + left);
    } else if (lease != leases_.end() && moves_time_) {
      lease->second.due = std::max(lease->second.due, appending_ + left);
    }
    // A lease from before the boot that changes under a wrong clock is allowed to end late.
    if (guard_ && allocation.id < guard_->first_allocation && !moves_time_ &&
        leases_.contains(allocation.id))
      leases_.at(allocation.id).due = std::numeric_limits<Time>::max() / 2;
  } else {
    leases_.erase(allocation.id);
  }
}

// The workload never forces an address, so none may be handed out that waits, but to whom it was
// taken from.
void Oracle::check_waits(const ipam::Allocation& allocation) {
  std::erase_if(waits_, [&](const auto& entry) {
    return entry.second.second <= machine_->counters().now;
  });
  const ipam::VrfId vrf = vrf_of_.at(allocation.network_id);
  const auto after = waits_.upper_bound({vrf, allocation.last});
  if (after == waits_.begin() || std::prev(after)->first.first != vrf) return;
  const ipam::Allocation& ended = std::prev(after)->second.first;
  const bool is_own = ended.extras && allocation.extras && !ended.extras->owner.empty() &&
                      ended.extras->owner == allocation.extras->owner &&
                      ended.first == ended.last && ended.first == allocation.first;
  if (is_own) {
    waits_.erase({vrf, ended.first});
    return;
  }
  if (ended.last >= allocation.first && ended.first.family == allocation.first.family)
    throw Violation("no_address_in_quarantine",
                    fmt::format("{} of {} waits, and {} got it", ipam::to_string(ended.first),
                                ipam::to_string(ended.id), ipam::to_string(allocation.id)));
}

// ---- checks ----

void Oracle::check_no_lease_is_late(Time now, Time awake_since) const {
  if (clocks_lost_ || may_end_late_) return;
  for (const auto& [id, lease] : leases_) {
    const Time due = std::max({lease.due, led_since_, awake_since});
    if (now > due + 2 * second)
      throw Violation("no_lease_is_held_late",
                      fmt::format("{} should have ended {} ms ago", ipam::to_string(id),
                                  (now - due) / millisecond));
  }
}

void Oracle::check_digest(NodeId node, Index index, std::uint64_t digest) const {
  if (index > last() || digests_[index.value()] != digest)
    throw Violation("digest_matches_oracle",
                    fmt::format("node {} has another state as of entry {}", node.value(),
                                index.value()));
}

Index Oracle::check_outcome(const raft::ProposalId& id, const ipam::Outcome& outcome) const {
  const auto at = proposals_.find(id);
  if (at == proposals_.end())
    throw Violation("acknowledged_is_committed",
                    fmt::format("proposal {} of {:x} was answered and is not committed",
                                id.sequence, id.origin));
  if (outcomes_.at(at->second) != outcome)
    throw Violation("outcome_matches_oracle",
                    fmt::format("the client of entry {} was told something else than it is",
                                at->second.value()));
  return at->second;
}

void Oracle::check_refused(const raft::ProposalId& id) {
  refused_.insert(id);
  const auto at = proposals_.find(id);
  if (at != proposals_.end())
    throw Violation("refused_is_not_committed",
                    fmt::format("proposal {} of {:x} is committed at {} and refused", id.sequence,
                                id.origin, at->second.value()));
}

void Oracle::check_audit(NodeId node, Index index,
                         const std::vector<ipam::AuditEntry>& entries) const {
  std::size_t expected = 0;
  while (expected < audit_.size() && audit_[expected].revision.value() <= index.value())
    ++expected;
  const std::size_t deleted = std::prev(audit_cuts_.upper_bound(index))->second;
  expected -= deleted;
  const bool same = entries.size() == expected &&
                    std::equal(entries.rbegin(), entries.rend(),
                               audit_.begin() + static_cast<std::ptrdiff_t>(deleted));
  if (!same)
    throw Violation("history_matches_oracle",
                    fmt::format("node {} has {} audit entries as of {}, of {}", node.value(),
                                entries.size(), index.value(), expected));
}

void Oracle::check_allocations(NodeId node, Index index,
                               const std::vector<ipam::Allocation>& allocations) const {
  std::size_t at = 0;
  const auto fail = [&] {
    throw Violation("history_matches_oracle",
                    fmt::format("node {} has other allocations as of {}", node.value(),
                                index.value()));
  };
  for (const auto& versions : allocations_) {
    const auto after = std::ranges::find_if(versions, [&](const ipam::Allocation& version) {
      return version.revision.value() > index.value();
    });
    if (after == versions.begin()) continue;
    if (at >= allocations.size() || allocations[at] != *std::prev(after)) fail();
    ++at;
  }
  if (at != allocations.size()) fail();
}

}  // namespace simulation
