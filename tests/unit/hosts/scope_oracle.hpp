// Checks that a token changes and sees only what belongs to its VRFs.
#pragma once

#include <set>

#include "step.hpp"

namespace hosts {

// The prefix of every `vlan_name` that a generator gives to a network. Each such name is unique.
inline constexpr std::string_view private_name_prefix = "private-";

// Returns true if `before` and `after` differ in an object that the caller may not change.
bool changes_foreign_object(const api::Caller& caller, const Plan& before, const Plan& after);

class ScopeOracle {
 public:
  void check(const Step& step, bool has_succeeded);

 private:
  void learn_names(const Step& step);
  void check_names(const Step& step) const;

  // Maps each private VLAN name to the VRFs whose networks have had that name. A request that edits
  // VLANs makes the name visible to everybody, which is recorded as VRF 0.
  std::map<std::string, std::set<ipam::VrfId>> audiences_;
};

}  // namespace hosts
