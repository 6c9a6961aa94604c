// A departure records that a host's allocation was released or has expired. Routers and DHCP
// servers keep listing such a host for a while, and the departure tells it from an unknown host. It
// protects nothing by itself. This code does no I/O.
#pragma once

#include "ipam/model/addresses/observation.hpp"

namespace ipam {

// Beyond these limits, the oldest departure is forgotten. A cache has only one entry for an
// address, so a few of its latest holders suffice.
inline constexpr std::size_t departures_max = 100'000;
inline constexpr std::size_t departures_per_address_max = 8;

struct Departure {
  VrfId vrf = vrf_default;
  Address address = {};
  MacNumber mac = 0;  // This is 0 if the host's MAC address was neither recorded nor observed.
  Day day = 0;
  Revision revision = {};

  static void fields(auto& it, auto visit) {
    visit(it.vrf, it.address, it.mac, it.day, it.revision);
  }
  friend bool operator==(const Departure&, const Departure&) = default;
};

}  // namespace ipam
