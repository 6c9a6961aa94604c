// The rules of NAT entries and of the identity of hosts. No operation of the model sets nat.vrf.
#pragma once

#include "ipam/model/addresses/nat.hpp"
#include "step.hpp"

namespace hosts {

// One NAT entry of an active host.
struct Exposure {
  const ipam::Allocation* host;
  Spot outside;
  ipam::NatEntry entry;
};

std::vector<Exposure> exposures_in(const Plan& plan);

void check_identities(const Step& step);
void check_nat(const Step& step);

}  // namespace hosts
