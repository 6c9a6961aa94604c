// The mark of a reservation that stands for a gateway (gateways.hpp). The API uses it too.
#pragma once

#include <string>

#include "ipam/model/model.hpp"

namespace ipam {

// Returns the reason that marks the reservation of a gateway of the network `owner`.
std::string gateway_reason(const Prefix& owner);
bool stands_for_gateway(const Reservation& reservation);

}  // namespace ipam
