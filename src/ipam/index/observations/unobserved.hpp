// The cache behind AddressPlan::allocatable() and its relatives. It is not part of the replicated
// state. This code does no I/O.
#pragma once

#include <cstdint>
#include <memory>

#include "ipam/index/address_set.hpp"
#include "ipam/model/addresses/observation.hpp"

namespace ipam {

// Three subsets of a source set, such as the network's free addresses, as of `day`. If `is_valid`
// is true, a null set has no range or observation to leave out, and equals the one before it.
struct Unobserved {
  std::unique_ptr<AddressSet> unvacated = {};  // the addresses of the source that are not vacated
  std::unique_ptr<AddressSet> set = {};        // those of them without a recent observation
  Day day = 0;
  bool is_valid = false;
  // Those of `set` that no NAT entry names. It is valid if `nat_epoch` is that of the address plan.
  std::unique_ptr<AddressSet> unnamed = {};
  std::uint64_t nat_epoch = 0;
};

}  // namespace ipam
