// A grant gives one role to one group, in the whole address plan or in a part of it. As with
// tokens, changes to grants have no history and cannot be undone. This code does no I/O.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ipam/model/model.hpp"

namespace ipam {

// The name of the group that contains every person who has signed in. API tokens are not members.
inline constexpr std::string_view everybody_group = "*";

// What the directory says about the group of a grant. It has no effect on permissions.
struct GroupDoubt {
  bool is_unknown = false;    // Neither the directory nor a token for automation has the group.
  std::string spelling = {};  // The name of a similar group in the directory, if there is one.

  static void fields(auto& it, auto visit) { visit(it.is_unknown, it.spelling); }
  friend bool operator==(const GroupDoubt&, const GroupDoubt&) = default;
};

struct Grant {
  GrantId id = {};
  std::string group = {};
  Role role = Role::viewer;
  std::vector<VrfId> vrfs = {};  // in ascending order; empty means all VRFs
  // The next three fields are the scope. A network must match each one that is set.
  std::optional<Prefix> within = {};
  LabelId site = {};
  LabelId tenant = {};
  TimeMs created_at = 0;
  Revision revision = {};
  base::Boxed<GroupDoubt> doubt = {};

  bool has_label() const { return site || tenant; }
  bool has_scope() const { return within || has_label(); }
  bool has_vrf(VrfId vrf) const { return vrfs.empty() || std::ranges::binary_search(vrfs, vrf); }

  static void fields(auto& it, auto visit) {
    visit(it.id, it.group, it.role, it.vrfs, it.within, it.site, it.tenant, it.created_at,
          it.revision, base::since(7, it.doubt));
  }
  friend bool operator==(const Grant&, const Grant&) = default;
};

// The properties of a prefix that determine which grants cover it. The site and the tenant are each
// taken from the most specific enclosing network that sets them.
struct Position {
  VrfId vrf = {};
  Prefix prefix = {};
  LabelId site = {};
  LabelId tenant = {};
};

inline bool covers(const Grant& grant, const Position& position) {
  return grant.has_vrf(position.vrf) &&
         (!grant.within || grant.within->contains(position.prefix)) &&
         (!grant.site || grant.site == position.site) &&
         (!grant.tenant || grant.tenant == position.tenant);
}

}  // namespace ipam
