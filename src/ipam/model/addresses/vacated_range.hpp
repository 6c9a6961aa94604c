// A vacated address was given up on paper, but a device may still use it: a former gateway, the old
// address of a moved host, or a former part of a DHCP pool. A firewall may likewise still forward
// the addresses of a NAT mapping that has ended. No automatic choice takes a vacated address. This
// code does no I/O.
#pragma once

#include <string_view>

#include "ipam/model/addresses/observation.hpp"

namespace ipam {

inline constexpr Day vacated_days = 30;
// Beyond this number of ranges, those that end first are dropped.
inline constexpr std::size_t vacated_ranges_max = 100'000;

// Of two causes with the same last day, the greater one counts, but see vacate() in vacating.cpp.
// Values are written to disk: never reuse one.
enum class VacatedBy : std::uint8_t { gateway = 1, move = 2, pool = 3, nat = 4 };
constexpr bool is_valid(VacatedBy cause) {
  return cause >= VacatedBy::gateway && cause <= VacatedBy::nat;
}
constexpr std::string_view to_string(VacatedBy cause) {
  if (cause == VacatedBy::gateway) return "gateway";
  if (cause == VacatedBy::nat) return "nat";
  return cause == VacatedBy::move ? "move" : "pool";
}

// A range belongs to a VRF and not to a network. It may lie under allocations and reservations.
struct VacatedRange {
  VrfId vrf = vrf_default;
  Address first = {};
  Address last = {};
  VacatedBy cause = VacatedBy::gateway;
  Day last_day = 0;

  bool holds_on(Day today) const { return today <= last_day; }

  static void fields(auto& it, auto visit) {
    visit(it.vrf, it.first, it.last, it.cause, it.last_day);
  }
  friend bool operator==(const VacatedRange&, const VacatedRange&) = default;
};

}  // namespace ipam
