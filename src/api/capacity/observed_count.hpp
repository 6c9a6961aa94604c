// Relates the observations to the statistics of a network. This code does no I/O.
#pragma once

#include <algorithm>

#include "ipam/state_machine.hpp"

namespace api {

// Counts the available addresses that automatic allocation skips because a host was seen there.
// The count is current, while `stats` may be from an earlier revision or of a deleted network.
inline ipam::U128 observed_count(const ipam::StateMachine& state, const ipam::NetworkStats& stats) {
  if (state.network(stats.network_id) == nullptr) return 0;
  return std::min<ipam::U128>(state.observed_count(stats.network_id), stats.available);
}

}  // namespace api
