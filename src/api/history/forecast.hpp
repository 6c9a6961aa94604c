// Estimates when a network runs out of addresses, from the daily changes of its allocations. This
// code does no I/O.
#pragma once

#include <cstddef>
#include <optional>
#include <span>

namespace api {

inline constexpr std::size_t forecast_window_days = 30;
// A forecast requires growth on at least this many days. Less than that is not a trend.
inline constexpr std::size_t forecast_growth_days_min = 3;
// The maximum number of days that a forecast looks ahead. The limit exists because a forecast uses
// only one month of history.
inline constexpr double forecast_horizon_days = 3650;

struct Forecast {
  double growth_per_day = 0;  // in addresses
  double days_left = 0;
};

// Estimates when the `available` addresses run out. `changes` has the net number of addresses
// allocated on each day, oldest day first. Returns nullopt if there is too little data, no lasting
// growth, or no free address.
std::optional<Forecast> forecast_exhaustion(std::span<const double> changes, double available);

}  // namespace api
