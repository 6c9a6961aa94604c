// The MAC addresses of a host with several network cards. This code does no I/O.
#pragma once

#include <vector>

#include "ipam/model/addresses/observation.hpp"

namespace ipam {

// Returns the valid addresses in the metadata keys `mac` and `more_macs`, in that order.
std::vector<MacNumber> recorded_macs(const Allocation& host);

// Returns the first of `macs` if `mac` is among them, and otherwise `mac`. An observation has room
// for only two devices, so a host appears there under one address.
MacNumber main_mac(const std::vector<MacNumber>& macs, MacNumber mac);
Observation with_main_mac(Observation seen, const std::vector<MacNumber>& macs);

// Removes a device from the observation, which keeps its days.
void drop_device(Observation& seen, MacNumber mac);

}  // namespace ipam
