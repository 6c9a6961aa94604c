// Recognizes answers to a scan that come from a router or firewall and not from hosts. This code
// does no I/O.
#pragma once

#include <cstdint>

#include "ipam/state_machine.hpp"

namespace api {

// The maximum number of unallocated addresses for which one host may answer. A MAC address that
// answers for more is treated as an ARP proxy. The limit is not a percentage of the network,
// because a proxy that drops requests could stay below a percentage.
inline constexpr std::uint64_t aliases_max = 16;
// The corresponding limit for IPv6 is higher, because IPv6 hosts keep creating temporary addresses,
// and a neighbor table remembers the old ones.
inline constexpr std::uint64_t ipv6_aliases_max = 256;
// The minimum number of addresses that a MAC address must claim to count as the proxy of a whole
// network. In a smaller network, one real host may use every free address.
inline constexpr std::uint64_t proxy_addresses_min = 4;
inline constexpr std::uint64_t blanket_addresses_min = 16;
inline constexpr std::uint64_t blanket_percent_min = 90;

// Returns true if a MAC address appears to do proxy ARP. `unallocated` is the number of free
// addresses in the network. `answered` is how many of them got any answer, and `claimed` is how
// many got an answer from this MAC address. In a small network, a proxy claims every address except
// the scanner's own address.
bool is_proxy(ipam::Family family, std::uint64_t claimed, std::uint64_t answered,
              ipam::U128 unallocated);
// Returns true if one device, such as a firewall, probably answers every probe. `answered` is the
// number of addresses that answered without a MAC address. Both arguments count only unallocated
// addresses outside DHCP pools.
bool is_blanket_answer(std::uint64_t answered, ipam::U128 unallocated);

// These count the usable addresses of the network that are not allocated. They exclude the gateway
// and the addresses of child networks.
ipam::U128 unallocated_count(const ipam::StateMachine& state, const ipam::Network& network);
ipam::U128 unallocated_count_outside_pools(const ipam::StateMachine& state,
                                           const ipam::Network& network);

}  // namespace api
