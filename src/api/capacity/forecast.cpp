#include "api/capacity/forecast.hpp"

#include <algorithm>
#include <array>
#include <numeric>
#include <span>

namespace api {
namespace {

constexpr ipam::Day forecast_month_days = 30;
constexpr ipam::Day forecast_year_days = 12 * forecast_month_days;
// Growth in fewer days or months than this is not a trend.
constexpr std::size_t forecast_growth_periods_min = 3;
// A year of history says little about a more distant time.
constexpr double forecast_horizon_days = 3650;

// Returns the growth per day of the last `days`, or 0 if they show no trend. Only complete periods
// count, so that the result does not sink between monthly batches.
// REQUIRES: the days have no more periods than a month has days.
double lasting_growth(const ipam::UsageHistory& history, ipam::Day days, ipam::Day period_days) {
  days -= days % period_days;
  std::array<double, forecast_month_days> storage{};
  const auto periods = std::span(storage).first(days / period_days);
  if (periods.empty()) return 0;
  for (const auto& change : history.changes)
    if (change.age < days) periods[periods.size() - 1 - change.age / period_days] += change.count;
  const auto rises = [&periods] {
    return std::accumulate(periods.begin(), periods.end(), 0.0,
                           [](double sum, double one) { return sum + std::max(0.0, one); });
  };
  // A period with more growth than all others together is ignored as a one-time event, such as an
  // import.
  if (const auto peak = std::ranges::max_element(periods); 2 * *peak > rises()) *peak = 0;

  const auto grown = std::ranges::count_if(periods, [](double one) { return one > 0; });
  if (static_cast<std::size_t>(grown) < forecast_growth_periods_min) return 0;
  const double growth = std::accumulate(periods.begin(), periods.end(), 0.0);
  const auto second_half = periods.subspan(periods.size() / 2);
  const bool has_stopped = std::accumulate(second_half.begin(), second_half.end(), 0.0) <= 0;
  const bool only_fluctuates = 3 * growth < rises();
  return has_stopped || only_fluctuates ? 0 : growth / days;
}

// The first addresses of a network record what already existed, so that day is not growth.
ipam::Day days_after_initial_import(const ipam::UsageHistory& history) {
  if (!history.began_empty) return history.days;
  return std::ranges::max(history.changes, {}, &ipam::UsageHistory::Change::age).age;
}

}  // namespace

std::optional<Forecast> forecast_exhaustion(const ipam::UsageHistory& history, double available) {
  if (history.changes.size() < forecast_growth_periods_min || available <= 0) return std::nullopt;
  const auto estimate = [&](ipam::Day days, ipam::Day period_days) -> std::optional<Forecast> {
    const double per_day = lasting_growth(history, days, period_days);
    if (available > per_day * forecast_horizon_days) return std::nullopt;
    return Forecast{per_day, available / per_day};
  };
  if (const auto recent = estimate(std::min(history.days, forecast_month_days), 1)) return recent;
  return estimate(std::min(days_after_initial_import(history), forecast_year_days),
                  forecast_month_days);
}

}  // namespace api
