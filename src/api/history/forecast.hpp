// Estimates when a network runs out of addresses, from the daily changes of its allocations. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <span>

namespace api {

inline constexpr std::size_t forecast_window_days = 30;
// Growth on fewer days is a few events and not a trend.
inline constexpr std::size_t forecast_growth_days_min = 3;
// One month of history says nothing about a later date.
inline constexpr double forecast_horizon_days = 3650;

struct Forecast {
  double growth_per_day = 0;  // in addresses
  double days_left = 0;
};

// `changes` has the addresses allocated minus the addresses released on each day, oldest first.
// Returns nullopt if there is too little data, no lasting growth, or no free address.
std::optional<Forecast> forecast_exhaustion(std::span<const double> changes, double available);

}  // namespace api
