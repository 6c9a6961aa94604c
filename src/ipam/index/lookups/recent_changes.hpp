// Records which parts of the address plan changed most recently, so that a cache can update only
// those parts. A PinnedView is unsuitable for this, because every write copies its objects while a
// view is open. The list is not part of the replicated state, and it includes changes that were
// rolled back. This code does no I/O and runs on the io thread.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "ipam/model/plan_object.hpp"

namespace ipam {

// The number of changes that are remembered. It is enough for the largest transaction, and takes 2
// MB.
inline constexpr std::size_t recent_changes_max = 32'768;

struct ChangedPlace {
  ObjectKind kind = ObjectKind::vrf;
  // The id of the VRF for a network, an allocation or a reservation. For other kinds, the id of the
  // record itself.
  std::uint64_t id = 0;
  // For a network, this is its prefix. For allocations and reservations, it is a prefix that
  // contains the first address of each changed object.
  Prefix block = {};
};

class RecentChanges {
 public:
  using Mark = std::uint64_t;

  // Returns the current position in the list of changes, for a later call of visit_since().
  // Recording starts with the first call of this function.
  Mark mark() {
    is_recording_ = true;
    return count_;
  }
  bool is_recording() const { return is_recording_; }

  void note(const ChangedPlace& place) {
    if (!is_recording_) return;
    if (ring_.size() < recent_changes_max)
      ring_.push_back(place);
    else
      ring_[count_ % recent_changes_max] = place;
    ++count_;
  }

  // Visits the changes after `mark`. Returns false, and visits nothing, if some of them are no
  // longer stored.
  bool visit_since(Mark mark, const std::function<void(const ChangedPlace&)>& visit) const {
    if (count_ - mark > ring_.size()) return false;
    for (; mark < count_; ++mark) visit(ring_[mark % recent_changes_max]);
    return true;
  }

 private:
  std::vector<ChangedPlace> ring_;
  Mark count_ = 0;
  bool is_recording_ = false;
};

}  // namespace ipam
