// Determines what one caller may do. The caller's permissions are the union of its token's role and
// its groups' grants. The API and the state machine both use this class, so they cannot disagree.
// An instance points into the address plan and must not be used after a token or a grant has
// changed. This code does no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "ipam/index/access/grant_table.hpp"

namespace ipam {

class AddressPlan;

// Returns the position of a prefix, including the site and tenant that apply to it. The prefix need
// not be an existing network. The number of enclosing networks is added to the work counter
// `steps`.
Position position_of(const AddressPlan& plan, VrfId vrf, const Prefix& prefix,
                     std::uint64_t& steps);

// Returns true if a Permissions object is needed to decide what the token may change, because the
// token's role and VRFs do not determine that.
inline bool needs_permissions(const Token& token) {
  return !token.groups.empty() || token.role == Role::allocator || token.owner;
}

class Permissions {
 public:
  // Collects the permissions of `token`, which may be nullptr, and of a person's `groups`. The role
  // and VRFs of an API token count as one more grant, and the token's groups count in addition to
  // `groups`. A session or personal token has only the grants of its groups and of the group `*`.
  Permissions(const AddressPlan& plan, const Token* token, std::span<const std::string> groups);

  const Token* token() const { return token_; }
  // Returns the VRFs that can be read. An empty list means all of them, so check can_read() first.
  const std::vector<VrfId>& vrfs() const { return summary_.readable.ids; }
  bool can_read() const { return !summary_.readable.is_empty(); }
  // Returns the highest role that the caller has throughout all the VRFs that vrfs() returns.
  Role common_role() const;
  // Returns the highest role that applies anywhere.
  Role highest_role() const { return summary_.highest; }
  // Returns true if some grant with the role editor or admin has no scope and applies to all VRFs.
  bool edits_everything() const { return summary_.editable.has_all; }

  // Returns true if some grant covers the position, has at least the given role, and satisfies the
  // optional predicate `accepts`. The number of visited grants is added to the work counter
  // `steps`.
  bool any(const Position& position, Role role, const GroupGrants::Visit& accepts,
           std::uint64_t& steps) const;
  Role role_at(const Position& position) const;
  // Returns the grants of the caller's groups, sorted by id. The token's own role and VRFs are not
  // included.
  std::vector<const Grant*> grants() const;
  // Returns the groups of the person and then those of the token.
  std::vector<std::string_view> group_names() const;

 private:
  void add_group(const GrantTable& table, const std::string& name);
  bool is_read_only() const {
    return token_ != nullptr && token_->owner && token_->owner->is_read_only;
  }

  const Token* token_;
  std::span<const std::string> person_groups_;
  std::optional<Grant> own_;
  std::vector<const GroupGrants*> groups_;
  GrantSummary summary_;
};

}  // namespace ipam
