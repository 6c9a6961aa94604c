// All vacated ranges, by address and by their last day. The address plan owns this object, which
// does no I/O.
//
// Invariant: every range is valid, and no two ranges of a VRF overlap. A range whose last day has
// passed stays here until it is deleted, so readers ask VacatedRange::holds_on().
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "base/assert.hpp"
#include "ipam/model/addresses/vacated_range.hpp"

namespace ipam {

class VacatedTable {
 public:
  using Place = std::pair<VrfId, Address>;

  const std::map<Place, VacatedRange>& by_address() const { return by_address_; }
  std::size_t size() const { return by_address_.size(); }
  // REQUIRES: the table is not empty.
  const VacatedRange& ending_first() const { return by_address_.at(by_end_.begin()->second); }

  // Returns the lowest range that has an address from `first` to the value `last`, or nullptr.
  const VacatedRange* first_in(VrfId vrf, const Address& first, U128 last) const {
    const auto next = by_address_.upper_bound({vrf, first});
    if (next != by_address_.begin())
      if (const VacatedRange& before = std::prev(next)->second;
          before.vrf == vrf && first <= before.last)
        return &before;
    const bool is_found =
        next != by_address_.end() && next->first <= Place(vrf, {first.family, last});
    return is_found ? &next->second : nullptr;
  }

  // Visits what is vacated there on the day, in ascending order, until `visit` returns false. The
  // ranges are cut to the bounds.
  template <class Visit>
  void visit(VrfId vrf, Address first, U128 last, Day day, const Visit& visit) const {
    while (const VacatedRange* const found = first_in(vrf, first, last)) {
      VacatedRange part = *found;
      part.first = std::max(part.first, first);
      part.last.value = std::min(part.last.value, last);
      if ((part.holds_on(day) && !visit(part)) || part.last.value == last) return;
      first.value = part.last.value + 1;
    }
  }

  static bool is_valid(const VacatedRange& range) {
    return range.first.family == range.last.family && range.first <= range.last &&
           ipam::is_valid(range.cause) && range.last_day <= day_of(time_ms_max);
  }
  // REQUIRES: it overlaps no other range.
  void add(const VacatedRange& range) {
    ASSERT(is_valid(range) && first_in(range.vrf, range.first, range.last.value) == nullptr);
    const Place place(range.vrf, range.first);
    by_address_.emplace_hint(by_address_.end(), place, range);
    by_end_.emplace_hint(by_end_.end(), range.last_day, place);
  }
  // Removes and returns the range that begins at the address, if there is one.
  std::optional<VacatedRange> remove(VrfId vrf, const Address& first) {
    const auto node = by_address_.extract({vrf, first});
    if (node.empty()) return std::nullopt;
    by_end_.erase({node.mapped().last_day, node.key()});
    return node.mapped();
  }

 private:
  std::map<Place, VacatedRange> by_address_;
  std::set<std::pair<Day, Place>> by_end_;
};

}  // namespace ipam
