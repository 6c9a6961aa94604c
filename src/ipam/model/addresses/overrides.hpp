// The checks that a caller may override when it allocates an address. An address that is already
// allocated or lies in a child network is always refused. ipam/rules/addresses/taking.hpp runs the
// checks. This code does no I/O.
#pragma once

#include <array>
#include <string_view>

#include "base/fields.hpp"

namespace ipam {

struct Overrides {
  bool status = false;        // Allows a network that is not active.
  bool usable_range = false;  // Allows the network address and the broadcast address.
  bool quarantine = false;    // Allows a quarantined address, and ends its quarantine.
  bool reservation = false;
  bool gateway = false;
  bool observation = false;  // Allows an address at which a host was recently seen.

  static void fields(auto& it, auto visit) {
    visit(base::flags(it.status, it.usable_range), base::flags(it.quarantine, it.reservation),
          base::flags(it.gateway, it.observation));
  }
  friend bool operator==(const Overrides&, const Overrides&) = default;
};

// `force` overrides every check.
inline constexpr Overrides overrides_of_force{true, true, true, true, true, true};
// The overrides that apply when an imported file or another tool reports a host. Quarantines are
// not overridden, because a quarantined address suggests that the report is out of date.
inline constexpr Overrides overrides_of_records{.status = true,
                                                .usable_range = true,
                                                .reservation = true,
                                                .gateway = true,
                                                .observation = true};

// Maps the names that clients use to the members of Overrides. `gateway` and `observation` have no
// names, because a request for a specific address always overrides those two checks. This lets a
// client record a router or a discovered host.
struct OverrideName {
  std::string_view name;
  bool Overrides::*member;
};
inline constexpr std::array override_names = {
    OverrideName{"status", &Overrides::status},
    OverrideName{"usable_range", &Overrides::usable_range},
    OverrideName{"quarantine", &Overrides::quarantine},
    OverrideName{"reservation", &Overrides::reservation}};

}  // namespace ipam
