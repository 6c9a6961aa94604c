// Every command that allocates addresses calls take_addresses(). freeing.hpp is the counterpart for
// releasing addresses. This code does no I/O.
#pragma once

#include <functional>
#include <optional>
#include <variant>
#include <vector>

#include "ipam/rules/decision.hpp"

namespace ipam {

// Describes which checks a caller overrides when it allocates addresses.
struct Claim {
  Overrides overrides = {};
  // An optional predicate that returns true for a quarantine that began when the same holder
  // released the addresses. Such a quarantine is not an obstacle.
  std::function<bool(const Quarantine&)> is_own = {};
  // The caller records a host that exists, so not even a former pool address is an obstacle.
  // Without this, such an address needs the override `quarantine`, and the other vacated ones
  // `observation`.
  bool takes_vacated = false;
  // The address returns to its former owner, so the end of its NAT mapping is no obstacle.
  bool takes_exposed = false;
};

// The reasons why addresses cannot be allocated. The pointers in these structs are valid until the
// address plan changes.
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
struct Vacated {
  VacatedRange part;
};
struct Reserved {
  const Reservation* reservation;
};
struct Gateway {};
struct Observed {};
}  // namespace obstacle
using Obstacle = std::variant<obstacle::NotActive, obstacle::NotUsable, obstacle::Holder,
                              obstacle::Child, obstacle::InQuarantine, obstacle::Vacated,
                              obstacle::Reserved, obstacle::Gateway, obstacle::Observed>;

// Returns the first obstacle that the claim does not override. Obstacles are checked in the order
// of the Obstacle variant. A range that ends before it begins has wrapped around the address space,
// and is reported as NotUsable.
std::optional<Obstacle> find_obstacle(const AddressPlan& plan, const NetworkState& network,
                                      const AddressRange& range, const Claim& claim);
// Does the same, but treats a reservation that stands for a gateway like a gateway (gateways.hpp).
std::optional<Obstacle> find_obstacle(const Decision& decision, const NetworkState& network,
                                      const AddressRange& range, const Claim& claim);

// Adds the allocation to the address plan, and ends the quarantines that the claim overrides. If
// there is an obstacle, it returns the obstacle and changes nothing. On success, the caller must
// record the new allocation as a change.
[[nodiscard]] std::optional<Obstacle> take_addresses(Decision& decision,
                                                     const NetworkState& network,
                                                     const Allocation& allocation,
                                                     const Claim& claim);

// Returns up to `limit` addresses of the reservation, starting at `from`, that could be allocated
// automatically if they were not reserved.
std::vector<Address> free_addresses_in(const AddressPlan& plan, const Reservation& reservation,
                                       U128 from, std::size_t limit,
                                       CommandVersion version = command_version_latest);

}  // namespace ipam
