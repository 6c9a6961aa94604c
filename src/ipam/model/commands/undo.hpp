// The command that reverses an earlier write.
#pragma once

#include "ipam/model/commands/traits.hpp"
#include "ipam/model/plan_object.hpp"

namespace ipam {

// Returns one object to the state that it had before a write.
struct Reversal {
  ObjectId id;
  // The object must have this revision. If it is 0, the object must not exist, and it is restored
  // under a new id.
  Revision if_revision = {};
  // Absent if the write created the object, which is then deleted or released. Its VRF or network
  // may be the `id` of another reversal that restores it.
  std::optional<PlanObject> earlier = {};
  // From version 4 on, this is the version that the write left if it edited the object. Only the
  // fields in which the two versions differ are then compared and restored, so `if_revision` only
  // says that the object must exist. Both may omit the other fields (undo/edited_fields.hpp).
  std::optional<PlanObject> later = {};

  friend bool operator==(const Reversal&, const Reversal&) = default;
};

// The audit entry of an imported host has this before imported_mark if it ended a quarantine.
inline constexpr std::string_view returned_mark = " (back from quarantine)";

// Reverses one write completely or not at all. The node that receives the request reads the earlier
// versions from its history.
struct Undo {
  static constexpr CommandTraits traits{.since = 3, .permission = Permission::footprint,
                                        .in_transaction = false, .cost = CommandCost::estimated};
  Revision revision;
  TimeMs time = 0;                       // of that write
  std::vector<Reversal> reversals = {};  // 1 to undo_objects_max, each for another object
  // The networks, hosts, reservations, VLANs and labels around the restored objects, as they were
  // before the write. It lists only those that have changed since then, at most undo_objects_max.
  std::vector<PlanObject> surroundings = {};
  // The hosts that the write imported without ending a quarantine, in ascending order.
  std::vector<AllocationId> imported_hosts = {};

  static void fields(auto& it, auto visit) {
    visit(it.revision, it.time, it.reversals, base::since(4, it.surroundings),
          base::since(8, it.imported_hosts));
  }
  friend bool operator==(const Undo&, const Undo&) = default;
};
// A transaction may create transaction_records_max objects and move moves_max others.
inline constexpr std::size_t undo_objects_max = 40'000;

}  // namespace ipam
