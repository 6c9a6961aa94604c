// Estimates when a supply runs out of addresses, from the daily changes of its usage. This code
// does no I/O.
#pragma once

#include <optional>

#include "ipam/index/usage/usage_index.hpp"

namespace api {

struct Forecast {
  double growth_per_day = 0;  // in addresses
  double days_left = 0;
};

// Estimates when the `available` addresses run out, at the fastest of the daily, weekly and monthly
// trends. Returns nullopt if there is too little data, no lasting growth, or no free address.
std::optional<Forecast> forecast_exhaustion(const ipam::UsageHistory& history, double available);

}  // namespace api
