// Adds to an import what the history says about earlier writers and holders of its rows. The
// arguments of both coroutines must outlive them.
#pragma once

#include <string>

#include "api/core/steps/steps.hpp"
#include "ipam/model/command.hpp"

namespace api {

// Puts a cell's current value into RowTerms::own, and for an edited cell into RowTerms::seen, if an
// import by `actor` was its last change.
Task<> follow_own_imports(Steps& steps, ipam::Import& command, const std::string& actor,
                          bool is_actor_shared);

// Sets RowTerms::former_holder for each host whose address is in its own quarantine.
Task<> recognize_returning_hosts(Steps& steps, ipam::Import& command);

}  // namespace api
