// A grant gives one role to one group, in all or a part of the address plan. Like a token, it has
// no history and cannot be undone. This code does no I/O.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ipam/model/model.hpp"

namespace ipam {

// This group contains every person who has signed in, and no token.
inline constexpr std::string_view everybody_group = "*";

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

  bool has_label() const { return site || tenant; }
  bool has_scope() const { return within || has_label(); }
  bool has_vrf(VrfId vrf) const { return vrfs.empty() || std::ranges::binary_search(vrfs, vrf); }

  static void fields(auto& it, auto visit) {
    visit(it.id, it.group, it.role, it.vrfs, it.within, it.site, it.tenant, it.created_at,
          it.revision);
  }
  friend bool operator==(const Grant&, const Grant&) = default;
};

// The position of a prefix in the address plan, as far as a grant depends on it. The site and the
// tenant are those of the most specific enclosing network that has one.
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
