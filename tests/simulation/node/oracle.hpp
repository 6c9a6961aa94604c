// What the cluster should have come to: the committed log applied to a state machine of its own,
// once. Nodes are compared with it after every step, and clients' answers, too. Its names of broken
// invariants:
//
//   digest_matches_oracle        a node's state as of an index is the oracle's
//   entries_are_known_to_all     no entry is of a version that a member may not know
//   one_outcome_per_proposal     a proposal is in the committed log at most once
//   refused_is_not_committed     what a client was told is certainly not in the log is not
//   acknowledged_is_committed    what a client was told is done is in the committed log
//   outcome_matches_oracle       and the outcome it was told is the one that it has there
//   real_time_order              an operation that began after another ended comes after it
//   no_address_twice             no address has two holders in one VRF
//   observed_is_skipped          automatic allocation takes no address seen in the last 30 days
//   one_outcome_per_key          a command that is sent again with its idempotency key, to any
//                                node, allocates once and has the outcome of the first time,
//                                for as long as the key is kept
//   no_lease_ends_early          whatever the wall clocks of a minority say
//   no_lease_is_held_late        no longer than two seconds after its end, or after a leader came
//   grace_follows_outage         a grace period is no longer than a silence of the log has been
//   one_clock_moves_no_date      nothing is dated later than a majority of the clocks says
//   history_matches_oracle       audit and allocations of state.db are those of the committed log
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "events.hpp"
#include "invariants.hpp"
#include "raft/core/message.hpp"
#include "recorded_machine.hpp"

namespace simulation {

// What the clocks say when the simulation begins.
inline constexpr std::int64_t epoch_ms = 1'700'000'000'000;

// Of the idempotency keys of the workload, and of the hostnames that say which key made them.
inline constexpr std::string_view key_prefix = "key-";

class Oracle {
 public:
  explicit Oracle(raft::Configuration initial) : configuration_(std::move(initial)) {
    digests_.push_back(machine_->digest());
  }

  // An entry is in a log: it was appended at the time of the first one.
  void saw(raft::Index index, raft::Term term, Time now) {
    if (index > last()) appended_.emplace(std::pair(index, term), now);
  }
  // ---- what is promised of the time ----
  // A node starts whose disk may say wrongly how far its clock is off, until that is written again.
  // Where those are a majority, leases may end at any time from then on.
  void doubt_clock(raft::NodeId node);
  void count_doubtful_clocks(const raft::Configuration& members);
  void trust_clock(raft::NodeId node) { doubtful_.erase(node); }
  // The leases that are granted from now on must end on time again, whatever happened before.
  void trust_clocks_again();
  // From now on the clock of one machine may be wrong at any time.
  void clock_is_wrong();
  // All machines' clocks were set, by so much.
  void clocks_were_set(std::int64_t by_ms);
  std::int64_t clocks_set_ms() const { return clocks_set_ms_; }
  // Applies what is committed beyond what it has. Throws Violation.
  void follow(const Invariants& invariants);

  raft::Index last() const { return raft::Index(digests_.size() - 1); }
  // REQUIRES: index <= last().
  std::uint64_t digest(raft::Index index) const { return digests_[index.value()]; }
  const ipam::StateMachine& machine() const { return *machine_; }
  const raft::Configuration& configuration() const { return configuration_; }
  // The number of entries in the audit log.
  std::size_t records() const { return audit_.size(); }
  // The number of StepClock commands in the log.
  std::uint64_t clock_steps() const { return clock_steps_; }
  // Whether the audit log has an entry that the other one lacks, or such an entry of a client.
  bool has_own_record(const Oracle& other) const { return common_records(other) < records(); }
  bool has_own_client_write(const Oracle& other) const;
  ipam::CommandVersion version_in_force() const;  // of commands
  // The command that reverses the last change of an allocation. REQUIRES: the id was assigned.
  ipam::Undo undo_of_last_change(ipam::AllocationId id) const;
  // The command that deletes all audit entries so far. REQUIRES: records() > 0.
  ipam::Command cut_of_audit_log() const;
  bool is_committed(const raft::ProposalId& id) const { return proposals_.contains(id); }

  // ---- checks; they throw Violation ----
  void check_digest(raft::NodeId node, raft::Index index, std::uint64_t digest) const;
  // The client of `id` gets `outcome`. Gives the index of its entry.
  raft::Index check_outcome(const raft::ProposalId& id, const ipam::Outcome& outcome) const;
  void check_refused(const raft::ProposalId& id);
  // What state.db has as of `index`.
  void check_audit(raft::NodeId node, raft::Index index,
                   const std::vector<ipam::AuditEntry>& entries) const;
  void check_allocations(raft::NodeId node, raft::Index index,
                         const std::vector<ipam::Allocation>& allocations) const;
  // `awake_since`: when the leader began to run that runs now.
  void check_no_lease_is_late(Time now, Time awake_since) const;

