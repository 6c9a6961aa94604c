#include "api/core/caller.hpp"

#include <algorithm>

#include "api/core/problems.hpp"

namespace api {

bool Caller::may_see(ipam::VrfId vrf) const {
  return vrfs.empty() || std::binary_search(vrfs.begin(), vrfs.end(), vrf);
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
    case Denial::expired_token: return problem(Problem::unauthenticated, "the token has expired");
    case Denial::revoked_token: return problem(Problem::unauthenticated, "the token was revoked");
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
  return problem(Problem::unauthenticated,
                 "a valid token is needed: send it as Authorization: Bearer TOKEN");
}

}  // namespace api
