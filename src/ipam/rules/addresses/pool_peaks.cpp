#include "ipam/rules/addresses/pool_peaks.hpp"

#include <utility>

#include "ipam/model/addresses/dhcp_pool.hpp"

namespace ipam {
namespace {

std::vector<ReservationId> pool_ids_of(const NetworkState& state) {
  std::vector<ReservationId> ids;
  if (state.withheld)
    for (const auto& [begin, reservation] : state.withheld->reservations)
      if (is_dhcp_pool(*reservation)) ids.push_back(reservation->id);
  return ids;
}

}  // namespace

void PoolPeaks::note(const AddressPlan& plan, const NetworkState& state) {
  const auto found = plan.pool_uses().find(state.network.id);
  if (found == plan.pool_uses().end()) return;
  if (auto pools = pool_ids_of(state); !pools.empty())
    sources_.push_back({found->second, std::move(pools)});
}

void PoolPeaks::carry(Decision& decision) const {
  if (!decision.rules.peaks_follow_pools) return;
  AddressPlan& plan = decision.plan;
  for (const auto& [peaks, pools] : sources_) {
    const Reservation* const first = plan.reservation(pools.front());
    if (first == nullptr || first->network_id == peaks.network_id) continue;
    const NetworkState& home = *plan.network(first->network_id);
    if (pool_ids_of(home) != pools) continue;
    // Only the first note counts, so a shortage that goes on gets no second `pool_low`.
    const auto was_low = plan.pool_notes().find(peaks.network_id);
    if (was_low == plan.pool_notes().end() || !was_low->second) plan.note_pools(home);
    const PoolUse use{home.network.id, peaks.latest, peaks.earlier};
    plan.put_pool_use(use);
    plan.note_pools(home);
    decision.changes.emplace_back(PoolUsePut{use});
  }
}

}  // namespace ipam
