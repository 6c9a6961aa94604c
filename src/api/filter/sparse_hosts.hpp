// Lets a walk in address order use the text index, which is ordered by id. The walk begins without
// it, because that is fastest if its range is small or many hosts match. While it finds little, it
// spends most of its steps on collecting the addresses of all candidates, and then visits only
// those. This code does no I/O and runs on the io thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <span>
#include <utility>

#include "api/filter/candidates.hpp"

namespace api {

// `Plan` is a StateMachine or a PinnedView. Only with a view are changed hosts certain to be found.
class SparseHosts {
 public:
  using Visit = std::function<bool(const ipam::Allocation&)>;

  SparseHosts() = default;  // It visits every host.
  // The arguments are those of Candidates.
  SparseHosts(const Filter& filter, std::span<const ipam::VrfId> vrfs, const Clue* clue = nullptr);

  // Returns true if it has used this step to collect candidates. Candidates::gather() explains
  // `state` and `networks`.
  template <class Plan>
  bool collect(const Plan& plan, const ipam::StateMachine& state,
               const ipam::StateMachine& networks);
  bool collect(const ipam::PinnedView& plan) {
    return collect(plan, plan.current(), plan.current());
  }

  // Like Plan::visit_allocations_in(), but may skip hosts that do not match the filter.
  template <class Plan>
  void visit(const Plan& plan, ipam::NetworkId network, ipam::U128 from, const Visit& take);
  // The walk calls this for each match. `fills_page` is false if it must find all matches anyway.
  void note_match(bool fills_page);

 private:
  Candidates candidates_;
  std::set<std::pair<ipam::NetworkId, ipam::U128>> places_;
  std::uint64_t position_ = 1;
  std::size_t wasted_visits_ = 0;
  std::size_t steps_due_ = 0;
  bool is_complete_ = false;
};

}  // namespace api
