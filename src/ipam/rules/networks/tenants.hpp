// Warns if a command gives the addresses of one tenant to another. Nothing is refused, because
// resellers nest their customers. This code does no I/O.
#pragma once

#include <string_view>

#include "ipam/rules/decision.hpp"

namespace ipam {

// Returns an empty string if the metadata has no tenant.
std::string_view tenant_in(const Metadata& metadata);

// Must be called with the old values whenever a network is edited, moved or deleted.
void note_tenancy(Decision& decision, const Network& before);

// Gives one warning for all overlaps that the finished command has caused. An import gets it in its
// report.
void warn_of_overlapping_tenants(Decision& decision, Outcome& outcome);

// Warns if a filter chose a network of another tenant than the one in `requested`.
void warn_of_other_tenant(Decision& decision, const Network& chosen, const Metadata& requested);

}  // namespace ipam
