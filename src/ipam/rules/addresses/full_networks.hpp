// Explains why networks that seem to have room could not serve a request. This code does no I/O.
#pragma once

#include <span>

#include "ipam/rules/decision.hpp"

namespace ipam {

// Adds to an error how many addresses of the networks are in quarantine, and until when.
Error with_quarantines(const Decision& decision, Error error,
                       std::span<const NetworkState* const> networks);

inline Error with_quarantines(const Decision& decision, Error error, const NetworkState* network) {
  return with_quarantines(decision, std::move(error), {&network, 1});
}

}  // namespace ipam
