#include "api/capacity/forecast.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <numeric>
#include <span>

namespace api {
namespace {

// A stretch of recent history in which growth is looked for. Only complete periods count, so that
// the result does not sink between two batches.
struct Timescale {
  std::size_t period_days = 0;
  std::size_t periods = 0;
  std::size_t growing_periods_min = 0;  // Growth in fewer periods is not a trend.
};

// Daily growth must outlast a working week. Four months notice a trend that a year would dilute.
constexpr std::array<Timescale, 4> timescales = {{{1, 14, 6}, {7, 4, 3}, {30, 4, 3}, {30, 12, 3}}};
constexpr std::size_t forecast_periods_max = 14;
constexpr std::size_t forecast_batches_min = 3;
// These days include the last cleanup, even if that happens only once a month.
constexpr std::size_t forecast_cleanup_days = 35;
// A year of history says little about a more distant time.
constexpr double forecast_horizon_days = 3650;

// The net change of each day or period, beginning with the latest.
using NetChanges = std::span<const double>;

double net_growth(NetChanges changes) { return std::reduce(changes.begin(), changes.end()); }

// Returns the growth that occurred at least `times` times, or 0.
double repeated_growth(NetChanges changes, std::size_t times) {
  std::array<double, forecast_periods_max> storage{};
  const auto greatest = std::span(storage).first(times);
  std::ranges::partial_sort_copy(changes, greatest, std::greater());
  return std::max(0.0, greatest.back());
}

// Returns the growth of all `days`, or 0 if they show no trend.
double lasting_growth(NetChanges days, const Timescale& scale) {
  std::array<double, forecast_periods_max> storage{};
  const auto periods = std::span(storage).first(days.size() / scale.period_days);
  for (std::size_t i = 0; i < periods.size(); ++i)
    periods[i] = net_growth(days.subspan(i * scale.period_days, scale.period_days));
  // An import or a rollout is capped. If it were dropped, more hosts could mean less growth.
  const double cap = 2 * repeated_growth(periods, scale.growing_periods_min);
  double gains = 0;
  double growth = 0;
  for (const double change : periods) {
    gains += std::clamp(change, 0.0, cap);
    growth += std::min(change, cap);
  }
  return 3 * growth < gains ? 0 : growth;
}

// Returns `rate`, or the recent rate if growth has slowed to less than half. The recent time has
// room for several of the usual batches, and consists of whole weeks.
double current_rate(NetChanges days, const Timescale& scale, double rate) {
  const double batch = repeated_growth(days, forecast_batches_min);
  const auto batches = std::ranges::count_if(days, [&](double one) { return 2 * one >= batch; });
  const double batch_days = static_cast<double>(days.size()) / static_cast<double>(batches);
  const double wanted =
      std::clamp(forecast_batches_min * batch_days, static_cast<double>(scale.period_days),
                 static_cast<double>(days.size()) / 2);
  const auto count = std::min(7 * static_cast<std::size_t>(std::ceil(wanted / 7)), days.size());
  const double recent = net_growth(days.first(count)) / static_cast<double>(count);
  return 2 * recent < rate ? recent : rate;
}

// The first addresses of a network record what already existed, so that day is not growth.
ipam::Day days_after_initial_import(const ipam::UsageHistory& history) {
  if (!history.began_empty) return history.days;
  return std::ranges::max(history.changes, {}, &ipam::UsageHistory::Change::age).age;
}

}  // namespace

std::optional<Forecast> forecast_exhaustion(const ipam::UsageHistory& history, double available) {
  if (history.changes.size() < forecast_batches_min || available <= 0) return std::nullopt;
  std::array<double, ipam::usage_days_max> by_age{};
  for (const auto& change : history.changes) by_age.at(change.age) += change.count;
  const std::size_t known_days = days_after_initial_import(history);
  // Growth that only makes up for one day's releases is turnover.
  const double cleanup =
      std::max(0.0, -std::ranges::min(NetChanges(by_age).first(forecast_cleanup_days)));

  double per_day = 0;
  for (const Timescale& scale : timescales) {
    const std::size_t periods = std::min(scale.periods, known_days / scale.period_days);
    const NetChanges days = NetChanges(by_age).first(periods * scale.period_days);
    const double growth = lasting_growth(days, scale);
    if (growth <= cleanup) continue;
    const double average = growth / static_cast<double>(days.size());
    if (average > per_day) per_day = std::max(per_day, current_rate(days, scale, average));
  }
  if (available > per_day * forecast_horizon_days) return std::nullopt;
  return Forecast{per_day, available / per_day};
}

}  // namespace api
