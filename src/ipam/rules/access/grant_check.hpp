// Checks a command against the grants of its caller. These functions run only if
// Decision::permissions is set, and after check_scope() has hidden the VRFs that the caller cannot
// read. docs/security.md states the rules for users. Pure.
#pragma once

#include <optional>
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
  // This network moves to another VRF, which a grant with a scope forbids.
  std::optional<Position> moved = {};

  void add(Decision& decision, VrfId vrf, const Prefix& prefix);
  void add(Decision& decision, const Network& network);
};

// Returns the refusal unless one grant satisfies all needs.
std::optional<Error> check_needs(Decision& decision, const Needs& needs);

// Checks the objects that the command names. A command that is not listed there is refused. An
// object that does not exist is left to the decision, and so is the network of an Allocate.
std::optional<Error> check_grants(Decision& decision, const CommandBody& body);

// These complete the sentence "the role editor in … is required".
inline constexpr std::string_view service_metadata_purpose =
    "to change metadata keys such as dns.aliases and dhcp.sync";
inline constexpr std::string_view withheld_address_purpose =
    "to take an address that is not free, or one in a network that is not active";

// Returns the role that changing the metadata of an allocation requires.
Role role_for_metadata(const Metadata& before, const Metadata& after);
// Returns true if an allocator may take the addresses: they are free, in an active network.
bool is_free_for_allocators(const AddressPlan& plan, const NetworkState& network,
                            const AddressRange& range);

// Returns true if the caller has the role in the network. It also accepts a caller without grants.
bool has_role_in(Decision& decision, Role role, const Network& network);
// The same as an error. `purpose` may be empty, and otherwise completes "is required".
std::optional<Error> check_role_in(Decision& decision, Role role, const Network& network,
                                   std::string_view purpose = {});

}  // namespace ipam
