// The limits of model/plan_limits.hpp and the form of a command, checked again when it is applied,
// because an older or faulty API may have written the log entry. Pure.
#pragma once

#include <optional>
#include <string_view>

#include "ipam/model/command.hpp"
#include "ipam/model/errors.hpp"

namespace ipam {

// Returns true if the audit log uses this name for ipam itself or for local access.
bool is_reserved_actor(std::string_view name);

// Not one that the audit log gives a meaning of its own, nor the form of an id, nor a slash, which
// could not be in a path.
bool is_token_name(std::string_view name);

// The reason to refuse the command whatever the state is; always ErrorCode::invalid_argument. The
// limits are those of the version that its entry was written in.
Checked check_limits(const Command& command, CommandVersion version);
// Of an operation, once its references have their values: those of a transaction are not checked
// with it, so that the error can say which one it is.
Checked check_limits(const CommandBody& body, CommandVersion version);
// Returns an error unless a command could have created the object.
Checked check_limits(const PlanObject& object, CommandVersion version);

}  // namespace ipam
