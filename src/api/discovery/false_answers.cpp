#include "api/discovery/false_answers.hpp"

#include <algorithm>

#include "ipam/index/occupancy.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"

namespace api {
namespace {

// Counts the unallocated addresses from `first` to `last`.
ipam::U128 unallocated_between(const ipam::StateMachine& state, const ipam::Network& network,
                               ipam::Address first, ipam::Address last) {
  const ipam::UsableRange usable = ipam::usable_range(network.prefix, network.is_pool());
  first = std::max(first, usable.first);
  last = std::min(last, usable.last);
  if (first > last) return 0;
  const ipam::U128 size = last.value - first.value + 1;
  const ipam::PartUse use = state.uses_of_parts(network.id, first.value, last.value, size).front();
  const std::optional<ipam::Address> gateway = network.gateway();
  const bool has_gateway = gateway && first <= *gateway && *gateway <= last &&
                           state.network_of(*gateway, network.vrf) == &network &&
                           !state.allocation_of(*gateway, network.vrf);
  return size - use.allocated - use.delegated - (has_gateway ? 1 : 0);
}

}  // namespace

bool is_proxy(ipam::Family family, std::uint64_t claimed, std::uint64_t answered,
              ipam::U128 unallocated) {
  return claimed > (family == ipam::Family::ipv4 ? aliases_max : ipv6_aliases_max) ||
         (claimed >= proxy_addresses_min && answered >= unallocated && claimed + 1 >= answered);
}

bool is_blanket_answer(std::uint64_t answered, ipam::U128 unallocated) {
  return unallocated >= blanket_addresses_min &&
         unallocated <= ipam::U128{answered} * 100 / blanket_percent_min;
}

ipam::U128 unallocated_count(const ipam::StateMachine& state, const ipam::Network& network) {
  return unallocated_between(state, network, network.prefix.base, network.prefix.last());
}

ipam::U128 unallocated_count_outside_pools(const ipam::StateMachine& state,
                                           const ipam::Network& network) {
  ipam::U128 count = unallocated_count(state, network);
  state.visit_reservations_in(network.id, 0, [&](const ipam::Reservation& reservation) {
    if (ipam::is_dhcp_pool(reservation))
      count -= unallocated_between(state, network, reservation.first, reservation.last);
    return true;
  });
  return count;
}

}  // namespace api
