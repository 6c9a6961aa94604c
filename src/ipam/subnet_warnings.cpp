#include "ipam/subnet_warnings.hpp"

#include "ipam/index/catalog/catalog.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/model/addresses/gateway_marks.hpp"

namespace ipam {
namespace {

// One write can create thousands of networks, so the search for each one is short.
constexpr std::size_t subnet_visits_max = 16;

// A LAN normally has a global prefix beside a unique local one (RFC 4193), and an old subnet beside
// its successor.
bool are_rivals(const Network& a, const Network& b) {
  const auto is_unique_local = [](const Network& one) {
    return one.prefix.base.family == Family::ipv6 && (one.prefix.base.value >> 121) == 0x7e;
  };
  return a.vrf == b.vrf && a.prefix.base.family == b.prefix.base.family &&
         is_unique_local(a) == is_unique_local(b) && !a.prefix.contains(b.prefix) &&
         !b.prefix.contains(a.prefix) && a.status() != NetworkStatus::deprecated &&
         b.status() != NetworkStatus::deprecated;
}

}  // namespace

const Network* neighbor_in_vlan(const StateMachine& state, const Network& network,
                                const std::function<bool(const Network&)>& is_wanted) {
  const auto place = vlan_place_of(metadata_of(network));
  if (!place) return nullptr;
  const Network* found = nullptr;
  std::size_t visits = 0;
  state.catalog().visit_networks(Term::link(*place), {&network.vrf, 1}, [&](NetworkId id) {
    const Network& other = *state.network(id);
    if (are_rivals(network, other) && vlan_place_of(metadata_of(other)) == place &&
        is_wanted(other))
      found = &other;
    return found == nullptr && ++visits < subnet_visits_max;
  });
  return found;
}

std::vector<Reservation> reservations_under(const StateMachine& state, VrfId vrf,
                                            const Prefix& prefix) {
  const Network* parent = nullptr;
  state.for_each_network_containing(vrf, prefix, [&parent](const Network& one) { parent = &one; });
  std::vector<Reservation> found;
  if (parent == nullptr) return found;
  const Reservation* const around = state.reservation_of(prefix.base, vrf);
  std::size_t visits = 0;
  state.visit_reservations_in(parent->id, (around != nullptr ? around->first : prefix.base).value,
                              [&](const Reservation& range) {
                                if (prefix.last() < range.first) return false;
                                if (!is_dhcp_pool(range) && !stands_for_gateway(range))
                                  found.push_back(range);
                                return ++visits < subnet_visits_max;
                              });
  return found;
}

}  // namespace ipam
