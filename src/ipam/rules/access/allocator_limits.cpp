#include "ipam/rules/access/allocator_limits.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/try.hpp"
#include "ipam/rules/access/grant_check.hpp"
#include "ipam/rules/addresses/taking.hpp"

namespace ipam {
namespace {

bool is_service_key(const Rules& rules, std::string_view key) {
  return key.starts_with("dns.") || key.starts_with("dhcp.") ||
         (rules.allocators_leave_dhcp_settings && key == "dnsmasq");
}

bool has_service_keys_of(const Rules& rules, const Metadata& metadata, const Metadata& other) {
  return std::ranges::all_of(other, [&](const auto& entry) {
    if (!is_service_key(rules, entry.first)) return true;
    const std::string* const value = find_value(metadata, entry.first);
    return value != nullptr && *value == entry.second;
  });
}

// Describes an unusable, gateway or reserved address in [first, last], for example "10.0.0.1, which
// is the gateway". Returns an empty string if the range has no such address.
std::string withheld_part_of(const NetworkState& state, const Address& first, const Address& last) {
  if (first < state.usable.first || state.usable.last < last)
    return to_string(first < state.usable.first ? first : last) + ", which is not a usable address";
  if (const auto gateway = state.network.gateway();
      gateway && first <= *gateway && *gateway <= last)
    return to_string(*gateway) + ", which is the gateway";
  const Reservation* const reservation = state.first_reservation_in(first.value, last.value);
  if (reservation == nullptr) return {};
  return fmt::format("{}, which is reserved by {}", to_string(std::max(first, reservation->first)),
                     to_string(reservation->id));
}

}  // namespace

std::expected<void, std::string> check_allocator_metadata(const Decision& decision,
                                                          const Metadata& before,
                                                          const Metadata& after) {
  if (!has_service_keys_of(decision.rules, before, after) ||
      !has_service_keys_of(decision.rules, after, before))
    return decision.rules.allocators_leave_dhcp_settings
               ? std::unexpected(
                     "to change metadata keys such as dns.aliases, dhcp.sync and dnsmasq")
               : std::unexpected("to change metadata keys such as dns.aliases and dhcp.sync");
  for (const LabelKind kind : {LabelKind::site, LabelKind::tenant, LabelKind::vlan_group}) {
    const std::string* const name = find_value(after, to_string(kind));
    if (name == nullptr || name->empty() || decision.plan.catalog().labels().find_name(kind, *name))
      continue;
    return std::unexpected(fmt::format("to create the {} {}, which does not exist yet{}",
                                       noun_of(kind), *name,
                                       letter_case_hint(decision, kind, *name)));
  }
  return {};
}

std::expected<void, std::string> check_allocator_taking(const AddressPlan& plan,
                                                        const NetworkState& network,
                                                        const AddressRange& range,
                                                        bool takes_vacated, AllocationId restored) {
  // Ignore observations, so that an allocator may allocate an address at which a scan has found a
  // host. Recording such hosts is routine work for an allocator.
  Claim claim{.overrides = {.observation = true}, .takes_vacated = takes_vacated};
  if (restored)
    claim.is_own = [restored](const Quarantine& one) { return one.allocation_id == restored; };
  const auto found = find_obstacle(plan, network, range, claim);
  if (!found) return {};
  if (std::holds_alternative<obstacle::NotActive>(*found))
    return std::unexpected(fmt::format("to allocate in it, because its status is {}",
                                       to_string(network.network.status())));
  if (const auto* const waiting = std::get_if<obstacle::InQuarantine>(&*found))
    return std::unexpected(
        fmt::format("to allocate {}, which is in quarantine",
                    to_string(std::max(range.first, waiting->quarantine->first))));
  if (const auto* const vacated = std::get_if<obstacle::Vacated>(&*found))
    return std::unexpected(
        fmt::format("to allocate {}, which has left a DHCP pool", to_string(vacated->part.first)));
  const std::string part =
      range.first <= range.last ? withheld_part_of(network, range.first, range.last) : "";
  return std::unexpected("to allocate " + (part.empty() ? "an address that is not free" : part));
}

std::expected<void, std::string> check_allocator_changing(const AddressPlan& plan,
                                                          PackedAllocation allocation) {
  const std::string part = withheld_part_of(*plan.network(allocation.network_id()),
                                            allocation.first(), allocation.last());
  return part.empty() ? std::expected<void, std::string>()
                      : std::unexpected("to change or release " + part);
}

std::expected<void, std::string> check_allocator_emptying(AddressPlan& plan,
                                                          const NetworkState& network) {
  const U128 first = network.network.prefix.base.value;
  const U128 last = network.network.prefix.last().value;
  const auto purpose_in = [&](U128 from, U128 to) {
    const PackedAllocation held = network.first_allocation_in(from, to);
    return held ? check_allocator_changing(plan, held) : std::expected<void, std::string>();
  };
  const auto gateway = network.network.gateway();
  for (const U128 address : {first, gateway ? gateway->value : first, last})
    TRY_VOID(purpose_in(address, address));
  U128 from = first;
  while (const Reservation* const reservation = network.first_reservation_in(from, last)) {
    plan.note_steps(1);
    TRY_VOID(purpose_in(reservation->first.value, reservation->last.value));
    if (reservation->last.value >= last) break;
    from = reservation->last.value + 1;
  }
  return {};
}

}  // namespace ipam
