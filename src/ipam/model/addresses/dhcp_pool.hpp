// A DHCP pool is a reservation with the tag "dhcp". A DHCP server leases the pool's addresses to
// hosts that ipam does not know. This code does no I/O.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>

#include "base/ascii.hpp"
#include "base/text.hpp"
#include "ipam/model/model.hpp"

namespace ipam {

inline constexpr std::string_view dhcp_pool_tag = "dhcp";
// A shorter `dhcp.lease` is invalid, and does not reach a DHCP server.
inline constexpr std::uint32_t dhcp_lease_seconds_min = 60;
inline constexpr std::string_view dhcp_lease_key = "dhcp.lease";

// Returns the seconds of a valid `dhcp.lease`. Decisions depend on this, so it must not change.
inline std::optional<std::uint32_t> parse_dhcp_lease(std::string_view text) {
  const auto seconds = base::parse_integer<std::uint32_t>(base::trim(text));
  return seconds >= dhcp_lease_seconds_min ? seconds : std::nullopt;
}

// How addresses leave a pool.
enum class PoolExit : std::uint8_t {
  edit,
  forced,        // The caller knows that no client has a lease.
  with_network,  // The network is deleted.
  undo,
  with_undone_network,  // An undo removes the network.
};

// Returns true for the tag of a pool in any letter case.
inline bool means_dhcp_pool(std::string_view tag) {
  return base::equal_ignoring_case(tag, dhcp_pool_tag);
}

inline bool is_dhcp_pool(const Reservation& reservation) {
  return std::ranges::contains(reservation.tags, dhcp_pool_tag);
}

// Returns true if the addresses are in quarantine because they left a DHCP pool under a command
// version before 13, rather than because an allocation ended.
inline bool follows_dhcp_pool(const Quarantine& quarantine) { return !quarantine.allocation_id; }

}  // namespace ipam
