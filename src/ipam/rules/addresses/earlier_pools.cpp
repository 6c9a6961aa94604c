#include "ipam/rules/addresses/earlier_pools.hpp"

#include <algorithm>
#include <vector>

namespace ipam {
namespace {

// A DHCP server's own default is unknown, and this covers the usual ones.
constexpr std::uint32_t assumed_lease_seconds = 86'400;

void append_runs(const AddressSet& set, const FreeRun& within, std::vector<FreeRun>& runs) {
  for (auto run = set.run_from(within.first); run && run->first <= within.last;
       run = set.run_from(run->last + 1)) {
    runs.push_back({std::max(run->first, within.first), std::min(run->last, within.last)});
    if (run->last >= within.last) return;
  }
}

// Returns how long a DHCP client may keep an address that leaves a pool of the network now.
std::uint32_t lease_seconds_of(const AddressPlan& plan, const Network& network) {
  std::uint32_t seconds = assumed_lease_seconds;
  plan.vrf(network.vrf)->tree.for_each_containing(network.prefix, [&](const NetworkState& around) {
    if (const std::string* const text = find_value(metadata_of(around.network), dhcp_lease_key))
      seconds = base::parse_integer<std::uint32_t>(*text).value_or(0);
  });
  return seconds < dhcp_lease_seconds_min ? assumed_lease_seconds
                                          : std::min(seconds, quarantine_seconds_max);
}

std::uint32_t seconds_after_pool(const Decision& decision, const Network& network, PoolExit exit) {
  if (!decision.rules.pools_follow_quarantine) return 0;
  const bool has_parent = decision.plan.parent_of(network.vrf, network.prefix) != nullptr;
  const bool waits = exit == PoolExit::edit || (exit == PoolExit::with_network && has_parent);
  if (!decision.rules.former_pools_outlast_leases || !waits) return network.quarantine_seconds;
  return std::max(network.quarantine_seconds, lease_seconds_of(decision.plan, network));
}

}  // namespace

void quarantine_former_pool(Decision& decision, const NetworkState& state, const AddressRange& part,
                            PoolExit exit) {
  const std::uint32_t seconds = seconds_after_pool(decision, state.network, exit);
  if (seconds == 0) return;
  const FreeRun within{part.first.value, part.last.value};
  std::vector<FreeRun> runs;
  append_runs(state.free, within, runs);
  if (state.withheld) append_runs(state.withheld->nobodys, within, runs);
  decision.plan.note_steps(runs.size());
  std::vector<FreeRun> router;
  if (const auto gateway = state.network.gateway())
    router.push_back({gateway->value, gateway->value});
  const Family family = part.first.family;
  const TimeMs ends_at = decision.counters.now + TimeMs{1000} * seconds;
  for (const FreeRun& run : runs)
    for (const auto& [first, last] : runs_outside(run, router))
      decision.put_quarantine({state.network.id, {family, first}, {family, last}, ends_at, {}});
}

void end_quarantines_of_pools(Decision& decision, const NetworkState& state,
                              const AddressRange& pool) {
  const U128 last = pool.last.value;
  U128 from = pool.first.value;
  while (const auto* const found =
             decision.plan.first_quarantine_in(state.network.id, from, last)) {
    const U128 to = std::min(found->last.value, last);
    decision.plan.note_steps(1);
    if (follows_dhcp_pool(*found)) decision.cut_quarantines(state, from, to);
    if (to == last) return;
    from = to + 1;
  }
}

}  // namespace ipam
