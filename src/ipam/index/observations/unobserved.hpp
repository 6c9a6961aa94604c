// The cache behind AddressPlan::allocatable() and AddressPlan::allocatable_withheld(). It is not
// part of the replicated state. Pure.
#pragma once

#include <memory>

#include "ipam/index/address_set.hpp"
#include "ipam/model/observation.hpp"

namespace ipam {

struct Unobserved {
  // The addresses of the underlying set without an observation that is recent on `day`. If a valid
  // cache has no set, none of these addresses has an observation of any age.
  std::unique_ptr<AddressSet> set = {};
  Day day = 0;
  bool is_valid = false;
};

}  // namespace ipam
