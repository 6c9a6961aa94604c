// Every command that gives addresses a holder calls take_addresses(). freeing.hpp is the
// counterpart for releasing. Pure.
#pragma once

#include <functional>
#include <optional>
#include <variant>
#include <vector>

#include "ipam/rules/decision.hpp"

namespace ipam {

// Lists the checks that a caller may override when it takes addresses.
struct Claim {
  Overrides overrides = {};
  // May be empty. It returns true for the quarantines that this same holder left behind.
  std::function<bool(const Quarantine&)> is_own = {};
};

// Why addresses cannot be taken. The pointers are valid until the address plan changes.
namespace obstacle {
struct NotActive {};
struct NotUsable {};
struct Holder {
  PackedAllocation allocation;
};
struct Child {};
struct InQuarantine {
  const Quarantine* quarantine;
};
struct Reserved {
  const Reservation* reservation;
};
struct Gateway {};
struct Observed {};
}  // namespace obstacle
using Obstacle =
    std::variant<obstacle::NotActive, obstacle::NotUsable, obstacle::Holder, obstacle::Child,
                 obstacle::InQuarantine, obstacle::Reserved, obstacle::Gateway, obstacle::Observed>;

// Returns the first obstacle in the order above that the claim does not override. A range that ends
// before it begins has run past the last address, and is not usable.
std::optional<Obstacle> find_obstacle(const AddressPlan& plan, const NetworkState& network,
                                      const AddressRange& range, const Claim& claim);

// Adds the allocation to the address plan, and ends the quarantines that the claim overrides. If
// there is an obstacle, it returns that and changes nothing. The caller reports the change.
[[nodiscard]] std::optional<Obstacle> take_addresses(Decision& decision,
                                                     const NetworkState& network,
                                                     const Allocation& allocation,
                                                     const Claim& claim);

// Returns the lowest addresses of the reservation, from `from` on, that only the reservation keeps
// from automatic allocation.
std::vector<Address> free_addresses_in(const AddressPlan& plan, const Reservation& reservation,
                                       U128 from, std::size_t limit);

}  // namespace ipam
