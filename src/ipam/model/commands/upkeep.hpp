// The commands that the servers propose for their own bookkeeping.
#pragma once

#include "ipam/model/catalog/label.hpp"
#include "ipam/model/commands/traits.hpp"
#include "ipam/model/model.hpp"

namespace ipam {

// Proposed by the leader when a lease is due. It ends what has expired by the command's timestamp.
struct ExpireLeases {
  static constexpr CommandTraits traits{.since = 1, .permission = Permission::server,
                                        .in_transaction = false, .cost = CommandCost::one_record};
  // Unless this is 0, later deadlines are left alone. An outage may have delayed the command.
  TimeMs due_by = 0;
  // After an outage, leases are first extended so that they have at least this much time left.
  std::uint32_t grace_ms = 0;
  // Only leases with a lower id and a higher revision than these are extended.
  AllocationId created_before = {};
  Revision changed_after = {};

  static void fields(auto& it, auto visit) {
    visit(base::since(5, it.due_by), base::since(5, it.grace_ms), base::since(5, it.created_before),
          base::since(5, it.changed_after));
  }
  friend bool operator==(const ExpireLeases&, const ExpireLeases&) = default;
};

// Proposed by the leader if replicated time is behind the wall clock. Deadlines move by the same
// amount, so every lease keeps its remaining time.
struct AdvanceClock {
  static constexpr CommandTraits traits{.since = 2, .permission = Permission::server,
                                        .in_transaction = false, .cost = CommandCost::one_record};
  TimeMs to = 0;

  static void fields(auto& it, auto visit) { visit(base::since(2, it.to)); }
  friend bool operator==(const AdvanceClock&, const AdvanceClock&) = default;
};

// Proposed by the leader when the clocks were set, forward or back. No time passes: every
// deadline moves by the same amount, except those that the command's boot guard protects.
struct StepClock {
  static constexpr CommandTraits traits{.since = 3, .permission = Permission::server,
                                        .in_transaction = false, .cost = CommandCost::one_record};
  TimeMs by = 0;
  bool keeps_stamps = false;  // It is a step back of a cluster, and adds to Counters::set_back.

  static void fields(auto& it, auto visit) {
    visit(base::since(3, it.by), base::since(5, it.keeps_stamps));
  }
  friend bool operator==(const StepClock&, const StepClock&) = default;
};

// Proposed by the leader if audit entries are older than --audit-retention.
struct CutAudit {
  static constexpr CommandTraits traits{.since = 4, .permission = Permission::server,
                                        .in_transaction = false, .cost = CommandCost::one_record};
  AuditCut cut;

  static void fields(auto& it, auto visit) { visit(it.cut); }
  friend bool operator==(const CutAudit&, const CutAudit&) = default;
};

// Saves a batch of the provisional records of 1.0.0. It occurs only in stored logs.
struct SaveRecords {
  static constexpr CommandTraits traits{.since = 4, .permission = Permission::server,
                                        .in_transaction = false, .cost = CommandCost::one_record};
  static constexpr std::size_t batch_max = 5000;  // of labels and VLANs together
  struct LabelKey {
    LabelKind kind = LabelKind::site;
    std::string name;
    static void fields(auto& it, auto visit) { visit(it.kind, it.name); }
    friend bool operator==(const LabelKey&, const LabelKey&) = default;
  };
  struct VlanKey {
    std::string group;
    std::uint32_t vid = 0;
    static void fields(auto& it, auto visit) { visit(it.group, it.vid); }
    friend bool operator==(const VlanKey&, const VlanKey&) = default;
  };
  std::vector<LabelKey> labels;
  std::vector<VlanKey> vlans;

  static void fields(auto& it, auto visit) { visit(it.labels, it.vlans); }
  friend bool operator==(const SaveRecords&, const SaveRecords&) = default;
};

// Sets Counters::requires_authentication. A server that requires authentication proposes it.
// No client has caused it, so it adds no audit entry.
struct RequireAuthentication {
  static constexpr CommandTraits traits{.since = 5, .permission = Permission::server,
                                        .in_transaction = false, .cost = CommandCost::one_record};
  static void fields(auto&, auto visit) { visit(); }
  friend bool operator==(const RequireAuthentication&, const RequireAuthentication&) = default;
};

// Adds an event of the cluster, such as leader_elected, to the audit log.
struct RecordEvent {
  static constexpr CommandTraits traits{.since = 1, .permission = Permission::server,
                                        .in_transaction = false, .cost = CommandCost::one_record};
  std::string action;
  std::string resource;
  std::string details;

  static void fields(auto& it, auto visit) { visit(it.action, it.resource, it.details); }
  friend bool operator==(const RecordEvent&, const RecordEvent&) = default;
};

// The API refused a request after looking at the address plan. This command changes nothing, and
// stores the refusal under the request's idempotency key. If the key already has an outcome, that
// outcome is replayed as for any other command.
struct RecordRefusal {
  static constexpr CommandTraits traits{.since = 3, .permission = Permission::any_writer,
                                        .in_transaction = false, .cost = CommandCost::one_record};
  std::string response;  // The state machine does not interpret it.

  static constexpr std::size_t bytes_max = 4u << 20;  // enough for an error in each imported row
  static void fields(auto& it, auto visit) { visit(base::since(3, it.response)); }
  friend bool operator==(const RecordRefusal&, const RecordRefusal&) = default;
};

}  // namespace ipam
