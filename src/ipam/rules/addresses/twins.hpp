// A dual-stack host has an IPv4 and an IPv6 allocation, which are called twins. Twins are derived
// and never stored, so imports, undo and the NetBox API need not know them. This code does no I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

#include "ipam/model/model.hpp"

namespace ipam {

class AddressPlan;

// A VID that more networks than this share is no single LAN, so they have no twins.
inline constexpr std::size_t twin_networks_max = 16;
inline constexpr std::size_t twin_candidates_max = 1024;  // of one family, VLAN and VRF
// Each of many namesakes is compared with all others, so callers end a search after so many steps.
inline constexpr std::uint64_t twin_steps_max = 262'144;

// Returns whether two namesakes are one host. A MAC address decides if both have one. Otherwise
// their owners and their own tenants must be equal.
bool are_twins(const Allocation& one, const Allocation& other);

// Returns whether a metadata key describes one address, so that a twin does not share it.
bool is_key_of_address(std::string_view key);

// The octets that contain host bits become groups with the same digits, so .21.77 gives ::21:77.
Address mirror_of(const Address& ipv4, int length, const Prefix& twin);

// Returns whether the address is a unique local one (RFC 4193).
bool is_unique_local(const Address& address);

struct WholeHost {
  std::vector<Allocation> allocations;  // an allocation, its twins and their twins, by address
  std::vector<Allocation> strangers;    // the other namesakes

  // Returns true if it has two allocations in one network, or two IPv4 addresses.
  bool is_ambiguous() const;
};

// Remembers the twin networks that it has found, so it must not outlive a change of the networks.
class TwinSearch {
 public:
  explicit TwinSearch(AddressPlan& plan) : plan_(plan) {}

  // Returns the networks of the other family with the same VRF and VLAN, by address. Containers
  // have none, and neither have networks whose sites or tenants differ.
  const std::vector<const Network*>& networks_of(const Network& network);
  // Returns the single addresses in the twin networks that have the host's hostname.
  std::vector<Allocation> namesakes_of(const Allocation& host);
  std::vector<Allocation> twins_of(const Allocation& host);
  WholeHost whole_host(const Allocation& host);

  // Is a quick test for an active allocation, which needs no copy of it.
  bool may_have_twins(AllocationId id);
  // Counts the networks and the allocations that were compared. It is equal on all nodes.
  std::uint64_t steps() const { return steps_; }

 private:
  std::vector<const Network*> find_networks(const Network& network);

  AddressPlan& plan_;
  std::map<NetworkId, std::vector<const Network*>> networks_;
  std::uint64_t steps_ = 0;
};

}  // namespace ipam
