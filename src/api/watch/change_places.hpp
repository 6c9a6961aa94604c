// Finds the VRF of each change in a revision, to filter the watches of VRF-limited tokens. Pure.
#pragma once

#include <vector>

#include "api/core/caller.hpp"
#include "ipam/model/change.hpp"

namespace api {

// Who watches.
struct Viewer {
  Caller caller = {};
  std::string client = {};  // whose share of the watches it takes
};

// The network that the change is of, or whose addresses; none where there is none.
ipam::NetworkId network_of(const ipam::Change& change);
// The VRF that a network has moved out of by this change; mostly none.
ipam::VrfId vrf_left_by(const ipam::Change& change);
// One for each change; none for what is of no VRF, such as an entry of the audit log. `after` has
// just applied them.
std::vector<ipam::VrfId> places_of(const std::vector<ipam::Change>& changes,
                                   const ipam::StateMachine& after);

}  // namespace api
