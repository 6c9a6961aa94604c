// Checks a command against the grants of its caller. These functions run only if
// Decision::permissions is set, and after check_scope() has hidden the VRFs that the caller cannot
// read. docs/security.md states the rules for users. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ipam/index/access/permissions.hpp"
#include "ipam/rules/decision.hpp"

namespace ipam {

// What one operation requires of a single grant.
struct Needs {
  Role role = Role::editor;
  std::vector<Position> positions = {};  // The grant must cover all of them.
  // The effective site or tenant changes here, which a grant with a site or a tenant forbids.
  std::optional<Position> relabeled = {};
  std::string relabeling = {};  // It describes that change.
  // This network moves to another VRF, which a grant with a scope forbids.
  std::optional<Position> moved = {};
  // If it is not empty, it says why a grant with a scope does not allow this use of a VLAN.
  std::string vlan_refusal = {};
  std::string purpose = {};  // It may say what `role` is required for.

  void add(Decision& decision, VrfId vrf, const Prefix& prefix);
  void add(Decision& decision, const Network& network);
};

// Returns the refusal unless one grant satisfies all needs.
std::optional<Error> check_needs(Decision& decision, const Needs& needs);

// Checks the objects that the command names. A command that is not listed there is refused. An
// object that does not exist is left to the decision, and so is the network of an Allocate.
std::optional<Error> check_grants(Decision& decision, const CommandBody& body);

// These two count their steps. `accepts` may be empty.
Position counted_position(Decision& decision, VrfId vrf, const Prefix& prefix);
bool has_grant(Decision& decision, const Position& position, Role role,
               const GroupGrants::Visit& accepts = {});

// Returns the 403 error with this reason, followed by the caller's groups.
Error grant_refusal(const Decision& decision, std::string_view reason);
// Returns a remark in parentheses if a label has this name in another letter case.
std::string letter_case_hint(const Decision& decision, LabelKind kind, std::string_view name);

// Returns true if the caller has the role in the network. It also accepts a caller without grants.
bool has_role_in(Decision& decision, Role role, const Network& network);
// The same as an error. `purpose` may be empty, and otherwise completes "is required".
std::optional<Error> check_role_in(Decision& decision, Role role, const Network& network,
                                   std::string_view purpose = {});
// The same for a request about one address. The error explains if only a subnet is missing.
std::optional<Error> check_role_at(Decision& decision, Role role, const Network& network,
                                   const Address& address);

}  // namespace ipam
