// Finds the NAT entries that name an outside address. It stores no VRFs, because a host's network
// can move and a VRF can be renamed, so a lookup compares them. The address plan owns this index,
// which does no I/O.
#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>

#include "ipam/model/addresses/nat.hpp"
#include "ipam/model/model.hpp"

namespace ipam {

class AddressPlan;

struct NatMapping {
  NatEntry entry = {};
  AllocationId host = {};
  bool names_vrf = false;  // The host has the key nat.vrf.

  // The entries of an address begin with those without ports, and end with the ranges of ports. A
  // lookup therefore finds a single port without reading the others.
  friend std::strong_ordering operator<=>(const NatMapping& one, const NatMapping& other);
  friend bool operator==(const NatMapping&, const NatMapping&) = default;
};

enum class NatStatus : std::uint8_t { ok, unallocated, shared, conflict, invalid };
std::string_view to_string(NatStatus status);

class NatIndex {
 public:
  using Filter = std::function<bool(const NatMapping&)>;

  explicit NatIndex(const AddressPlan& plan) : plan_(plan) {}

  bool empty() const { return mappings_.empty(); }
  const std::set<NatMapping>& mappings() const { return mappings_; }
  const std::set<AllocationId>& unreadable() const { return unreadable_; }  // hosts with free text
  const std::set<AllocationId>& naming_vrfs() const { return naming_vrfs_; }

  // These return the VRF of the outside addresses, or 0 if nat.vrf names none that exists.
  VrfId outside_vrf(const NatMapping& mapping) const;
  VrfId outside_vrf(const HostNat& nat, VrfId home) const;

  // Returns whether an entry of any VRF names an address of the range.
  bool may_name(const Address& first, U128 last) const;
  // Returns the first entry in the VRF that names an address of the range and that `accepts`
  // takes, or nullptr. An empty filter takes all.
  const NatMapping* find(VrfId vrf, const Address& first, U128 last,
                         const Filter& accepts = {}) const;
  // Does the same for the entries whose ports overlap those of `entry`.
  const NatMapping* find_overlap(VrfId vrf, const NatEntry& entry, const Filter& accepts) const;
  // Returns an entry of another host at the same address, if that or `entry` has no ports.
  const NatMapping* find_sharing(VrfId vrf, const NatEntry& entry, const Filter& accepts) const;
  bool is_allocated(VrfId vrf, const Address& outside) const;
  NatStatus status_of(const NatMapping& mapping) const;

  void add(AllocationId host, const HostNat& nat);
  void remove(AllocationId host, const HostNat& nat);

 private:
  const NatMapping* find_from(VrfId vrf, const NatMapping& start, const Filter& is_in_reach,
                              const Filter& accepts) const;

  const AddressPlan& plan_;
  std::set<NatMapping> mappings_;
  std::set<AllocationId> unreadable_;
  std::set<AllocationId> naming_vrfs_;
};

}  // namespace ipam
