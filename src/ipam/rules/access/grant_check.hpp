// Checks a command against the grants of its caller. These functions run only if
// Decision::permissions is set, and after check_scope() has hidden the VRFs that the caller cannot
// read. docs/security.md states the rules for users. This code does no I/O.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ipam/index/access/permissions.hpp"
#include "ipam/rules/decision.hpp"

namespace ipam {

// The requirements of one operation, all of which a single grant must satisfy.
struct Needs {
  Role role = Role::editor;
  std::vector<Position> positions = {};  // The grant must cover all of them.
  // A position whose effective site or tenant changes. A grant that is scoped to a site or a tenant
  // does not allow that.
  std::optional<Position> relabeled = {};
  std::string relabeling = {};  // a description of that change for the error message
  // The position of a network that moves to another VRF. A grant with a scope does not allow that.
  std::optional<Position> moved = {};
  // Why a grant with a scope does not allow this use of a VLAN, or an empty string if it does.
  std::string vlan_refusal = {};
  std::string purpose = {};  // what `role` is required for, if the error message should say so

  void add(Decision& decision, VrfId vrf, const Prefix& prefix);
  void add(Decision& decision, const Network& network);
};

// Returns the refusal unless one grant satisfies all needs.
std::optional<Error> check_needs(Decision& decision, const Needs& needs);

// Checks the grants for the objects that the command names. A kind of command that has no rule in
// grant_check.cpp is refused. Objects that do not exist, and the network of an Allocate, are
// checked later by the command's decision.
std::optional<Error> check_grants(Decision& decision, const CommandBody& body);

// These two functions add their work to the command's step count. `accepts` may be empty.
Position counted_position(Decision& decision, VrfId vrf, const Prefix& prefix);
bool has_grant(Decision& decision, const Position& position, Role role,
               const GroupGrants::Visit& accepts = {});

// Returns the 403 error with this reason, followed by the caller's groups.
Error grant_refusal(const Decision& decision, std::string_view reason);
// Returns a remark in parentheses if a label has this name in another letter case.
std::string letter_case_hint(const Decision& decision, LabelKind kind, std::string_view name);

// Returns true if the caller has the role in the network, or if grants do not apply to the caller.
bool has_role_in(Decision& decision, Role role, const Network& network);
// Like has_role_in(), but returns an error if the caller lacks the role. `purpose`, which may be
// empty, follows the words "is required" in the message.
std::optional<Error> check_role_in(Decision& decision, Role role, const Network& network,
                                   std::string_view purpose = {});
// Like check_role_in(), but for a request about one address. If the grant would apply once a subnet
// around the address exists, the error says so.
std::optional<Error> check_role_at(Decision& decision, Role role, const Network& network,
                                   const Address& address);

}  // namespace ipam
