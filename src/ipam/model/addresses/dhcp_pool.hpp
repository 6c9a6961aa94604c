// A DHCP pool is a reservation with the tag "dhcp". A DHCP server leases the pool's addresses to
// hosts that ipam does not know. This code does no I/O.
#pragma once

#include <algorithm>
#include <string_view>

#include "ipam/model/model.hpp"

namespace ipam {

inline constexpr std::string_view dhcp_pool_tag = "dhcp";

inline bool is_dhcp_pool(const Reservation& reservation) {
  return std::ranges::find(reservation.tags, dhcp_pool_tag) != reservation.tags.end();
}

// Returns true if the addresses are in quarantine because they left a DHCP pool, rather than
// because an allocation ended.
inline bool follows_dhcp_pool(const Quarantine& quarantine) { return !quarantine.allocation_id; }

}  // namespace ipam
