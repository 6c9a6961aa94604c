// Finds the VLANs or labels that a list can contain, if an index shows that they are few. The list
// must still check each of them. Both APIs use this, so that looking up one record, or listing
// those of a small VRF, does not visit all records. This code does no I/O.
#pragma once

#include <optional>
#include <set>

#include "api/core/caller.hpp"
#include "api/filter/filter.hpp"

namespace api {

// An index is not used if more objects than this would have to be examined.
inline constexpr std::size_t few_records_max = 1000;

// These return nullopt if the list has to visit all records. REQUIRES: the filter is resolved.
// `group_field` is a further field that gives the group of a VLAN, or nullptr.
std::optional<std::set<ipam::VlanId>> few_vlans(const ipam::StateMachine& state,
                                                const Caller& caller, const Filter& filter,
                                                Field* group_field = nullptr);
// Returns the labels that the networks of a VRF-limited caller use.
std::optional<std::set<ipam::LabelId>> few_labels(const ipam::StateMachine& state,
                                                  const Caller& caller);

}  // namespace api
