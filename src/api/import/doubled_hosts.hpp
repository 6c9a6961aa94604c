// Finds the rows that give an existing host a second address, as a corrected address in a repeated
// import does. Within a network, the hostname, the name or the MAC address identifies a host. In
// another network of the VRF, a name and the MAC address must both agree. This is advice and no
// part of a decision. It does no I/O.
#pragma once

#include <map>

#include "api/core/steps/steps.hpp"
#include "api/import/import_report.hpp"

namespace api {

// A warning for each such row, by its index in the rows of the file's plan.
using DoubledHosts = std::map<std::size_t, transfer::ReadError>;

// Reads a network's hosts of an earlier revision, until it has `enough` of them.
Task<std::map<ipam::Address, ipam::Allocation>> read_hosts_at(Steps& steps, ipam::Revision at,
                                                              ipam::NetworkId id,
                                                              std::size_t enough);

DoubledHosts find_doubled_hosts(const ImportedFile& file, const ipam::StateMachine& state,
                                const Caller& caller);
// The same for a retry, with the hosts of an earlier revision. `networks` is the plan of that
// revision, and is read only before the first suspension.
Task<DoubledHosts> find_doubled_hosts_at(Steps& steps, ipam::Revision at, const ImportedFile& file,
                                         const ipam::StateMachine& networks, const Caller& caller);

}  // namespace api
