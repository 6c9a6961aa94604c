// A DHCP pool is a reservation with the tag "dhcp". A DHCP server leases the pool's addresses to
// hosts that ipam does not know. This code does no I/O.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>

#include "ipam/model/model.hpp"

namespace ipam {

inline constexpr std::string_view dhcp_pool_tag = "dhcp";
// A shorter `dhcp.lease` is invalid, and does not reach a DHCP server.
inline constexpr std::uint32_t dhcp_lease_seconds_min = 60;

// What the addresses that leave a pool wait for, besides the quarantine period of their network.
enum class PoolExit : std::uint8_t {
  after_leases,
  forced,  // The caller knows that no client has a lease, or no network remains to hold them.
  undo,
};

inline bool is_dhcp_pool(const Reservation& reservation) {
  return std::ranges::find(reservation.tags, dhcp_pool_tag) != reservation.tags.end();
}

// Returns true if the addresses are in quarantine because they left a DHCP pool, rather than
// because an allocation ended.
inline bool follows_dhcp_pool(const Quarantine& quarantine) { return !quarantine.allocation_id; }

}  // namespace ipam
