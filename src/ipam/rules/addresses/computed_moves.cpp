#include "ipam/rules/addresses/computed_moves.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "base/try.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "ipam/rules/addresses/vacated_texts.hpp"

namespace ipam {
namespace {

Error refusal_of_offset(ErrorCode code, const Address& address, std::string_view reason) {
  return {code, fmt::format("{} {}; choose another address or, to allocate it anyway, set force: "
                            "true",
                            to_string(address), reason)};
}

struct ComputedMove {
  const AddressPlan& plan;
  Allocation host;
  const NetworkState& target;
  AddressRange range;
  bool keeps_reservations;
  const NetworkState& source = *plan.network(host.network_id);

  // take_addresses() has a better error for an address that is allocated or lies in a subnet.
  bool is_open(const Address& address) const {
    return range.first <= address && address <= range.last &&
           plan.network_of(target.network.vrf, address) == &target &&
           !target.first_allocation_in(address.value, address.value);
  }

  U128 former_of(const Address& address) const {
    return address.value - range.first.value + host.first.value;
  }

  bool repeats_reservation(const Reservation& one) const {
    const U128 within = former_of(std::max(one.first, range.first));
    const Reservation* const old = source.first_reservation_in(within, within);
    return old != nullptr && old->first.value == former_of(one.first) &&
           old->last.value == former_of(one.last) && is_dhcp_pool(*old) == is_dhcp_pool(one);
  }

  Checked check_withheld() const {
    if (const auto gateway = target.network.gateway();
        gateway && is_open(*gateway) &&
        source.network.gateway() != Address{host.first.family, former_of(*gateway)})
      return std::unexpected(
          refusal_of_offset(ErrorCode::address_reserved, *gateway, "is the gateway"));
    U128 from = range.first.value;
    while (const Reservation* const one = target.first_reservation_in(from, range.last.value)) {
      const Address address = std::max(one->first, range.first);
      // The gateway of a surrounding or former network has a reservation of one address.
      if ((keeps_reservations ? !repeats_reservation(*one) : one->first == one->last) &&
          is_open(address))
        return std::unexpected(refusal_of_offset(ErrorCode::address_reserved, address,
                                                 "is reserved by " + to_string(one->id)));
      if (one->last >= range.last) break;
      from = one->last.value + 1;
    }
    return {};
  }

  void add_vacated(std::vector<VacatedRange>& parts) const {
    plan.vacated().visit(target.network.vrf, range.first, range.last.value, plan.today(),
                         [&](const VacatedRange& part) {
                           if (is_open(part.first)) parts.push_back(part);
                           return true;
                         });
  }

  Checked check_nat_entries() const {
    const auto is_in_the_way = [this](const NatMapping& one) { return is_open(one.entry.outside); };
    const NatMapping* const named =
        plan.nat().find(target.network.vrf, range.first, range.last.value, is_in_the_way);
    if (named == nullptr) return {};
    return std::unexpected(refusal_of_offset(ErrorCode::address_reserved, named->entry.outside,
                                             "is the outside address of a NAT entry"));
  }

  Checked check_observations() const {
    Checked checked;
    const VrfId vrf = target.network.vrf;
    const MacNumber mac = planned_mac_of(host);
    plan.observations().visit(vrf, range.first, range.last.value, [&](PackedObservation one) {
      const Observation seen = one.unpacked(vrf);
      const bool is_own =
          mac != 0 && seen.mac == mac && !shows_other_device(seen, mac, plan.today());
      if (!is_own && is_recent(seen.last_seen, plan.today()) && is_open(seen.address))
        checked = std::unexpected(refusal_of_offset(ErrorCode::address_in_use, seen.address,
                                                    "was recently seen on the network"));
      return checked.has_value();
    });
    return checked;
  }
};

// Returns nullopt unless the operation and the next one are a computed move that can be valid.
std::optional<ComputedMove> computed_move_at(const AddressPlan& plan,
                                             const std::vector<Operation>& operations,
                                             std::size_t at) {
  const auto* const command = std::get_if<Allocate>(&operations[at].body);
  if (command == nullptr || !command->options || !command->options->is_computed)
    return std::nullopt;
  const AllocateOptions& options = *command->options;
  const auto* const release = std::get_if<Release>(&operations[at + 1].body);
  const auto* const id = std::get_if<NetworkId>(&command->network);
  const PackedAllocation host =
      release != nullptr ? plan.allocation(release->id) : PackedAllocation();
  const NetworkState* const target = id != nullptr ? plan.network(*id) : nullptr;
  if (!host || target == nullptr || !options.ip) return std::nullopt;
  const AddressRange range{*options.ip,
                           {options.ip->family, options.ip->value + command->count - 1}};
  if (range.last < range.first || !target->network.prefix.contains(range.first))
    return std::nullopt;
  return ComputedMove{plan, host.unpacked(), *target, range, options.overrides.reservation};
}

// The moves from `first` on have their destinations in one VRF and address family.
Error refusal_of_vacated(const AddressPlan& plan, const std::vector<Operation>& operations,
                         std::size_t first) {
  std::vector<VacatedRange> parts;
  TimeMs quarantine_end = 0;
  for (std::size_t at = first; at + 1 < operations.size(); ++at)
    if (const auto move = computed_move_at(plan, operations, at)) {
      move->add_vacated(parts);
      if (const Quarantine* const one = plan.first_quarantine_in(
              move->target.network.id, move->range.first.value, move->range.last.value))
        quarantine_end = std::max(quarantine_end, one->ends_at);
    }
  const VacatedRange own = parts.front();
  std::erase_if(parts, [&own](const VacatedRange& part) {
    return part.vrf != own.vrf || part.first.family != own.first.family;
  });
  const bool has_others = parts.size() > 1;
  join_vacated(parts);
  return refusal_of_offset(
      ErrorCode::address_in_quarantine, own.first,
      fmt::format("is vacated through {}{}, unless you end that with {}{}", date_text(own.last_day),
                  has_others ? ", as are other addresses of this move" : "",
                  forgetting_command(plan, parts),
                  quarantine_end == 0
                      ? ""
                      : " and wait for the end of a quarantine at " + to_rfc3339(quarantine_end)));
}

Checked check_computed_move(const AddressPlan& plan, const std::vector<Operation>& operations,
                            std::size_t at) {
  const auto move = computed_move_at(plan, operations, at);
  if (!move) return {};
  TRY_VOID(move->check_withheld());
  std::vector<VacatedRange> vacated;
  move->add_vacated(vacated);
  if (!vacated.empty()) return std::unexpected(refusal_of_vacated(plan, operations, at));
  TRY_VOID(move->check_nat_entries());
  return move->check_observations();
}

}  // namespace

Checked check_computed_moves(const AddressPlan& plan, const Transaction& transaction) {
  for (std::size_t at = 0; at + 1 < transaction.operations.size(); ++at)
    if (auto checked = check_computed_move(plan, transaction.operations, at); !checked) {
      checked.error().operation = static_cast<std::uint32_t>(at);
      return checked;
    }
  return {};
}

}  // namespace ipam
