// Judges whether a network is running out. Statistics, rankings, filters, maps and metrics only
// show the result of judge_capacity(). This code does no I/O.
#pragma once

#include <array>
#include <compare>
#include <optional>
#include <string_view>
#include <vector>

#include "api/capacity/forecast.hpp"
#include "ipam/state_machine.hpp"

namespace api {

// The numbers of these values appear in the metrics.
enum class CapacityState : std::uint8_t { ok, unknown, low, full };
inline constexpr std::array<std::string_view, 4> capacity_state_names = {"ok", "unknown", "low",
                                                                         "full"};
enum class SupplyKind : std::uint8_t { hosts, pools, subnets };

std::string_view capacity_name(CapacityState state);
std::string_view supply_name(SupplyKind kind);

// A greater value needs attention sooner.
struct Urgency {
  bool is_ranked = false;
  CapacityState shortage = CapacityState::ok;  // This is never `unknown`.
  double pace = 0;                             // This is 1 / Forecast::days_left, or else 0.
  double share = 0;

  friend auto operator<=>(const Urgency&, const Urgency&) = default;
};

struct Supply {
  SupplyKind kind = SupplyKind::hosts;
  ipam::SupplyUse use = {};
  bool is_known = true;   // This is false for pools without a recent report.
  bool can_warn = false;  // If this is false, the state is `ok`.
  CapacityState state = CapacityState::ok;
  std::optional<Forecast> forecast = {};
  bool is_wholly_reserved = false;  // Named ranges hold all static addresses, and form the supply.
  // Only Capacity::shown() sets this: the vacant addresses of named ranges, which `use` leaves out.
  ipam::U128 reserved = 0;

  // A wholly reserved supply is only as full as its named ranges.
  double share() const;
  Urgency urgency() const;
  // Returns the usage on every seventh day, oldest first and ending today. It is empty for pools.
  std::vector<ipam::U128> weeks() const;
};

struct Capacity {
  ipam::Day today = 0;
  std::vector<Supply> supplies = {};  // The one that decides the state comes first.
  bool is_silenced = false;
  ipam::SupplyUse ranges = {};  // These affect a state only if they form the static supply.

  CapacityState state() const { return supplies.empty() ? CapacityState::ok : supplies[0].state; }
  bool is_running_out() const { return state() >= CapacityState::low; }
  // Returns nullopt for a network that is silenced or unused, or neither can warn nor grows.
  std::optional<Urgency> urgency() const;
  const Supply* find(SupplyKind kind) const;
  // Returns the supplies as people see them, without their history. The first one stands for the
  // network: it has the worst shortage, and is the fullest among equals. The hosts of named ranges
  // count in both numbers of the static supply, whose difference is therefore what can be allocated
  // automatically. They affect the order only in a wholly reserved supply.
  std::vector<Supply> shown() const;
  // Is like urgency(), but has the share of the figure that stands for the network.
  std::optional<Urgency> shown_urgency() const;
};

Capacity judge_capacity(const ipam::Network& network, ipam::MeasuredUse use);
// Measures and judges a network as it is now. A network that has been deleted has no supplies.
Capacity capacity_of(const ipam::StateMachine& state, ipam::NetworkId id);

}  // namespace api
