// The facts that every command declares about itself in a member named `traits`. They affect how a
// log entry is decided, so only the `cost` of a released command may change.
#pragma once

#include <cstdint>

#include "ipam/model/command_version.hpp"


namespace ipam {

// What a caller needs who is limited by grants or to certain VRFs. The API checks the role of every
// other caller. A caller who is limited to VRFs is refused with the first three values.
enum class Permission : std::uint8_t {
  server,       // Only a server proposes the command, so no grant allows it.
  admin,        // The role admin.
  plan_editor,  // The role editor for the whole address plan.
  any_writer,   // The role allocator somewhere. Each operation or row is checked separately.
  own_tokens,   // Nothing, because the decision affects only the caller's own tokens.
  targets,      // Access to the objects that the command names.
  footprint,    // Also access to all that it changes. Use this if it can change a network.
};

// How the fair scheduling of requests counts a command.
enum class CommandCost : std::uint8_t {
  one_record,
  estimated,  // The command needs an overload in estimated_records.cpp.
};

// This function has no definition, so a constant that omits a trait does not compile.
template <class Value>
Value missing_command_trait();

struct CommandTraits {
  CommandVersion since = missing_command_trait<CommandVersion>();
  Permission permission = missing_command_trait<Permission>();
  bool in_transaction = missing_command_trait<bool>();  // It may be an operation of a transaction.
  CommandCost cost = missing_command_trait<CommandCost>();
};

// Such a command needs an overload in both ScopeCheck and GrantCheck (rules/access/).
template <class Body>
concept NamesTargets = (Body::traits.permission == Permission::targets ||
                        Body::traits.permission == Permission::footprint);

}  // namespace ipam
