// Checks that a host has one allocation, that no write adds a duplicate port, and that no choice
// takes an outside address. It compares all entries with each other, and uses no index.
#include "nat_oracle.hpp"

#include <algorithm>

namespace hosts {
namespace {

bool have_common_port(const Exposure& one, const Exposure& other) {
  const auto& [a, b] = std::tie(one.entry, other.entry);
  using enum ipam::NatProtocol;
  return one.outside == other.outside && a.has_ports() && b.has_ports() &&
         std::max(a.first_port, b.first_port) <= std::min(a.last_port, b.last_port) &&
         (a.protocol == both || b.protocol == both || a.protocol == b.protocol);
}

// Counts the pairs by their entries, because a move gives a host a new ID.
std::multiset<std::pair<ipam::NatEntry, ipam::NatEntry>> duplicates_in(const Plan& plan) {
  std::multiset<std::pair<ipam::NatEntry, ipam::NatEntry>> pairs;
  const std::vector<Exposure> all = exposures_in(plan);
  for (auto one = all.begin(); one != all.end(); ++one)
    for (auto other = all.begin(); other != one; ++other)
      if (have_common_port(*one, *other)) pairs.insert(std::minmax(one->entry, other->entry));
  return pairs;
}

void check_choices(const Step& step) {
  const std::vector<Exposure> earlier = exposures_in(step.before);
  for (const auto& [id, host] : step.after.allocations) {
    if (step.before.allocations.contains(id)) continue;
    const Claim* const claim = step.intent.claim_of(host);
    if (claim == nullptr || claim->address || claim->overrides.quarantine) continue;
    for (const Spot& spot : step.after.spots_of(host))
      if (std::ranges::contains(earlier, spot, &Exposure::outside))
        throw Violation("outside address allocated", describe(spot));
  }
}

}  // namespace

std::vector<Exposure> exposures_in(const Plan& plan) {
  std::vector<Exposure> all;
  for (const auto& [id, host] : plan.allocations)
    for (const ipam::NatEntry& entry : ipam::nat_of(ipam::metadata_of(host)).entries)
      all.push_back({&host, {plan.vrf_of(host), entry.outside}, entry});
  return all;
}

void check_identities(const Step& step) {
  std::set<ipam::AllocationId> hosts;
  for (const auto& [id, host] : step.after.allocations)
    if (!hosts.insert(host.host().first).second)
      throw Violation("host has two allocations", ipam::to_string(id));
}

void check_nat(const Step& step) {
  if (step.intent.is_import) return;  // It keeps a duplicate, and states its addresses.
  const bool keeps_vrfs = std::ranges::all_of(step.before.networks, [&step](const auto& entry) {
    const ipam::Network* const later = lookup(step.after.networks, entry.first);
    return later == nullptr || later->vrf == entry.second.vrf;
  });
  if (keeps_vrfs && !std::ranges::includes(duplicates_in(step.before), duplicates_in(step.after)))
    throw Violation("port taken twice", "compare the NAT entries");
  if (!step.intent.undoes) check_choices(step);
}

}  // namespace hosts
