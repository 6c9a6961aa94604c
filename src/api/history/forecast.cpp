#include "api/history/forecast.hpp"

#include <algorithm>
#include <numeric>
#include <vector>

namespace api {

std::optional<Forecast> forecast_exhaustion(std::span<const double> changes, double available) {
  if (changes.empty() || available <= 0) return std::nullopt;
  std::vector<double> days(changes.begin(), changes.end());
  const auto rises = [&days] {
    return std::accumulate(days.begin(), days.end(), 0.0,
                           [](double sum, double day) { return sum + std::max(0.0, day); });
  };
  // A day with more growth than all other days together is ignored as a one-time event, such as an
  // import.
  if (const auto peak = std::ranges::max_element(days); 2 * *peak > rises()) *peak = 0;

  const auto growth_days = std::ranges::count_if(days, [](double day) { return day > 0; });
  if (static_cast<std::size_t>(growth_days) < forecast_growth_days_min) return std::nullopt;
  const double growth = std::accumulate(days.begin(), days.end(), 0.0);
  const auto middle = days.begin() + static_cast<std::ptrdiff_t>(days.size() / 2);
  const bool has_stopped = std::accumulate(middle, days.end(), 0.0) <= 0;
  const bool only_fluctuates = 3 * growth < rises();
  if (has_stopped || only_fluctuates) return std::nullopt;

  const double per_day = growth / static_cast<double>(days.size());
  if (available / per_day > forecast_horizon_days) return std::nullopt;
  return Forecast{per_day, available / per_day};
}

}  // namespace api
