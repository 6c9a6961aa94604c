// Recognizes answers to a scan that come from a router or firewall and not from hosts. This code
// does no I/O.
#pragma once

#include <cstdint>

#include "ipam/state_machine.hpp"

namespace api {

// A MAC address that answers for more unallocated addresses than this is treated as an ARP proxy.
// The limit is a count, because a proxy that drops requests could stay below a percentage of the
// network.
inline constexpr std::uint64_t aliases_max = 16;
// The corresponding limit for IPv6 is higher, because IPv6 hosts keep creating temporary addresses,
// and a neighbor table remembers the old ones.
inline constexpr std::uint64_t ipv6_aliases_max = 256;
// A MAC address that answers for a whole network counts as a proxy only if it claims at least this
// many addresses, because one real host may well use every free address of a smaller network.
inline constexpr std::uint64_t proxy_addresses_min = 4;
inline constexpr std::uint64_t blanket_addresses_min = 16;
inline constexpr std::uint64_t blanket_percent_min = 90;

// Returns true if a MAC address appears to do proxy ARP. The network has `unallocated` free
// addresses, this MAC address answered for `claimed` of them, and `answered` of them got any
// answer. In a small network, a proxy claims every address except the scanner's, which the scanner
// reports itself.
bool is_proxy(ipam::Family family, std::uint64_t claimed, std::uint64_t answered,
              ipam::U128 unallocated);
// Returns true if so many addresses answered without a MAC address that one device probably answers
// every probe. Both arguments count only unallocated addresses outside DHCP pools.
bool is_blanket_answer(std::uint64_t answered, ipam::U128 unallocated);

// These count usable addresses, without the gateway and the addresses of child networks.
ipam::U128 unallocated_count(const ipam::StateMachine& state, const ipam::Network& network);
ipam::U128 unallocated_count_outside_pools(const ipam::StateMachine& state,
                                           const ipam::Network& network);

}  // namespace api
