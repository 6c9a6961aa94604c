// Tells a client that finds no room which addresses will become free, and how to get an alert. This
// code does no I/O.
#pragma once

#include <span>
#include <string>

#include "ipam/rules/decision.hpp"

namespace ipam {

// Returns true if some addresses of the network are in quarantine, or free except for being
// vacated.
bool has_waiting_addresses(const AddressPlan& plan, const NetworkState& state);

// Adds the quarantines and the vacated addresses of the networks to a network_full error, and
// returns any other error unchanged. `source` is the reservation that the request allocates from.
Error with_waiting(const Decision& decision, Error error,
                   std::span<const NetworkState* const> networks,
                   const Reservation* source = nullptr);
inline Error with_waiting(const Decision& decision, Error error, const NetworkState* network,
                          const Reservation* source = nullptr) {
  return with_waiting(decision, std::move(error), std::span(&network, 1), source);
}

// Returns a clause for the error of a carve that found no room in `parent`. The clause is empty if
// the parent's subnets already raise an alert, or if it is not a container and has no subnets.
std::string alert_advice(const Decision& decision, const NetworkState& parent);

}  // namespace ipam
