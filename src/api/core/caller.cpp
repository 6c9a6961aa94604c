#include "api/core/caller.hpp"

#include <algorithm>

#include "api/core/problems.hpp"
#include "ipam/index/access/permissions.hpp"

namespace api {

bool Caller::may_see(ipam::VrfId vrf) const {
  return vrfs.empty() || std::binary_search(vrfs.begin(), vrfs.end(), vrf);
}

bool Caller::has_role(ipam::Role needed) const {
  return ipam::includes(role, needed) || ipam::includes(highest_role, needed);
}

ipam::Permissions Caller::permissions(const ipam::StateMachine& state) const {
  return state.permissions(token ? state.token(token) : nullptr, granted_groups);
}

bool Caller::take_permissions(const ipam::StateMachine& state) {
  const ipam::Permissions all = permissions(state);
  has_grants = true;
  role = all.common_role();
  vrfs = all.vrfs();
  highest_role = all.highest_role();
  edits_everything = all.edits_everything();
  return all.can_read();
}

std::vector<std::string> Caller::group_names(const ipam::StateMachine& state) const {
  std::vector<std::string> names = person_groups;
  if (const ipam::Token* const own = token ? state.token(token) : nullptr)
    names.insert(names.end(), own->groups.begin(), own->groups.end());
  std::ranges::sort(names);
  names.erase(std::unique(names.begin(), names.end()), names.end());
  return names;
}

bool has_changed_grants(const Caller& caller, ipam::Role needed, const ipam::StateMachine& state,
                        bool counts_gains) {
  if (!caller.has_grants) return false;
  Caller now = caller;
  if (!now.take_permissions(state) || !now.has_role(needed)) return true;
  if (counts_gains || !caller.is_limited()) return now.vrfs != caller.vrfs;
  return !std::ranges::all_of(caller.vrfs, [&now](ipam::VrfId vrf) { return now.may_see(vrf); });
}

const ipam::Network* Caller::network(const ipam::StateMachine& state, ipam::NetworkId id) const {
  const ipam::Network* const network = state.network(id);
  return network != nullptr && may_see(network->vrf) ? network : nullptr;
}

const ipam::Network* Caller::network(const ipam::PinnedView& plan, ipam::NetworkId id) const {
  const ipam::Network* const network = plan.network(id);
  return network != nullptr && may_see(network->vrf) ? network : nullptr;
}

// An unknown secret and none are told the same: only who has a secret of ours learns more.
http::Response denied(Denial denial) {
  switch (denial) {
    case Denial::expired_token:
      return problem({.problem = Problem::unauthenticated,
                      .detail = "the token has expired",
                      .cause = "TOKEN_EXPIRED"});
    case Denial::unknown_session:
      return problem(Problem::unauthenticated, "your session has ended; sign in again");
    case Denial::other_issuer:
      return problem(Problem::unauthenticated,
                     "this session or personal token comes from an identity provider that is not "
                     "this server's --oidc-issuer or --ldap-base; sign in again, or use another "
                     "token");
    case Denial::suspended:
      return problem(Problem::unauthenticated,
                     "your access is suspended, because your account is disabled, expired or "
                     "missing in the directory; ask the directory's administrator");
    case Denial::revoked_token: return problem(Problem::unauthenticated, "the token was revoked");
    case Denial::changed_grants:
      return problem(Problem::forbidden,
                     "the grants of your groups changed during this request; send it again");
    case Denial::too_many_attempts:
      return problem(Problem::too_many_attempts,
                     "too many invalid tokens came from this address: try again in a minute");
    case Denial::too_many_requests:
      return problem(Problem::too_many_requests,
                     "too many requests: nothing was changed; try again in a second");
    case Denial::untrusted_proxy:
      return problem(Problem::unauthenticated,
                     "a valid token is needed: the header with the user name was ignored, because "
                     "the request does not come from a trusted proxy (see --proxy-addresses, "
                     "--proxy-secret-file)");
    case Denial::no_token:
    case Denial::unknown_token: break;
  }
  return problem({.problem = Problem::unauthenticated,
                  .detail = "a valid token is needed: send it as Authorization: Bearer TOKEN",
                  .cause = "TOKEN_UNKNOWN"});
}

}  // namespace api
