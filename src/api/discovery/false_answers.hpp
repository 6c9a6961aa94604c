// Recognizes answers to a scan that come from a router or firewall and not from hosts. Pure.
#pragma once

#include <cstdint>

#include "ipam/state_machine.hpp"

namespace api {

// A real host can have some aliases. A percentage would miss a proxy that drops requests.
inline constexpr std::uint64_t aliases_max = 16;
// IPv6 hosts keep creating temporary addresses, and a neighbor table remembers the old ones.
inline constexpr std::uint64_t ipv6_aliases_max = 256;
// In a smaller network, one host may well use every unallocated address.
inline constexpr std::uint64_t proxy_addresses_min = 4;
inline constexpr std::uint64_t blanket_addresses_min = 16;
inline constexpr std::uint64_t blanket_percent_min = 90;

// Whether a MAC address that claims `claimed` of a network's `unallocated` addresses does proxy
// ARP. `answered` counts those that anyone answered for. A proxy claims all addresses of a small
// network except that of the scanner, which reports itself.
bool is_proxy(ipam::Family family, std::uint64_t claimed, std::uint64_t answered,
              ipam::U128 unallocated);
// Whether so many answers without MAC addresses come from a device that answers every probe. Both
// numbers count only unallocated addresses outside DHCP pools.
bool is_blanket_answer(std::uint64_t answered, ipam::U128 unallocated);

// These count usable addresses, without the gateway and the addresses of child networks.
ipam::U128 unallocated_count(const ipam::StateMachine& state, const ipam::Network& network);
ipam::U128 unallocated_count_outside_pools(const ipam::StateMachine& state,
                                           const ipam::Network& network);

}  // namespace api
