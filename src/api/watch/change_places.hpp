// Finds the VRF of each change in a revision, to filter the watches of VRF-limited tokens. This
// code does no I/O.
#pragma once

#include <vector>

#include "api/core/caller.hpp"
#include "ipam/model/change.hpp"

namespace api {

// Identifies the client of a watch.
struct Viewer {
  Caller caller = {};
  std::string client = {};  // The watch counts against this client's quota.
  bool accepts_stale = false;  // The watch stays open on a node that is not ready.
};

// The place of a change that every watcher sees. It sorts after all real VRFs.
inline constexpr ipam::VrfId every_vrf{UINT64_MAX};
inline bool sees_place(const Caller& caller, ipam::VrfId place) {
  return place == every_vrf || caller.may_see(place);
}

// Returns the id of the network that the change affects, directly or through one of its addresses.
// Returns an empty id if there is none.
ipam::NetworkId network_of(const ipam::Change& change);
// If the change moved a network to another VRF, this returns the old VRF. Otherwise it returns an
// empty id.
ipam::VrfId vrf_left_by(const ipam::Change& change);
// Returns the VRF of each change. A change that belongs to no VRF, such as an audit entry, gets no
// id. `after` is the state right after these changes.
std::vector<ipam::VrfId> places_of(const std::vector<ipam::Change>& changes,
                                   const ipam::StateMachine& after);

}  // namespace api
