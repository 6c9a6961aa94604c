#include "ipam/rules/addresses/taking.hpp"

#include <algorithm>

#include "base/assert.hpp"
#include "ipam/model/versions.hpp"
#include "ipam/rules/addresses/gateways.hpp"

namespace ipam {
namespace {

const Quarantine* find_foreign_quarantine(const AddressPlan& plan, NetworkId network,
                                          const AddressRange& range, const Claim& claim) {
  for (U128 from = range.first.value;;) {
    const Quarantine* const found = plan.first_quarantine_in(network, from, range.last.value);
    if (found == nullptr || !claim.is_own || !claim.is_own(*found)) return found;
    if (found->last >= range.last) return nullptr;
    from = found->last.value + 1;
  }
}

std::optional<Obstacle> find_vacated(const AddressPlan& plan, VrfId vrf, const AddressRange& range,
                                     const Claim& claim) {
  std::optional<Obstacle> found;
  if (claim.takes_vacated) return found;
  const Overrides& overrides = claim.overrides;
  plan.vacated().visit(vrf, range.first, range.last.value, plan.today(), [&](const auto& part) {
    if (part.cause == VacatedBy::nat && claim.takes_exposed) return true;
    if (!(part.cause == VacatedBy::pool ? overrides.quarantine : overrides.observation))
      found = obstacle::Vacated{part};
    return !found;
  });
  return found;
}

// Returns what prevents the claim from taking the range. Call it for a range that is not completely
// free.
std::optional<Obstacle> find_occupant(const AddressPlan& plan, const NetworkState& network,
                                      const AddressRange& range, const Claim& claim) {
  const auto& [first, last] = range;
  const Overrides& overrides = claim.overrides;
  if (const PackedAllocation holder = network.first_allocation_in(first.value, last.value))
    return obstacle::Holder{holder};
  if (plan.first_child_in(network, first, last) != nullptr) return obstacle::Child{};
  if (!overrides.quarantine)
    if (const Quarantine* found = find_foreign_quarantine(plan, network.network.id, range, claim))
      return obstacle::InQuarantine{found};
  if (auto vacated = find_vacated(plan, network.network.vrf, range, claim)) return vacated;
  if (!overrides.reservation)
    if (const Reservation* const found = network.first_reservation_in(first.value, last.value))
      return obstacle::Reserved{found};
  const auto gateway = network.network.gateway();
  if (!overrides.gateway && gateway && first <= *gateway && *gateway <= last)
    return obstacle::Gateway{};
  return std::nullopt;
}

bool was_recently_seen(const AddressPlan& plan, VrfId vrf, const AddressRange& range) {
  bool is_seen = false;
  plan.observations().visit(vrf, range.first, range.last.value, [&](PackedObservation one) {
    is_seen = is_recent(one.last_seen(), plan.today());
    return !is_seen;
  });
  return is_seen;
}

}  // namespace

std::optional<Obstacle> find_obstacle(const AddressPlan& plan, const NetworkState& network,
                                      const AddressRange& range, const Claim& claim) {
  const auto& [first, last] = range;
  const Overrides& overrides = claim.overrides;
  if (!overrides.status && !hands_out_addresses(network.network.status()))
    return obstacle::NotActive{};
  const Prefix& prefix = network.network.prefix;
  const Address lowest = overrides.usable_range ? prefix.base : network.usable.first;
  const Address highest = overrides.usable_range ? prefix.last() : network.usable.last;
  if (last < first || first < lowest || highest < last) return obstacle::NotUsable{};
  if (auto found = network.free.is_free(first.value, last.value)
                       ? find_vacated(plan, network.network.vrf, range, claim)
                       : find_occupant(plan, network, range, claim))
    return found;
  if (!overrides.observation && was_recently_seen(plan, network.network.vrf, range))
    return obstacle::Observed{};
  return std::nullopt;
}

std::optional<Obstacle> find_obstacle(const Decision& decision, const NetworkState& network,
                                      const AddressRange& range, const Claim& claim) {
  auto found = find_obstacle(decision.plan, network, range, claim);
  const auto* const reserved = found ? std::get_if<obstacle::Reserved>(&*found) : nullptr;
  if (reserved == nullptr || !claim.overrides.gateway || range.first != range.last ||
      !stands_for_gateway(decision, *reserved->reservation))
    return found;
  Claim wider = claim;
  wider.overrides.reservation = true;
  return find_obstacle(decision.plan, network, range, wider);
}

std::optional<Obstacle> take_addresses(Decision& decision, const NetworkState& network,
                                       const Allocation& allocation, const Claim& claim) {
  ASSERT(allocation.network_id == network.network.id);
  const AddressRange range{allocation.first, allocation.last};
  if (auto found = find_obstacle(decision, network, range, claim)) return found;
  if (network.quarantined > 0)
    decision.cut_quarantines(network, range.first.value, range.last.value);
  decision.plan.add_allocation(allocation);
  return std::nullopt;
}

std::vector<Address> free_addresses_in(const AddressPlan& plan, const Reservation& reservation,
                                       U128 from, std::size_t limit, CommandVersion version) {
  const NetworkState& network = *plan.network(reservation.network_id);
  ASSERT(network.withheld != nullptr);
  const AddressSet& unused = rules_of(version).nat_is_checked ? plan.unnamed_withheld(network)
                                                              : plan.allocatable_withheld(network);
  const auto is_gateway = [&](const Address& address) {
    if (!rules_of(version).gateways_are_reserved) return network.withheld->gateway == address.value;
    return stands_for_gateway(reservation) ||
           is_gateway_around(plan, network.network.vrf, network.network.prefix, address);
  };
  std::vector<Address> found;
  from = std::max(from, reservation.first.value);
  while (found.size() < limit) {
    const auto run = unused.run_from(from);
    if (!run || std::max(from, run->first) > reservation.last.value) break;
    from = std::max(from, run->first);
    const Address address{reservation.first.family, from};
    if (!is_gateway(address)) found.push_back(address);
    if (from == reservation.last.value) break;
    ++from;
  }
  return found;
}

}  // namespace ipam
