// Lets an unchanged file be imported again over what a release before 2.2.0 stored for it. Those
// releases kept the passwords in a text, and ended a range of networks at the first address of the
// last one. This code does no I/O.
#pragma once

#include <string>

#include "api/import/import_plan.hpp"

namespace api {

// Returns whether `wanted` is the stored text without its passwords.
bool only_cuts_passwords(std::string stored, const std::string& wanted);

// Gives the missing end of such a range a reservation of its own. Unless the import `updates`, it
// also removes each value that differs from the stored one only by its passwords.
void follow_earlier_readings(ImportPlan& plan, const ipam::StateMachine& state,
                             const Caller& caller, bool updates);

}  // namespace api
