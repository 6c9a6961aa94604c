// Loads past labels and VLANs for a request that is retried with an Idempotency-Key. The replayed
// response must show the same labels and VLANs as the first response, even if they have since been
// renamed or deleted. This code does no I/O.
#pragma once

#include <memory>

#include "api/core/steps/steps.hpp"

namespace netbox {

// Returns a state with the labels and VLANs that the outcome's objects referred to at the revision
// `at`, or nullptr if the history no longer has them. Unchanged records come from memory.
// The state also has the custom fields of that revision.
api::Task<std::unique_ptr<const ipam::StateMachine>> catalog_for_replay(
    api::Steps& steps, ipam::Revision at, const ipam::Outcome& outcome);

}  // namespace netbox
