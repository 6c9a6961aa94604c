// What is withheld from next-free: made, changed, deleted.
#include <fmt/format.h>

#include <algorithm>

#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/rules/addresses/aging.hpp"
#include "ipam/rules/addresses/gateways.hpp"
#include "ipam/rules/decision.hpp"
#include "ipam/rules/addresses/freeing.hpp"
#include "ipam/rules/records/record_rules.hpp"

namespace ipam {

namespace {

// "10.0.0.10-10.0.0.20 in 10.0.0.0/24: DHCP pool"
std::string described(const Reservation& reservation, const AddressPlan& plan) {
  std::string text = fmt::format("{} in {}", held_range(reservation.first, reservation.last),
                                 to_string(plan.network(reservation.network_id)->network.prefix));
  if (!reservation.reason.empty()) text += ": " + reservation.reason;
  return text;
}

// Why the network cannot have such a reservation. `edited` is the one that would get the range.
Checked check_range(const Decision& decision, const NetworkState& state, const Address& first,
                    const Address& last, const Reservation* edited = nullptr) {
  const AddressPlan& plan = decision.plan;
  const Prefix& prefix = state.network.prefix;
  const std::string range = held_range(first, last);
  if (!prefix.contains(first) || !prefix.contains(last))
    return std::unexpected(Error{ErrorCode::address_not_usable,
                                 fmt::format("{} is not within {}", range, to_string(prefix))});
  if (last < first)
    return std::unexpected(Error{ErrorCode::invalid_argument, "end is before start"});
  if (const NetworkState* child = plan.first_child_in(state, first, last))
    return std::unexpected(
        Error{ErrorCode::address_not_usable,
              fmt::format("{} has addresses of the child network {} ({}): reserve them there",
                          range, to_string(child->network.id), to_string(child->network.prefix))});
  const auto gives_way = [&](const Reservation& one) {
    const bool is_row = decision.matches_rows && first == last && one.revision != decision.revision;
    return &one == edited || (stands_for_gateway(decision, one) && !is_row);
  };
  const Reservation* other = state.first_reservation_in(first.value, last.value);
  while (other != nullptr && gives_way(*other))
    other = other->last < last ? state.first_reservation_in(other->last.value + 1, last.value)
                               : nullptr;
  if (other != nullptr)
    return std::unexpected(
        Error{ErrorCode::reservation_overlaps,
              fmt::format("{} has addresses of {}, which reserves {}", range, to_string(other->id),
                          held_range(other->first, other->last))});
  const bool is_counted = edited != nullptr && edited->network_id == state.network.id;
  if (is_counted || state.reservation_count() < reservations_max) return {};
  return std::unexpected(Error{ErrorCode::too_many_reservations,
                               fmt::format("{} has {} reservations, the most there may be",
                                           to_string(prefix), reservations_max)});
}

// nullptr also where it is of another network than the one that is named.
const Reservation* find(const AddressPlan& plan, ReservationId id, NetworkId network_id) {
  const Reservation* found = plan.reservation(id);
  return found && (!network_id || network_id == found->network_id) ? found : nullptr;
}

// `network_id` names a network that is not there, or else one that does not have the reservation.
Error reservation_not_found(const AddressPlan& plan, ReservationId id, NetworkId network_id) {
  if (network_id && plan.network(network_id) == nullptr) return network_not_found(network_id);
  return {ErrorCode::reservation_not_found,
          fmt::format("reservation not found{}: {}",
                      network_id ? " in " + to_string(network_id) : std::string(),
                      to_string(id))};
}

// Adds the tag of a pool if a person has written it in another letter case, because filters ignore
// the case. A reservation that already had that spelling without being a pool stays as it is.
Checked complete_pool_tag(Decision& decision, Reservation& reservation, const Reservation* before) {
  if (!decision.rules.pool_tags_ignore_case || decision.is_importing || is_dhcp_pool(reservation))
    return {};
  const auto asks_for_pool = [before](const std::string& tag) {
    return means_dhcp_pool(tag) && (before == nullptr || is_dhcp_pool(*before) ||
                                    !std::ranges::contains(before->tags, tag));
  };
  const auto spelling = std::ranges::find_if(reservation.tags, asks_for_pool);
  if (spelling == reservation.tags.end()) return {};
  if (reservation.tags.size() >= tags_max)
    return std::unexpected(
        Error{ErrorCode::invalid_argument,
              fmt::format("a DHCP pool needs the tag {}, but a reservation can have only {} "
                          "tags. Replace the tag {} with it",
                          dhcp_pool_tag, tags_max, *spelling)});
  decision.warn({fmt::format("The tag {} also gives {} the tag {}, which marks a DHCP pool. For a "
                             "reservation that is not a pool, use another tag.",
                             *spelling, held_range(reservation.first, reservation.last),
                             dhcp_pool_tag),
                 "ADDS_POOL_TAG"});
  reservation.tags.emplace_back(dhcp_pool_tag);
  return {};
}

PoolExit exit_of(const auto& command) {
  return command.ignores_leases ? PoolExit::forced : PoolExit::edit;
}

}  // namespace

Error in_reservation(const Reservation& reservation, std::string_view advice) {
  return {ErrorCode::address_reserved,
          fmt::format("{} is reserved by {}{}; {}",
                      held_range(reservation.first, reservation.last), to_string(reservation.id),
                      reservation.reason.empty() ? std::string()
                                                 : fmt::format(" ({})", reservation.reason),
                      advice)};
}

Outcome Decision::decide(const CreateReservation& command) {
  const NetworkState* state = plan.network(command.network_id);
  if (state == nullptr) return network_not_found(command.network_id);
  if (auto checked = check_range(*this, *state, command.first, command.last); !checked)
    return checked.error();
  Reservation reservation = record_from(command);
  if (!command.has_exact_tags)
    if (auto checked = complete_pool_tag(*this, reservation, nullptr); !checked)
      return checked.error();
  reservation.id = ReservationId(counters.next_reservation++);
  reservation.network_id = command.network_id;
  reservation.created_at = counters.now;
  reservation.revision = revision;
  replace_gateway_reservations(*this, reservation);
  const Reservation& added = plan.add_reservation(std::move(reservation));
  changes.push_back(ReservationPut{added});
  audit("reservation_created", to_string(added.id), "Reserved " + described(added, plan));
  enter_dhcp_pool(*this, added, nullptr);
  return added;
}

Outcome Decision::decide(const UpdateReservation& command) {
  const Reservation* before = find(plan, command.id, command.network_id);
  if (before == nullptr) return reservation_not_found(plan, command.id, command.network_id);
  Reservation after = *before;
  if (auto checked = apply_update(after, command); !checked) return checked.error();
  if (!command.has_exact_tags)
    if (auto checked = complete_pool_tag(*this, after, before); !checked) return checked.error();
  if (command.destination) after.network_id = command.destination;
  if (plan.network(after.network_id) == nullptr) return network_not_found(after.network_id);
  const bool is_moved = after.network_id != before->network_id;
  const bool is_resized = is_moved || after.first != before->first || after.last != before->last;
  if (is_resized)
    if (auto checked =
            check_range(*this, *plan.network(after.network_id), after.first, after.last, before);
        !checked)
      return checked.error();
  std::string fields = changed_fields(*before, after);
  if (is_moved) fields += fields.empty() ? "network_id" : ", network_id";
  if (fields.empty()) return *before;
  after.revision = revision;
  note_change(after, *before, counters.now, version);
  const Reservation former = *before;
  if (is_resized) {
    plan.remove_reservation(former.id);
    // A client that watches only the old VRF must see the reservation disappear.
    if (is_moved) changes.push_back(ReservationDeleted{former.id, former.network_id});
    replace_gateway_reservations(*this, after);
  }
  const Reservation& changed = is_resized ? plan.add_reservation(std::move(after))
                                          : plan.replace_reservation(std::move(after));
  changes.push_back(ReservationPut{changed});
  audit("reservation_updated", to_string(changed.id),
        fmt::format("Updated the reservation of {}: {}",
                    held_range(changed.first, changed.last), fields));
  leave_dhcp_pool(*this, former, is_moved ? nullptr : &changed, exit_of(command));
  enter_dhcp_pool(*this, changed, is_moved ? nullptr : &former);
  return changed;
}

void Decision::delete_reservation(ReservationId id, PoolExit exit) {
  const Reservation reservation = *plan.reservation(id);
  changes.push_back(ReservationDeleted{id, reservation.network_id});
  audit("reservation_deleted", to_string(id),
        "Deleted the reservation of " + described(reservation, plan));
  plan.remove_reservation(id);
  leave_dhcp_pool(*this, reservation, nullptr, exit);
}

Outcome Decision::decide(const DeleteReservation& command) {
  if (find(plan, command.id, command.network_id) == nullptr)
    return reservation_not_found(plan, command.id, command.network_id);
  delete_reservation(command.id, exit_of(command));
  return std::monostate();
}

}  // namespace ipam
