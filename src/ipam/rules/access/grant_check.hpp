// Checks a command against the grants of its caller. These functions run only if
// Decision::permissions is set. They run after check_scope(), which hides the VRFs that the caller
// cannot read. docs/reference/permissions.md describes the rules for users. This code does no I/O.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ipam/index/access/permissions.hpp"
#include "ipam/rules/decision.hpp"

namespace ipam {

// The requirements of one operation. A single grant must satisfy all of them.
struct Needs {
  Role role = Role::editor;
  // The positions that the grant must cover.
  std::vector<Position> positions = {};
  // Set if the operation changes the site or tenant that applies to this position. A grant that is
  // scoped to a site or a tenant does not allow such a change.
  std::optional<Position> relabeled = {};
  std::string relabeling = {};  // a description of that change for the error message
  // Set if the operation moves the network at this position to another VRF. A grant with a scope
  // does not allow such a move.
  std::optional<Position> moved = {};
  // The reason why a grant with a scope does not allow the operation's use of a VLAN. It is empty
  // if that use is allowed.
  std::string vlan_refusal = {};
  // Optional words for the error message that say what `role` is required for.
  std::string purpose = {};

  void add(Decision& decision, VrfId vrf, const Prefix& prefix);
  void add(Decision& decision, const Network& network);
};

// Returns an error unless a single grant of the caller satisfies all of `needs`.
Checked check_needs(Decision& decision, const Needs& needs);

// Checks the caller's grants for the objects that the command names. A command type without a rule
// in grant_check.cpp is refused. Two things are left to Decision::decide(): objects that do not
// exist, and the network of an Allocate command.
Checked check_grants(Decision& decision, const CommandBody& body);

// These two functions wrap position_of() and Permissions::any(), and add the work to the command's
// step count. The predicate `accepts` is optional.
Position counted_position(Decision& decision, VrfId vrf, const Prefix& prefix);
bool has_grant(Decision& decision, const Position& position, Role role,
               const GroupGrants::Visit& accepts = {});

// Returns a 403 error whose message gives `reason` and then lists the caller's groups.
Error grant_refusal(const Decision& decision, std::string_view reason);
// Returns a hint in parentheses if an existing label differs from `name` only in letter case.
// Otherwise it returns an empty string.
std::string letter_case_hint(const Decision& decision, LabelKind kind, std::string_view name);

// Returns true if the caller has the role in the network, or if grants do not apply to the caller.
bool has_role_in(Decision& decision, Role role, const Network& network);
// Like has_role_in(), but returns an error if the caller lacks the role. `purpose`, which may be
// empty, follows the words "is required" in the message.
Checked check_role_in(Decision& decision, Role role, const Network& network,
                      std::string_view purpose = {});
// Like check_role_in(), but for a request about one address. If creating a subnet around the
// address would make the caller's grant apply, the error message says so.
Checked check_role_at(Decision& decision, Role role, const Network& network,
                      const Address& address);

}  // namespace ipam
