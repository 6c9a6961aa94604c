// The rules of a supply that reads share with the advice of a failed carve. They use the usage
// index, so only the wording of an outcome may depend on them. This code does no I/O.
#pragma once

#include <bitset>

#include "ipam/index/usage/shortage.hpp"
#include "ipam/index/usage/usage_index.hpp"

namespace ipam {

// Two days would include a container that was divided at once and then had one subnet split.
inline constexpr std::size_t subnet_creation_days_min = 3;

// Returns false for a container from which subnets are taken over time, because more will be
// requested. Other containers and parents are divided by design.
inline bool are_subnets_meant_to_fill(const Network& network, const SupplyUse& subnets) {
  if (network.status() != NetworkStatus::container) return true;
  std::bitset<usage_days_max> days;
  for (const UsageHistory::Change& change : subnets.history.changes) days.set(change.age);
  return days.count() < subnet_creation_days_min;
}

inline bool is_nearly_full(const SupplyUse& use, std::uint32_t low_percent) {
  return use.used == use.size || reaches(use.lasting(), use.size, low_percent);
}

}  // namespace ipam
