#include "api/filter/vrf_counts.hpp"

#include "base/assert.hpp"

namespace api {

std::optional<std::uint64_t> count_by_vrf(const ipam::StateMachine& state, ipam::Table table,
                                          Filter filter, const Caller& caller) {
  const bool is_of_networks = table == ipam::Table::networks;
  ASSERT(is_of_networks || table == ipam::Table::allocations);
  if (!filter.without(object_fields::vrf_id).is_empty()) return std::nullopt;
  filter.resolve(state);
  std::uint64_t count = 0;
  state.for_each_vrf([&](const ipam::Vrf& vrf) {
    if (!caller.may_see(vrf.id) || !filter.admits_vrf(vrf.id)) return;
    count += is_of_networks ? state.network_count_in(vrf.id) : state.allocation_count_in(vrf.id);
  });
  return count;
}

}  // namespace api
