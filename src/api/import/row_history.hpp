// Adds to an import what the history says about earlier writers and holders of its rows. The
// arguments of these coroutines must outlive them.
#pragma once

#include <string>
#include <vector>

#include "api/core/steps/steps.hpp"
#include "ipam/model/command.hpp"
#include "transfer/rows/row.hpp"

namespace api {

// Puts a cell's current value into RowTerms::own, and for an edited cell into RowTerms::seen, if an
// import by `actor` was its last change.
Task<> follow_own_imports(Steps& steps, ipam::Import& command, const std::string& actor);

// Counts the blank cells whose object keeps or gets a value. For an existing object, these had a
// value in the export. `rows` are those from which the command was made.
Task<std::uint64_t> count_emptied_cells(Steps& steps, const ipam::Import& command,
                                        const std::vector<transfer::Row>& rows);

// Sets is_holder_imported for each exported row whose addresses belong to an imported object, so
// that a repeated import does not take its own copies for other holders.
Task<> mark_imported_holders(Steps& steps, ipam::Import& command);

// Sets RowTerms::former_holder for each host whose address is in its own quarantine.
Task<> recognize_returning_hosts(Steps& steps, ipam::Import& command);

}  // namespace api
