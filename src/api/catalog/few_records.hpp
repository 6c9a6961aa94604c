// Uses an index to find a small set of candidate VLANs or labels for a list. The list must still
// check each candidate against its filter. The native API and the NetBox API use this to avoid
// visiting all records when few can match. This code does no I/O.
#pragma once

#include <optional>
#include <set>

#include "api/core/caller.hpp"
#include "api/filter/filter.hpp"

namespace api {

// An index is not used if more objects than this would have to be examined.
inline constexpr std::size_t few_records_max = 1000;

// Returns the candidate VLANs, or nullopt if the list has to visit all records. `group_field` is an
// additional filter field that holds the VLAN's group, or nullptr.
// REQUIRES: the filter is resolved.
std::optional<std::set<ipam::VlanId>> few_vlans(const ipam::StateMachine& state,
                                                const Caller& caller, const Filter& filter,
                                                Field* group_field = nullptr);
// Returns the labels that the networks of a VRF-limited caller use, or nullopt if the list has to
// visit all records.
std::optional<std::set<ipam::LabelId>> few_labels(const ipam::StateMachine& state,
                                                  const Caller& caller);

}  // namespace api
