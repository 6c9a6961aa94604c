// Keeps a write away from addresses that a device may still use although they are free: those that
// were recently observed, and those that the same transaction has released. This code does no I/O.
#pragma once

#include <map>
#include <optional>
#include <utility>

#include "ipam/rules/decision.hpp"

namespace ipam {

// The addresses that a transaction has released so far. It lives as long as the transaction.
class ReleasedRanges {
 public:
  void add(VrfId vrf, const AddressRange& range, bool has_moved);
  bool empty() const { return ranges_.empty(); }
  // A host that has moved uses its old address until somebody reconfigures it.
  bool has_moved_host() const { return has_moved_host_; }
  // Returns the last address of the released range that contains `address`, if there is one.
  std::optional<U128> end_of_range(VrfId vrf, const Address& address) const;

  // Returns `all`, which has the network's choosable addresses, without the released ones.
  const AddressSet& remainder(AddressPlan& plan, const NetworkState& state, const AddressSet& all);
  // Must follow each new allocation.
  void note_taken(const Allocation& allocation);
  // Must follow each new NAT entry whose outside address lies in a network.
  void note_named(NetworkId network, const Address& outside);
  // Must follow every other change of the free addresses, apart from a release.
  void forget_remainders() { remainders_.clear(); }

 private:
  std::map<std::pair<VrfId, Address>, Address> ranges_;  // The ranges do not overlap.
  // Excluding the ranges from each search instead would make a large move take quadratic time.
  std::map<NetworkId, AddressSet> remainders_;
  bool has_moved_host_ = false;
};

// Returns the addresses from which ipam may choose. The set stays current while it allocates them.
inline const AddressSet& choosable(Decision& decision, const NetworkState& state) {
  AddressPlan& plan = decision.plan;
  const AddressSet& all =
      decision.rules.nat_is_checked ? plan.unnamed(state) : plan.allocatable(state);
  return decision.released != nullptr ? decision.released->remainder(plan, state, all) : all;
}

// Warns if a device that may not be the new host was recently seen at one of its addresses.
void warn_of_other_device(Decision& decision, VrfId vrf, const Allocation& host);

}  // namespace ipam
