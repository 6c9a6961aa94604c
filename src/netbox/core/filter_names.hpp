// Looks at the names of VRFs and labels in a filter before the filter resolves them. This code does
// no I/O.
#pragma once

#include <optional>

#include "api/core/handlers.hpp"
#include "api/core/refusable.hpp"
#include "api/filter/filter.hpp"

namespace netbox {

// Replaces each route distinguisher with the ids of the caller's VRFs that have it. A value that is
// also the name of such a VRF remains a name.
void resolve_distinguishers(api::Filter& filter, const ipam::StateMachine& state,
                            const api::Caller& caller);

// Fails if the filter has the name or ID of a VRF, label or VLAN that does not
// exist. The result never depends on the objects that the caller may not see.
api::Refusable<> check_filter_names(const api::Filter& filter, const ipam::StateMachine& state,
                                    const api::Caller& caller);

// Replaces the filter `prefix_id` with conditions that match the addresses inside those prefixes
// and their subnets. An unknown ID matches nothing.
void resolve_prefix_ids(api::Filter& filter, const ipam::StateMachine& state,
                        const api::Caller& caller);

}  // namespace netbox
