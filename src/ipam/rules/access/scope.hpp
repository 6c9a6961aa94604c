// Who sent a command, and what of the plan it may touch: checked where it is applied, so that
// nothing depends on what the node that the client reached had seen. Pure.
#pragma once

#include <optional>
#include <vector>

#include "ipam/index/access/permissions.hpp"
#include "ipam/index/address_plan.hpp"
#include "ipam/model/command.hpp"
#include "ipam/model/errors.hpp"

namespace ipam {

// The reason where the token of the command is not valid any more.
Checked check_token(const AddressPlan& plan, const Command& command, TimeMs now);

// What the sender of a command may do. REQUIRES: check_token() found nothing.
struct CommandAccess {
  CommandAccess(const AddressPlan& plan, const Command& command);

  const Permissions* grants() const { return permissions ? &*permissions : nullptr; }

  std::optional<Permissions> permissions;  // It is absent if the VRFs say everything.
  // The sender can read these, or all if it is empty. It is a copy, because the command may revoke
  // its own token.
  std::vector<VrfId> vrfs;
};

// Refuses a person whose last grant was deleted while the command was in flight.
Error no_permissions(const std::string& actor);

// The reason where the command touches more than these VRFs: what lies in others is not there for
// it, and what lies in none is forbidden. Of a Transaction and an Import nothing is checked here:
// each of their commands is.
Checked check_scope(const AddressPlan& plan, const std::vector<VrfId>& vrfs,
                    const CommandBody& body, CommandVersion version,
                    const Permissions* permissions = nullptr);

}  // namespace ipam
