// The mark of a reservation that stands for a gateway (rules/addresses/gateways.hpp).
#pragma once

#include <string>
#include <string_view>

#include "ipam/model/model.hpp"

namespace ipam {

// The reason marks the reservation, so the mark survives an export and needs no stored field.
inline constexpr std::string_view gateway_reason_start = "Gateway of ";
inline constexpr std::string_view gateway_reason_end = " (reserved automatically)";

// Returns the reason that marks the reservation of a gateway of the network `owner`.
inline std::string gateway_reason(const Prefix& owner) {
  return std::string(gateway_reason_start).append(to_string(owner)).append(gateway_reason_end);
}

inline bool stands_for_gateway(const Reservation& reservation) {
  return reservation.first == reservation.last && reservation.tags.empty() &&
         reservation.metadata.empty() && reservation.reason.starts_with(gateway_reason_start) &&
         reservation.reason.ends_with(gateway_reason_end);
}

}  // namespace ipam
