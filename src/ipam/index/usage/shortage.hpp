// The rules of capacity that reads share with the audit action `pool_low`. They use only replicated
// data, and changing them needs a command version. This code does no I/O.
#pragma once

#include <optional>

#include "ipam/model/addresses/pool_use.hpp"
#include "ipam/model/model.hpp"

namespace ipam {

struct NetworkState;

// Returns true for a network of at most four addresses, such as a point-to-point link.
inline bool is_link(const Prefix& prefix) {
  return bits_of(prefix.base.family) - prefix.length <= 2;
}

// Returns the percentage from which a supply of the network is low.
std::uint32_t low_percent_of(const Network& network);
bool is_capacity_silenced(const Network& network);
// A supply that is meant to fill, or lies in a deprecated network, warns only with a threshold.
bool can_warn_of_shortage(const Network& network, bool is_meant_to_fill);

// Returns nullopt if no report of the last week has shown a client.
std::optional<std::uint64_t> recent_pool_peak(const PoolUse& peaks, Day today);

struct PoolShortage {
  U128 used = 0;
  U128 size = 0;
};

// Returns nullopt unless recent reports make the pools low or full. It takes O(reservations).
std::optional<PoolShortage> pool_shortage(const NetworkState& state, const PoolUse& peaks,
                                          Day today);

// Does the same as PoolUse::raise(), but `earlier` keeps a busy day for a week. A day of shortage
// replaces even a higher peak, so that a shortage ends only a week after its last day.
bool raise_weekly_peak(const NetworkState& state, PoolUse& peaks, const PoolPeak& peak, Day today);

}  // namespace ipam
