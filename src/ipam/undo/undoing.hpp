// The state of one Undo while it is being decided. undo_decisions.cpp runs the phases and
// implements those for VRFs, VLANs and labels. undo_networks.cpp implements the phases for
// networks, and undo_ranges.cpp those for allocations and reservations. undo_references.cpp updates
// references to labels and VLANs that have changed since the write. The decision rolls everything
// back after an error. This code does no I/O. The object lives for the length of one decision.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "ipam/rules/decision.hpp"
#include "ipam/rules/networks/holdings.hpp"

namespace ipam {

class Undoing {
 public:
  Undoing(Decision& decision, const Undo& command)
      : decision_(decision), plan_(decision.plan), command_(command) {}

  Outcome run();

 private:
  // An undo reports at most this many conflicts, and at most this many warnings.
  static constexpr std::size_t sentences_max = 100;

  struct Step {
    const Reversal* reversal = nullptr;
    std::optional<PlanObject> now;     // the current object; absent if the undo restores it
    std::optional<PlanObject> target;  // the object after the undo; absent if it is removed

    template <class Object>
    const Object* current() const {
      return now ? &std::get<Object>(*now) : nullptr;
    }
    template <class Object>
    const Object* earlier() const {
      return target ? &std::get<Object>(*target) : nullptr;
    }
  };
  // The contents that were removed from a network, and the VRF into which they will be put back.
  struct Displaced {
    VrfId vrf;
    // The usable range of the network that held the contents.
    UsableRange usable;
    // True if the undo deletes the network that held the contents.
    bool is_removed = false;
    Holdings holdings;
  };

  // ---- the phases, in order ----
  void check_preconditions();
  void check_ranges_keep_vrf();
  void put_vrfs();
  void inherit_quarantine_periods();
  void note_pool_peaks();
  void take_out_ranges();  // A range is an allocation or a reservation.
  void take_out_networks();
  void put_networks();
  void put_ranges();
  void check_nat_entries();
  void remove_vrfs();
  void put_catalog();
  void check_records_unused();

  bool choose_target(Step& step);
  bool revert(Step& step, PlanObject& earlier, PlanObject later);
  template <CatalogRecord Record>
  void put_records();
  // Checks that the record can be restored. If it cannot, for example because another record has
  // its name, the function reports a conflict and returns false. There is no generic
  // implementation, so every kind of record must define this rule.
  template <CatalogRecord Record>
  bool make_room_for_record(Record& record);
  void check_no_later_subnet(const Network& network);
  void check_nothing_within(const Network& network);
  void displace_observations(const Network& now, const Network& earlier, VrfId vrf);
  void displace(const NetworkState& state, VrfId vrf, bool is_removed);
  bool make_room_for(const Network& network);
  void continue_forecast_of(const Step& step, Network& restored);
  void put_quarantine(const Quarantine& quarantine, const Displaced& from);
  void put_last_held(LastHeld held, VrfId vrf);
  template <class Range>
  const NetworkState* home_for(const Range& range, bool is_listed);
  bool make_room_for(const Reservation& reservation, bool is_listed);
  const Reservation* later_reservation_over(const Allocation& allocation) const;
  Overrides overrides_to_restore(const Allocation& allocation, const NetworkState& state) const;
  bool take(const Allocation& allocation, const Allocation& subject, const Overrides& overrides);
  void put_back(const Allocation& allocation, const Displaced& from);
  void put_reservation(const Step& step);
  void put_allocation(const Step& step);
  bool check_later_sighting(const Allocation& allocation, VrfId vrf);
  // Reports a conflict and returns true if the host has an active allocation.
  bool check_moved_host(const Reversal& reversal, bool may_be_hidden);
  void warn_of_lost_peaks();
  void warn_of_freed_gateways();
  void warn_of_shorter_periods();
  void warn_of_later_hosts();
  void warn_of_later_hosts(const NetworkState& state, const AddressRange& range,
                           std::string_view what);

  void index_surroundings();
  // Updates the label names in both versions to the current names, and links `earlier` to its
  // VLAN's current group and VID.
  void follow_references(PlanObject& earlier, PlanObject* later);
  // Updates the label names in the object. Returns false if one of the names now belongs to a
  // different label.
  bool follow_labels(PlanObject& object) const;
  std::string name_now(LabelKind kind, const std::string& name, bool& is_lost) const;
  void follow_vlan(Network& network, const VlanPlace& place, const std::optional<VlanPlace>& left);
  bool has_other_networks(const VlanPlace& place) const;
  void restore_ended_vlans();
  void update_vlan_names();
  // Returns the object as it was before the write, or nullptr if the command's `surroundings` do
  // not include it.
  template <class Object>
  const Object* before_write(const ObjectId& id) const {
    const auto found = surroundings_.find(id);
    return found != surroundings_.end() ? &std::get<Object>(*found->second) : nullptr;
  }

  const std::vector<Step>& steps_of(ObjectKind kind) const {
    return steps_.at(static_cast<std::size_t>(kind) - 1);
  }
  bool may_use(VrfId vrf) const;
  bool may_see(const PlanObject& object) const;
  const Grant* grant_with(LabelId label) const;
  // Returns the object's current numeric id. It differs from `id` if this undo has restored the
  // object under a new id.
  std::uint64_t number_now(const ObjectId& id) const;
  // Reports a conflict or a warning. The message is the object's name followed by `text`.
  void conflict(const PlanObject& object, std::string_view text);
  void warn(const PlanObject& object, std::string_view text);
  void conflict(std::string_view sentence);
  // record() adds a finished step to the report. audit() does the same and also writes the step's
  // audit entry.
  void record(const Step& step, const PlanObject& object);
  void audit(const Step& step, const PlanObject& object);

  Decision& decision_;
  AddressPlan& plan_;
  const Undo& command_;
  std::array<std::vector<Step>, std::variant_size_v<PlanObject::Plain>> steps_;
  std::set<ObjectId> listed_;
  std::map<ObjectId, std::uint64_t> new_numbers_;
  std::vector<Displaced> displaced_;
  PoolPeaks peaks_;
  // The observations that move, grouped by their destination VRF.
  std::vector<std::pair<VrfId, std::vector<Observation>>> observations_;
  std::map<ObjectId, const PlanObject*> surroundings_;
  std::map<VlanPlace, const Vlan*> vlans_before_;
  std::map<LabelName, const Label*> labels_before_;
  // The deleted implicit VLANs that must be recreated because a restored network belongs to them.
  std::map<VlanPlace, const Vlan*> ended_vlans_;
  std::set<AllocationId> released_;  // the allocations that this undo has released
  // The present allocations of the hosts that this undo moves back, by the hosts' first ones.
  std::map<AllocationId, const Allocation*> returning_;
  std::map<std::pair<VrfId, Prefix>, const Network*> removed_networks_;
  UndoReport report_;
  // The conflict messages, one per line.
  std::string conflicts_;
  std::size_t conflict_count_ = 0;
  Checked status_;
};

}  // namespace ipam
