#include "ipam/grant_warnings.hpp"

#include <fmt/format.h>

#include <string>

#include "base/ascii.hpp"

namespace ipam {
namespace {

// Returns the spelling that tokens and sessions have, if none has that of the grant.
std::string other_spelling_of(const StateMachine& state, const std::string& group) {
  std::string other;
  bool is_known = false;
  state.for_each_token([&](const Token& token) {
    for (const std::string& own : token.groups) {
      if (own == group)
        is_known = true;
      else if (base::equal_ignoring_case(own, group))
        other = own;
    }
  });
  return is_known ? "" : other;
}

// Returns the undivided network of which the grant's CIDR is only a part, or nullptr. A part of a
// block or of an unused network is a usual grant for editors, who create their networks there.
const Network* lan_around(const StateMachine& state, const Grant& grant) {
  if (!grant.within || grant.vrfs.size() != 1) return nullptr;
  const Network* around = nullptr;
  state.for_each_network_containing(grant.vrfs.front(), *grant.within,
                                    [&around](const Network& one) { around = &one; });
  const bool is_lan = around != nullptr && around->prefix != *grant.within &&
                      around->status() != NetworkStatus::container &&
                      state.network_count_within(around->vrf, around->prefix) == 1;
  if (!is_lan) return nullptr;
  const bool is_used = around->gateway() || state.allocation_count_in(around->id) > 0;
  return is_used || grant.role == Role::allocator ? around : nullptr;
}

}  // namespace

void add_grant_warnings(const StateMachine& state, const Grant& grant,
                        std::vector<Warning>& warnings) {
  if (const std::string other = other_spelling_of(state, grant.group); !other.empty())
    warnings.emplace_back(fmt::format("No token or session has the group {}, but one has {}. The "
                                      "letter case matters.",
                                      grant.group, other),
                          "GROUP_SPELLING");
  if (const Network* const lan = lan_around(state, grant))
    warnings.emplace_back(
        fmt::format("The grant allows no change in {0}, because it covers only networks that lie "
                    "completely within {1}. Grant all of {0}, or split that network.",
                    to_string(lan->prefix), to_string(grant.within.value())),
        "COVERS_NO_NETWORK");
}

}  // namespace ipam
