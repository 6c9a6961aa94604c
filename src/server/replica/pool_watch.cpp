#include "server/replica/pool_watch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>

#include "ipam/model/addresses/dhcp_pool.hpp"

namespace server {
namespace {

std::set<ipam::ReservationId> changed_reservations(const std::vector<ipam::Change>& changes) {
  std::set<ipam::ReservationId> ids;
  for (const ipam::Change& change : changes) {
    if (const auto* put = std::get_if<ipam::ReservationPut>(&change))
      ids.insert(put->reservation.id);
    if (const auto* deleted = std::get_if<ipam::ReservationDeleted>(&change))
      ids.insert(deleted->id);
  }
  return ids;
}

// Returns the first address of the old pool `former` that is no longer in any DHCP pool, or nullopt
// if there is no such address.
std::optional<ipam::Address> first_outside_pools(const ipam::StateMachine& state, ipam::VrfId vrf,
                                                 const ipam::Reservation& former) {
  ipam::Address address = former.first;
  while (const ipam::Reservation* const now = state.reservation_of(address, vrf)) {
    if (!ipam::is_dhcp_pool(*now)) break;
    if (now->last >= former.last) return std::nullopt;
    address.value = now->last.value + 1;
  }
  return address;
}

std::string warning_about_pool(const ipam::PinnedView& before, const ipam::Reservation& former) {
  const ipam::StateMachine& state = before.current();
  const ipam::Network* const kept = state.network(former.network_id);
  const ipam::VrfId vrf = (kept != nullptr ? kept : before.network(former.network_id))->vrf;
  const auto address = first_outside_pools(state, vrf, former);
  const ipam::Network* const network = address ? state.network_of(*address, vrf) : nullptr;
  if (network == nullptr) return {};
  // Return no warning if the address is really quarantined. The network's quarantine period alone
  // does not prove that, because no quarantine starts during a rolling upgrade.
  const bool has_quarantine = network->quarantine_seconds > 0;
  if (has_quarantine && !state.is_free(*address, vrf)) return {};
  std::string text = fmt::format(
      "Addresses left the DHCP pool {}-{} without a quarantine. A DHCP client may still lease "
      "them, so wait for the lease time before you allocate them.",
      ipam::to_string(former.first), ipam::to_string(former.last));
  if (!has_quarantine)
    text += fmt::format(" To make ipam wait in future, give {} a quarantine.",
                        ipam::to_string(network->prefix));
  return text;
}

}  // namespace

bool may_shrink_pool(const ipam::CommandBody& body) {
  if (const auto* const transaction = std::get_if<ipam::Transaction>(&body))
    return std::ranges::any_of(transaction->operations, [](const ipam::Operation& operation) {
      return may_shrink_pool(operation.body);
    });
  // A row of an import can replace the tags of an existing reservation.
  if (const auto* const import = std::get_if<ipam::Import>(&body))
    return std::ranges::any_of(import->rows, [](const ipam::Operation& row) {
      return std::holds_alternative<ipam::CreateReservation>(row.body);
    });
  return std::holds_alternative<ipam::UpdateReservation>(body) ||
         std::holds_alternative<ipam::DeleteReservation>(body) ||
         std::holds_alternative<ipam::DeleteNetwork>(body) ||
         std::holds_alternative<ipam::UpdateLabel>(body) ||
         std::holds_alternative<ipam::DeleteLabel>(body) ||
         std::holds_alternative<ipam::Undo>(body);
}

std::string PoolWatch::warning(const std::vector<ipam::Change>& changes) const {
  if (!before_.is_valid()) return {};
  std::string first;
  std::size_t count = 0;
  for (const ipam::ReservationId id : changed_reservations(changes))
    before_.visit_reservations(id, [&](const ipam::Reservation& former) {
      if (former.id != id || !ipam::is_dhcp_pool(former)) return false;
      std::string text = warning_about_pool(before_, former);
      if (!text.empty() && count++ == 0) first = std::move(text);
      return false;
    });
  if (count > 1) first += fmt::format(" In total, {} pools lost addresses in this way.", count);
  return first;
}

}  // namespace server
