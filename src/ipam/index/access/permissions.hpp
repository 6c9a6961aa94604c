// What one caller may do, which is the union of its token and the grants of its groups. The API and
// the state machine both ask this class, so that they cannot disagree. This code does no I/O. It
// points into the address plan, and must not be used after a token or a grant has changed.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "ipam/index/access/grant_table.hpp"

namespace ipam {

class AddressPlan;

// Finds the effective site and tenant of a prefix, which need not be a network. It adds the number
// of enclosing networks to `steps`.
Position position_of(const AddressPlan& plan, VrfId vrf, const Prefix& prefix,
                     std::uint64_t& steps);

// Returns true if the token's role and VRFs are not enough to say what it may change.
inline bool needs_permissions(const Token& token) {
  return !token.groups.empty() || token.role == Role::allocator || token.owner;
}

class Permissions {
 public:
  // `token` may be nullptr. The token's role and VRFs count as an additional grant, and the token's
  // groups are added to the person's `groups`. A session or personal token has only the grants of
  // its groups and of the group `*`.
  Permissions(const AddressPlan& plan, const Token* token, std::span<const std::string> groups);

  const Token* token() const { return token_; }
  // Returns the VRFs that can be read. An empty list means all of them, so check can_read() first.
  const std::vector<VrfId>& vrfs() const { return summary_.readable.ids; }
  bool can_read() const { return !summary_.readable.is_empty(); }
  // Returns the highest role that applies everywhere in these VRFs.
  Role common_role() const;
  // Returns the highest role that applies anywhere.
  Role highest_role() const { return summary_.highest; }
  // Returns true if some grant with the role editor or admin has no scope and applies to all VRFs.
  bool edits_everything() const { return summary_.editable.has_all; }

  // Returns true if a grant covers the position, has the role and satisfies `accepts`, which may be
  // empty. It adds the number of grants that it visits to `steps`.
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
