#include "ipam/rules/addresses/gateways.hpp"

#include <fmt/format.h>

#include <map>
#include <utility>

#include "ipam/model/addresses/dhcp_pool.hpp"

namespace ipam {
namespace {

// Returns the prefix of the network for whose gateway the reservation stands, if it does.
std::optional<Prefix> gateway_owner(const Decision& decision, const Reservation& reservation) {
  if (!stands_for_gateway(decision, reservation)) return std::nullopt;
  const auto text = std::string_view(reservation.reason).substr(gateway_reason_start.size());
  const auto owner = parse_prefix(text.substr(0, text.find(' ')));
  return owner ? std::optional(*owner) : std::nullopt;
}

// Warns if the reservation does not protect the gateway, or if nothing will do so after it.
void warn_of_covered_gateway(Decision& decision, const Address& gateway, const Reservation& cover) {
  const Network& home = decision.plan.network(cover.network_id)->network;
  if (is_dhcp_pool(cover) && home.gateway() != gateway) {
    decision.warn(
        fmt::format("The gateway {} lies in a DHCP pool of a network that does not have this "
                    "gateway, so a DHCP client may lease it unless it is allocated to the router "
                    "or still vacated.",
                    to_string(gateway)));
    return;
  }
  if (!stands_for_gateway(decision, cover) &&
      !is_gateway_around(decision.plan, home.vrf, home.prefix, gateway))
    decision.warn(fmt::format(
        "The former gateway {} lies in an ordinary reservation, and becomes free with it unless "
        "it is allocated to the router.",
        to_string(gateway)));
}

// `owner` is the prefix of the network that has or had the gateway.
void keep_gateway(Decision& decision, VrfId vrf, const Address& gateway, const Prefix& owner) {
  const NetworkState* const home = decision.plan.network_of(vrf, gateway);
  if (home == nullptr) {
    decision.warn(fmt::format(
        "The gateway {} is no longer protected, because no network contains it.",
        to_string(gateway)));
    return;
  }
  const Reservation* const reserved = home->first_reservation_in(gateway.value, gateway.value);
  // A subnet that shares a former gateway may be deleted while other hosts still use the router.
  const auto reserved_for = reserved != nullptr ? gateway_owner(decision, *reserved) : std::nullopt;
  const bool is_recorded =
      is_gateway_around(decision.plan, vrf, reserved_for.value_or(owner), gateway);
  if (is_recorded && home->network.gateway() == gateway) {
    if (reserved_for && decision.check_access(DeleteReservation{.id = reserved->id}).has_value())
      decision.delete_reservation(reserved->id);
    return;
  }
  if (reserved != nullptr) {
    warn_of_covered_gateway(decision, gateway, *reserved);
    return;
  }
  const auto is_in = [&gateway](const UsableRange& usable) {
    return usable.first <= gateway && gateway <= usable.last;
  };
  // An IPv6 router often has the first address, which neither network would allocate.
  if (is_recorded && !is_in(home->usable) && !is_in(usable_range(owner))) return;
  CreateReservation command;
  command.network_id = home->network.id;
  command.first = command.last = gateway;
  command.reason = gateway_reason(owner);
  if (!decision.rules.gateways_are_reserved ||
      std::holds_alternative<Error>(decision.decide_any(command)))
    decision.warn(fmt::format(
        "The gateway {} of {} is not reserved in {}. Allocate the address to the router.",
        to_string(gateway), to_string(owner), to_string(home->network.prefix)));
  else
    decision.warn(fmt::format(
        "The gateway {} of {} is now reserved in {}. Delete that reservation when the router is "
        "gone.",
        to_string(gateway), to_string(owner), to_string(home->network.prefix)));
}

}  // namespace

void warn_of_leftover_gateway(Decision& decision, const Network& before) {
  const auto gateway = before.gateway();
  if (!gateway) return;
  const NetworkState& home = *decision.plan.network_of(before.vrf, *gateway);
  const Reservation* const left = home.first_reservation_in(gateway->value, gateway->value);
  if (left != nullptr && gateway_owner(decision, *left) == before.prefix)
    decision.warn(fmt::format(
        "The former gateway {} stays reserved in {}. Delete that reservation when the router is "
        "gone.",
        to_string(*gateway), to_string(home.network.prefix)));
}

void note_place(Decision& decision, const Network& network) {
  const Prefix& prefix = network.prefix;
  decision.notes.ranges.push_back({network.vrf, prefix, prefix.base, prefix.last()});
}

void note_place(Decision& decision, const Reservation& reservation, const Reservation* after) {
  const Network& network = decision.plan.network(reservation.network_id)->network;
  // Whoever deletes or moves the reservation of a gateway asks to free that gateway.
  if (stands_for_gateway(decision, reservation)) {
    if (after != nullptr && after->first <= reservation.first && reservation.first <= after->last)
      decision.notes.ranges.push_back(
          {network.vrf, network.prefix, reservation.first, reservation.first, true});
    return;
  }
  decision.notes.ranges.push_back(
      {network.vrf, network.prefix, reservation.first, reservation.last});
}

void note_former_gateway(Decision& decision, const Network& network) {
  if (const auto gateway = network.gateway())
    decision.notes.ranges.push_back({network.vrf, network.prefix, *gateway, *gateway, true});
}

bool note_foreign_gateway(Decision& decision, const Reservation& reservation,
                          const Network& leaving) {
  const auto owner = gateway_owner(decision, reservation);
  if (!owner || *owner == leaving.prefix || !owner->contains(leaving.prefix)) return false;
  const Address& gateway = reservation.first;
  decision.notes.ranges.push_back({leaving.vrf, *owner, gateway, gateway, true});
  return true;
}

void note_foreign_gateways(Decision& decision, const Network& leaving) {
  const auto note = [&](const NetworkState& state) {
    if (!state.withheld) return;
    for (const auto& entry : state.withheld->reservations)
      note_foreign_gateway(decision, *entry.second, leaving);
  };
  decision.plan.vrf(leaving.vrf)->tree.for_each_within(leaving.prefix, note);
}

void note_undone_gateway(Decision& decision, const Reservation& reservation) {
  const auto owner = gateway_owner(decision, reservation);
  if (!owner) return;
  const Network& home = decision.plan.network(reservation.network_id)->network;
  decision.notes.ranges.push_back({home.vrf, home.prefix, reservation.first, reservation.last});
  if (decision.plan.network(home.vrf, *owner) == nullptr)
    note_foreign_gateway(decision, reservation, home);
}

void keep_gateways(Decision& decision) {
  std::map<std::pair<VrfId, Address>, Prefix> owners;
  for (const ProtectionNotes::ChangedRange& range : decision.notes.ranges) {
    if (range.is_former_gateway) owners[{range.vrf, range.first}] = range.prefix;
    const VrfState* const vrf = decision.plan.vrf(range.vrf);
    if (vrf == nullptr) continue;
    vrf->tree.for_each_containing(range.prefix, [&](const NetworkState& around) {
      const auto gateway = around.network.gateway();
      const bool is_plain = around.children_count == 0 && around.reservation_count() == 0;
      if (gateway && !is_plain && range.first <= *gateway && *gateway <= range.last)
        owners.try_emplace({range.vrf, *gateway}, around.network.prefix);
    });
  }
  decision.notes.ranges.clear();
  for (const auto& [where, owner] : owners)
    keep_gateway(decision, where.first, where.second, owner);
}

bool is_gateway_around(const AddressPlan& plan, VrfId vrf, const Prefix& prefix,
                       const Address& address) {
  bool is_found = false;
  plan.vrf(vrf)->tree.for_each_containing(prefix, [&](const NetworkState& around) {
    is_found = is_found || around.network.gateway() == address;
  });
  return is_found;
}

bool stands_for_gateway(const Decision& decision, const Reservation& reservation) {
  return decision.rules.gateways_are_reserved && stands_for_gateway(reservation);
}

void replace_gateway_reservations(Decision& decision, const Reservation& wanted) {
  const NetworkState& state = *decision.plan.network(wanted.network_id);
  while (const Reservation* const found =
             state.first_reservation_in(wanted.first.value, wanted.last.value)) {
    warn_of_covered_gateway(decision, found->first, wanted);
    decision.delete_reservation(found->id);
  }
}

}  // namespace ipam
