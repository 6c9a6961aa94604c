// The state of one Undo while it is decided. undo_decisions.cpp has the order of the phases, and
// those for VRFs, VLANs and labels. undo_networks.cpp has those for networks and their contents.
// Pure; lives for the length of one decision, which rolls everything back after an error.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "ipam/rules/decision.hpp"
#include "ipam/rules/holdings.hpp"

namespace ipam {

class Undoing {
 public:
  Undoing(Decision& decision, const Undo& command)
      : decision_(decision), plan_(decision.plan), command_(command) {}

  Outcome run();

 private:
  struct Step {
    const Reversal* reversal = nullptr;
    std::optional<PlanObject> now;  // as the undo found it; absent if it is to be restored

    template <class Object>
    const Object* current() const {
      return now ? &std::get<Object>(*now) : nullptr;
    }
    template <class Object>
    const Object* earlier() const {
      return reversal->earlier ? &std::get<Object>(*reversal->earlier) : nullptr;
    }
  };
  // What was taken out of a network, and the VRF in which it is put back.
  struct Displaced {
    VrfId vrf;
    Holdings holdings;
  };

  // ---- the phases, in order ----
  void check_preconditions();
  void put_vrfs();
  void take_out_ranges();  // A range is an allocation or a reservation.
  void take_out_networks();
  void put_networks();
  void put_ranges();
  void remove_vrfs();
  void put_catalog();
  void check_records_unused();

  template <class Record>
  void put_records(ObjectKind kind);
  bool make_room_for(Vlan& vlan);
  bool make_room_for(Label& label);
  void check_no_later_subnet(const Network& network);
  void displace(const NetworkState& state, VrfId vrf, bool is_removed);
  bool make_room_for(const Network& network);
  void put_quarantine(const Quarantine& quarantine, VrfId vrf);
  void put_last_held(LastHeld held, VrfId vrf);
  template <class Range>
  const NetworkState* home_for(const Range& range, bool is_listed);
  bool make_room_for(const Reservation& reservation, bool is_listed);
  bool make_room_for(const Allocation& allocation, bool is_listed);
  void put_reservation(const Step& step);
  void put_allocation(const Step& step);

  const std::vector<Step>& steps_of(ObjectKind kind) const {
    return steps_.at(static_cast<std::size_t>(kind) - 1);
  }
  std::optional<PlanObject> find(const ObjectId& id) const;
  bool may_use(VrfId vrf) const;
  bool may_see(const PlanObject& object) const;
  // Returns the new number if this undo has restored the object.
  std::uint64_t number_now(const ObjectId& id) const;
  // `text` continues a sentence whose subject is the object.
  void conflict(const PlanObject& object, std::string_view text);
  // Adds a finished step to the report. audit() also writes its audit entry.
  void record(const Step& step, const PlanObject& object);
  void audit(const Step& step, const PlanObject& object);

  Decision& decision_;
  AddressPlan& plan_;
  const Undo& command_;
  std::array<std::vector<Step>, std::variant_size_v<PlanObject>> steps_;
  std::set<ObjectId> listed_;
  std::map<ObjectId, std::uint64_t> new_numbers_;
  std::vector<Displaced> displaced_;
  std::set<AllocationId> released_;  // by this undo
  UndoReport report_;
  std::string conflicts_;  // one per line
  std::size_t conflict_count_ = 0;
  std::optional<Error> failure_;
};

}  // namespace ipam
