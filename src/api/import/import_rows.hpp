// Converts an imported row to the command that creates its object, and validates its strings by the
// same rules as a request. `ipam import` also uses this to check a file before sending it. This
// code does no I/O.
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "ipam/model/command.hpp"
#include "transfer/rows/row.hpp"

namespace api {

// Returns one sentence for each invalid field. The result is empty if the row is valid.
std::vector<std::string> complaints_of(const transfer::Row& row);

// REQUIRES: complaints_of() is empty for its row.
ipam::CommandBody import_command_of(const transfer::Object& object);
// Returns the row's import options and conditions, which are not part of its object.
ipam::RowTerms import_terms_of(const transfer::Row& row);

// Files refer to VRFs by name, so a name that looks like an id is still treated as a name.
ipam::VrfReference import_vrf_of(const std::string& name);

}  // namespace api
