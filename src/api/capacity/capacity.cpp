#include "api/capacity/capacity.hpp"

#include <algorithm>
#include <functional>
#include <tuple>
#include <utility>

#include "ipam/index/usage/shortage.hpp"
#include "ipam/index/usage/subnet_supply.hpp"

namespace api {
namespace {

constexpr double low_forecast_days = 30;
// Fewer static addresses are usually meant for routers, and all in use.
constexpr ipam::U128 static_supply_min = 8;

// Deleted subnets leave no history, so their turnover would look like growth.
bool runs_out_soon(const Supply& supply) {
  return supply.kind != SupplyKind::subnets && supply.forecast &&
         supply.forecast->days_left <= low_forecast_days;
}

CapacityState state_of_supply(const Supply& supply, std::uint32_t low_percent) {
  if (!supply.can_warn) return CapacityState::ok;
  if (!supply.is_known) return CapacityState::unknown;
  if (supply.use.used == supply.use.size) return CapacityState::full;
  const bool is_low = ipam::is_nearly_full(supply.use, low_percent) || runs_out_soon(supply);
  return is_low ? CapacityState::low : CapacityState::ok;
}

// The few addresses of routers are always full, and must not hide the pool beside them.
auto prominence_of(const Supply& supply) {
  const bool is_for_routers =
      supply.kind == SupplyKind::hosts && !supply.can_warn && supply.use.size < static_supply_min;
  return std::tuple(supply.urgency().shortage, !is_for_routers, supply.share(), supply.kind);
}

}  // namespace

Capacity judge_capacity(const ipam::Network& network, ipam::MeasuredUse use) {
  const std::uint32_t low_percent = ipam::low_percent_of(network);
  const bool is_wholly_reserved = use.hosts.size == 0;
  if (is_wholly_reserved) use.hosts = use.ranges;
  const bool are_hosts_meant_to_fill = use.subnets.size > 0 || use.hosts.size < static_supply_min;

  Capacity capacity{.today = use.today, .is_silenced = ipam::is_capacity_silenced(network)};
  const auto add = [&](Supply supply, bool is_meant_to_fill) {
    if (supply.use.size == 0) return;
    supply.can_warn = ipam::can_warn_of_shortage(network, is_meant_to_fill);
    const ipam::U128 room = supply.use.size - supply.use.lasting();
    supply.forecast = forecast_exhaustion(supply.use.history, static_cast<double>(room));
    supply.state = state_of_supply(supply, low_percent);
    const auto place = std::ranges::find_if(capacity.supplies, [&supply](const Supply& other) {
      return std::pair(other.state, other.urgency()) < std::pair(supply.state, supply.urgency());
    });
    capacity.supplies.insert(place, std::move(supply));
  };
  const bool is_divided_by_design = ipam::are_subnets_meant_to_fill(network, use.subnets);
  add({SupplyKind::subnets, std::move(use.subnets)}, is_divided_by_design);
  // A container allocates no addresses automatically.
  if (network.status() != ipam::NetworkStatus::container) {
    add({.use = std::move(use.hosts), .is_wholly_reserved = is_wholly_reserved},
        are_hosts_meant_to_fill);
    capacity.ranges = std::move(use.ranges);
  }
  if (use.pools.size == 0) return capacity;

  const auto peak = ipam::recent_pool_peak(use.peaks, use.today);
  use.pools.used = std::clamp<ipam::U128>(peak.value_or(0), use.pools.used, use.pools.size);
  // Allocations can prove a shortage without a report, but never that there is room.
  const bool is_known = peak || ipam::reaches(use.pools.used, use.pools.size, low_percent);
  add({SupplyKind::pools, std::move(use.pools), is_known}, ipam::is_link(network.prefix));
  return capacity;
}

Capacity capacity_of(const ipam::StateMachine& state, ipam::NetworkId id) {
  const ipam::Network* const network = state.network(id);
  if (network == nullptr) return {};
  return judge_capacity(*network, state.usage().measure(id));
}

std::string_view capacity_name(CapacityState state) {
  return capacity_state_names.at(static_cast<std::size_t>(state));
}

std::string_view supply_name(SupplyKind kind) {
  constexpr std::array<std::string_view, 3> names = {"static", "dhcp", "subnets"};
  return names.at(static_cast<std::size_t>(kind));
}

double Supply::share() const {
  const ipam::U128 size = use.size + (is_wholly_reserved ? reserved : 0);
  return is_known && size > 0 ? static_cast<double>(use.used) / static_cast<double>(size) : 0;
}

Urgency Supply::urgency() const {
  return {can_warn || forecast.has_value(),
          state == CapacityState::unknown ? CapacityState::ok : state,
          forecast ? 1 / forecast->days_left : 0, share()};
}

// Observed and quarantined addresses have no history, so the weeks are counted back from today.
std::vector<ipam::U128> Supply::weeks() const {
  if (kind == SupplyKind::pools) return {};
  std::vector<double> changes((use.history.days + 6) / 7);
  for (const auto& change : use.history.changes) changes[change.age / 7] += change.count;
  std::vector<ipam::U128> counts;
  counts.reserve(changes.size());
  const ipam::U128 used = use.lasting();
  double since = 0;
  for (const double change : changes) {
    if (since < 0)
      counts.push_back(used + std::min(static_cast<ipam::U128>(-since), use.size - used));
    else if (since < static_cast<double>(used))
      counts.push_back(used - static_cast<ipam::U128>(since));
    else
      counts.push_back(0);
    since += change;
  }
  std::ranges::reverse(counts);
  return counts;
}

std::optional<Urgency> Capacity::urgency() const {
  Urgency greatest;
  for (const Supply& supply : supplies)
    if (supply.use.used > 0 || !supply.is_known) greatest = std::max(greatest, supply.urgency());
  return greatest.is_ranked && !is_silenced ? std::optional(greatest) : std::nullopt;
}

const Supply* Capacity::find(SupplyKind kind) const {
  const auto found = std::ranges::find(supplies, kind, &Supply::kind);
  return found != supplies.end() ? &*found : nullptr;
}

std::vector<Supply> Capacity::shown() const {
  std::vector<Supply> figures;
  figures.reserve(supplies.size());
  // The allocations in a pool without a report are a lower bound of its use.
  for (const Supply& one : supplies)
    figures.push_back({one.kind, {one.use.size, one.use.used, {}, one.use.vacated},
                       one.is_known || (one.state == CapacityState::unknown && one.use.used > 0),
                       one.can_warn, one.state, one.forecast, one.is_wholly_reserved});
  std::ranges::sort(figures, std::greater(), prominence_of);
  for (Supply& figure : figures) {
    if (figure.kind != SupplyKind::hosts) continue;
    if (figure.is_wholly_reserved) figure.use = {};
    figure.reserved = ranges.size - ranges.used;
    figure.use.size += ranges.used;
    figure.use.used += ranges.used;
    figure.use.vacated += ranges.vacated;
  }
  return figures;
}

std::optional<Urgency> Capacity::shown_urgency() const {
  const Capacity seen{.supplies = shown(), .is_silenced = is_silenced};
  std::optional<Urgency> result = seen.urgency();
  if (result) result->share = seen.supplies.front().share();
  return result;
}

}  // namespace api
