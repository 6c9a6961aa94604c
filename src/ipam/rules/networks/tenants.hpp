// Warns if a command gives the addresses of one tenant to another. Resellers nest their customers,
// so only nesting.hpp refuses some overlaps. While command version 13 is active, the API refuses
// the warning with nested_tenant_reason instead. This code does no I/O.
#pragma once

#include <span>
#include <string_view>

#include "ipam/rules/decision.hpp"

namespace ipam {

// Returns an empty string if the metadata has no tenant.
std::string_view tenant_in(const Metadata& metadata);

// Must be called with the old values whenever a network is edited, moved or deleted.
void note_tenancy(Decision& decision, const Network& before);

// Must be called for each network that a split or a merge has made from the removed `sources`.
void note_reshaping(Decision& decision, std::span<const Network> sources, const Network& made);

// Gives one warning for all overlaps that the finished command has caused. An import gets it in its
// report.
void warn_of_overlapping_tenants(Decision& decision, Outcome& outcome);

// Returns the tenant whose networks a filter may choose for the allocation, besides those without a
// tenant. An empty string allows all networks.
std::string_view requested_tenant(const Decision& decision, const Allocate& command);

// Returns the network's own tenant or the one that it inherits, or an empty string.
std::string_view effective_tenant(const AddressPlan& plan, const Network& network);

// Returns true if the network has another tenant than `tenant`, or inherits one.
bool has_other_tenant(const AddressPlan& plan, const Network& network, std::string_view tenant);

}  // namespace ipam