 private:
  struct KeyedOutcome {
    ipam::Outcome outcome;
    std::int64_t ends_ms = 0;
    raft::Index index;
    bool has_ended = false;  // It had expired before the time was corrected.
  };
  struct Lease {
    Time begun = 0;
    Time ttl = 0;  // as it was granted
    Time due = 0;  // when it has to end; a correction of the clock can make this later
  };

  void apply(raft::Index index, const Invariants::Committed& entry);
  void apply_command(raft::Index index, base::BytesView data);
  void follow_observations(const ipam::Command& command, const std::vector<ipam::Change>& changes);
  void follow_keys(const std::string& key, const ipam::Applied& applied, ipam::TimeMs before_ms);
  void check_key(raft::Index index, const ipam::IdempotencyKey& idempotency,
                 const ipam::Outcome& outcome);
  void apply_configuration(raft::Index index, base::BytesView data);
  void record(raft::Index index, const char* action, raft::NodeId node, std::string details);
  void note(raft::Index index, const std::vector<ipam::Change>& changes);
  void follow_network(const ipam::Network& network);
  void hold(const ipam::Allocation& allocation);
  void check_held_once(ipam::VrfId vrf, const ipam::Allocation& allocation) const;
  void follow_quarantine(const ipam::Quarantine& quarantine);
  std::size_t common_records(const Oracle& other) const;
  bool has_new_end(const ipam::Allocation& allocation) const;
  void follow_lease(const ipam::Allocation& allocation);
  void check_waits(const ipam::Allocation& allocation);
  void check_grace(raft::Index index, const ipam::Command& command);
  void check_date(raft::Index index, std::int64_t stamp_ms);
  bool has_lone_voter() const {
    return !configuration_.joint && configuration_.voter_count() == 1;
  }

  RecordedMachine machine_;
  raft::Configuration configuration_;
  std::vector<std::uint64_t> digests_;  // by index
  std::map<raft::ProposalId, raft::Index> proposals_;
  std::map<raft::Index, ipam::Outcome> outcomes_;
  std::map<std::string, KeyedOutcome> keyed_outcomes_;           // by idempotency key, the first
  std::map<std::string, ipam::AllocationId> keyed_allocations_;  // by hostname that is a key
  std::set<raft::ProposalId> refused_;
  // The number of audit entries that are deleted from each index on.
  std::map<raft::Index, std::size_t> audit_cuts_{{raft::Index(), 0}};
  std::map<std::pair<raft::Index, raft::Term>, Time> appended_;
  Time appending_ = 0;  // when the entry that is being applied was appended
  raft::Term led_in_;
  Time led_since_ = 0;
  std::map<ipam::AllocationId, Lease> leases_;
  std::set<raft::NodeId> doubtful_;
  std::optional<ipam::BootGuard> guard_;  // of the command that is being applied
  bool moves_time_ = false;  // the command that is being applied corrects the time
  std::uint64_t clock_steps_ = 0;
  bool grants_grace_ = false;  // the command that is being applied extends leases
  Time last_command_ = 0, longest_silence_ = 0;
  bool one_clock_is_wrong_ = false;
  bool clocks_lost_ = false;     // leases may end at any time
  bool may_end_late_ = false;    // only late
  std::int64_t clocks_set_ms_ = 0;  // what all clocks say, beside the true time
  std::optional<std::int64_t> ahead_ms_;  // of that, what was dated: so much may be
  std::vector<ipam::AuditEntry> audit_;                         // by id - 1
  std::vector<std::vector<ipam::Allocation>> allocations_;      // by id - 1: all versions
  std::map<ipam::NetworkId, ipam::VrfId> vrf_of_;               // of all networks that ever were
  std::map<std::pair<ipam::VrfId, ipam::Address>, ipam::Day> last_seen_;
  // Active ones by VRF and first address.
  std::map<std::pair<ipam::VrfId, ipam::Address>, ipam::Allocation> held_;
  // Ended allocations of networks with a quarantine, until that is over.
  std::map<ipam::NetworkId, ipam::Network> networks_;
  std::map<std::pair<ipam::VrfId, ipam::Address>, std::pair<ipam::Allocation, ipam::TimeMs>>
      waits_;
  std::map<ipam::AllocationId, Time> waits_until_;  // in real time
};

}  // namespace simulation
