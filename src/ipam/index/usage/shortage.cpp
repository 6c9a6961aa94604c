#include "ipam/index/usage/shortage.hpp"

#include <algorithm>
#include <utility>

#include "base/switch_word.hpp"
#include "ipam/index/address_plan.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"

namespace ipam {
namespace {

constexpr std::uint32_t low_percent_default = 90;
constexpr Day pool_report_days = 7;

std::uint32_t own_threshold(const Network& network) {
  return network.extras ? network.extras->threshold_percent : 0;
}

bool is_recent_peak(const PoolPeak& peak, Day today) {
  return peak.day != 0 && today <= peak.day + pool_report_days && peak.day <= today + 1;
}

// Leases take precedence over scans, which give only an estimate.
bool outranks(const PoolPeak& a, const PoolPeak& b) {
  return std::pair(a.is_from_leases, a.count) > std::pair(b.is_from_leases, b.count);
}

U128 size_of_pools(const NetworkState& state) {
  if (!state.withheld) return 0;
  U128 size = 0;
  const std::optional<U128>& gateway = state.withheld->gateway;
  for (const auto& [begin, reservation] : state.withheld->reservations) {
    const U128 first = std::max(begin, state.usable.first.value);
    const U128 last = std::min(reservation->last.value, state.usable.last.value);
    if (first > last || !is_dhcp_pool(*reservation)) continue;
    size += last - first + 1;
    if (gateway && first <= *gateway && *gateway <= last) --size;
  }
  return size;
}

}  // namespace

std::uint32_t low_percent_of(const Network& network) {
  return own_threshold(network) > 0 ? own_threshold(network) : low_percent_default;
}

bool is_capacity_silenced(const Network& network) {
  if (!network.extras) return false;
  const auto entry = network.extras->metadata.find("capacity.warn");
  return entry != network.extras->metadata.end() && base::means_off(entry->second);
}

bool can_warn_of_shortage(const Network& network, bool is_meant_to_fill) {
  if (is_capacity_silenced(network)) return false;
  return own_threshold(network) > 0 ||
         (!is_meant_to_fill && network.status() != NetworkStatus::deprecated);
}

std::optional<std::uint64_t> recent_pool_peak(const PoolUse& peaks, Day today) {
  const PoolPeak* best = nullptr;
  for (const PoolPeak* const peak : {&peaks.latest, &peaks.earlier})
    if (is_recent_peak(*peak, today) && (best == nullptr || outranks(*peak, *best))) best = peak;
  return best != nullptr ? std::optional(best->count) : std::nullopt;
}

std::optional<PoolShortage> pool_shortage(const NetworkState& state, const PoolUse& peaks,
                                          Day today) {
  const auto peak = recent_pool_peak(peaks, today);
  if (!peak || !can_warn_of_shortage(state.network, is_link(state.network.prefix)))
    return std::nullopt;
  const U128 size = size_of_pools(state);
  const U128 used = std::min<U128>(*peak, size);
  if (size == 0 || !reaches(used, size, low_percent_of(state.network))) return std::nullopt;
  return PoolShortage{used, size};
}

bool raise_weekly_peak(const NetworkState& state, PoolUse& peaks, const PoolPeak& peak, Day today) {
  const PoolPeak kept = peaks.earlier;
  if (!peaks.raise(peak, today)) return false;
  const PoolPeak next = peaks.earlier;
  const bool was_busier = kept.day < next.day && kept.count > next.count && outranks(kept, next);
  if (!was_busier || !is_recent_peak(kept, today)) return true;
  if (next.is_from_leases != kept.is_from_leases || !pool_shortage(state, {.latest = next}, today))
    peaks.earlier = kept;
  return true;
}

}  // namespace ipam
