// Counts the objects that use a label. Each count equals the length of the list that the same
// caller gets when filtering by that label. This code does no I/O.
#pragma once

#include <cstddef>
#include <cstdint>

#include "ipam/index/lookups/term_index.hpp"
#include "netbox/core/objects.hpp"

namespace netbox {

// The maximum number of allocations that are inspected for one count, because a tenant can have
// millions. The inspection excludes multi-address blocks and VRFs that the caller cannot read.
// Allocations beyond the limit are all counted if the caller can read all VRFs, and are otherwise
// not counted.
inline constexpr std::uint64_t counted_addresses_max = 10'000;

class LabelCounter {
 public:
  // The arguments must outlive the counter.
  LabelCounter(const ipam::StateMachine& state, const api::Caller& caller)
      : state_(state), caller_(caller) {}

  // Adds the count fields for this kind of label to `object`, such as `vlan_count` and
  // `utilization`.
  void add_counts(const ipam::Label& label, json::object& object);
  std::uint64_t networks_with(ipam::Term term);

  // Returns the number of objects visited so far, for comparison with api::list_visits_max.
  std::size_t visits() const { return visits_; }

 private:
  std::uint64_t vlans_with(const ipam::Label& label);
  std::uint64_t addresses_with(ipam::Term term);
  std::uint64_t sites_with(ipam::Term term);
  std::uint64_t vrfs_with(const ipam::Label& tenant);
  double utilization_of(const ipam::Label& group);

  const ipam::StateMachine& state_;
  const api::Caller& caller_;
  std::size_t visits_ = 0;
};

}  // namespace netbox
