// Connects imported rows with hosts whose address differs from the row's. Either the host has moved
// since the row was exported, or somebody has corrected the row's address. This code does no I/O.
#pragma once

#include <cstddef>
#include <map>

#include "api/core/caller.hpp"
#include "api/core/steps/steps.hpp"
#include "api/import/import_report.hpp"
#include "ipam/state_machine.hpp"

namespace api {

// A row with a free address is a correction if it has the name of a host whose address the file
// does not list. With ImportedFile::moves_hosts, this sets RowTerms::moved_host for those rows.
// Otherwise it warns of them. Call it once `command` and the file's preview are complete.
void move_corrected_hosts(ImportedFile& file, const ipam::StateMachine& state, const Caller& caller,
                          ipam::Import& command);
// Repeats those warnings for a retry. `networks` is the plan of the revision `at`.
Task<> recall_corrected_hosts(Steps& steps, ipam::Revision at, ImportedFile& file,
                              const ipam::StateMachine& networks, const Caller& caller);

// Points each exported row at the present allocation of its host, so that it creates no copy.
// `hosts` has the first allocations of the hosts, by the index of the row.
void follow_moved_hosts(ImportedFile& file, const ipam::StateMachine& state, const Caller& caller,
                        const std::map<std::size_t, ipam::AllocationId>& hosts,
                        ipam::Import& command);

}  // namespace api
