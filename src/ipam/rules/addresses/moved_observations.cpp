#include "ipam/rules/addresses/moved_observations.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "ipam/rules/addresses/former_clients.hpp"
#include "ipam/rules/addresses/gateways.hpp"

namespace ipam {
namespace {

// What a subnet takes to another VRF may belong to the parent that stays. A container has no hosts
// of its own.
void warn_of_departure(Decision& decision, const Network& network,
                       const std::vector<Observation>& moved) {
  const AddressPlan& plan = decision.plan;
  const NetworkState* const parent = plan.parent_of(network.vrf, network.prefix);
  if (parent == nullptr || parent->network.status() == NetworkStatus::container) return;
  std::optional<AddressRange> span;
  const auto include = [&span](const Address& first, const Address& last) {
    span = span ? AddressRange{std::min(span->first, first), std::max(span->last, last)}
                : AddressRange{first, last};
  };
  for (const Observation& seen : moved)
    if (is_recent(seen.last_seen, plan.today())) include(seen.address, seen.address);
  plan.vrf(network.vrf)->tree.for_each_within(network.prefix, [&](const NetworkState& state) {
    if (!state.allocations.empty())
      include((*state.allocations.begin()).first(), (*--state.allocations.end()).last());
    const auto begin = plan.quarantines().lower_bound({state.network.id, 0});
    const auto end = plan.quarantines().upper_bound({state.network.id, ~U128{0}});
    if (begin != end) include(begin->second.first, std::prev(end)->second.last);
    if (!state.withheld) return;
    for (const auto& entry : state.withheld->reservations)
      if (!stands_for_gateway(*entry.second)) include(entry.second->first, entry.second->last);
  });
  if (span)
    decision.warn(fmt::format("The protected addresses at {} move to the other VRF. If any of them "
                              "stay in use in {}, reserve them there.",
                              held_range(span->first, span->last), name_of(parent->network)));
}

}  // namespace

Checked check_observations_movable(Decision& decision, const Network& network) {
  if (!decision.rules.observations_move_with_networks) return {};
  std::size_t count = 0;
  decision.plan.observations().visit(
      network.vrf, network.prefix.base, network.prefix.last().value,
      [&count](PackedObservation) { return ++count <= observations_moved_max; });
  decision.plan.note_steps(count);
  if (count <= observations_moved_max) return {};
  return std::unexpected(
      Error{ErrorCode::too_much_to_move,
            fmt::format("{} was not moved, because more than {} observations would move with "
                        "it; forget them first, and scan the network again afterwards",
                        to_string(network.prefix), observations_moved_max)});
}

std::vector<Observation> take_observations(Decision& decision, const Network& network) {
  std::vector<Observation> taken;
  if (!decision.rules.observations_move_with_networks) return taken;
  const Prefix& prefix = network.prefix;
  decision.plan.observations().visit(network.vrf, prefix.base, prefix.last().value,
                                     [&](PackedObservation one) {
                                       taken.push_back(one.unpacked(network.vrf));
                                       return true;
                                     });
  warn_of_departure(decision, network, taken);
  decision.delete_observations(network.vrf, prefix.base, prefix.last());
  return taken;
}

void put_observations(Decision& decision, VrfId vrf, std::vector<Observation> observations) {
  for (Observation& observation : observations) {
    const PackedObservation there = decision.plan.observations().find(vrf, observation.address);
    if (there && there.last_seen() > observation.last_seen) continue;
    observation.vrf = vrf;
    if (there)
      end_replaced_stay(decision.plan, there.unpacked(vrf), observation, decision.counters.now,
                        decision.changes);
    decision.plan.put_observation(observation);
    decision.changes.emplace_back(ObservationPut{std::move(observation)});
  }
}

}  // namespace ipam
