// Decides what an observation means for the address plan. This code does no I/O.
#pragma once

#include <bitset>
#include <cstddef>
#include <cstdint>

#include "ipam/model/addresses/observation.hpp"

namespace ipam {

// An address gets the first status that applies, except that `conflict` takes precedence over
// `reserved`. Statuses are never written to disk.
enum class FindingStatus : std::uint8_t {
  unseen,
  reserved,
  conflict,
  unknown,
  mismatch,
  stale,
  ok,
};
constexpr std::size_t number_of(FindingStatus status) { return static_cast<std::size_t>(status); }
inline constexpr std::size_t finding_status_count = number_of(FindingStatus::ok) + 1;
using FindingStatuses = std::bitset<finding_status_count>;

struct PlannedUse {
  bool is_allocated = false;
  MacNumber mac = 0;
  bool is_reserved = false;  // The address is the gateway or lies in a reservation.
};

// The result is never `stale`, because that depends on the other hosts of the network.
constexpr FindingStatus undated_status(const Observation& seen, const PlannedUse& planned) {
  if (is_conflict(seen)) return FindingStatus::conflict;
  const bool is_trace = seen.released_on != 0;
  if (!planned.is_allocated)
    return planned.is_reserved || is_trace ? FindingStatus::reserved : FindingStatus::unknown;
  if (seen.mac != 0 && planned.mac != 0 && seen.mac != planned.mac)
    return is_trace ? FindingStatus::unseen : FindingStatus::mismatch;
  return FindingStatus::ok;
}

// `newest` is the latest day on which a complete scan saw any address of the network. Whatever was
// wrong at an allocated address is over if nothing has been seen there for a long time.
constexpr FindingStatus dated_status(FindingStatus undated, bool is_allocated, Day seen,
                                     Day newest) {
  const bool is_over = is_allocated && undated != FindingStatus::unseen && !is_recent(seen, newest);
  return is_over ? FindingStatus::stale : undated;
}

}  // namespace ipam
