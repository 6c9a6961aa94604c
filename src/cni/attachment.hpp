// Operations on the addresses of an attachment (a container's network interface). Both the CNI
// plugin and `ipam cni gc` use them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "cni/call.hpp"
#include "cni/plan_client.hpp"

namespace cni {

// Returns the body of the POST /allocations request that a CNI ADD sends for one network.
Result<json::object> allocation_request(const Call& call, const Network& network,
                                        const std::optional<ipam::Address>& requested,
                                        PlanClient& client);
// Performs all of the allocation requests or none of them. A requested address that is in
// quarantine is allocated only if the same attachment was its last holder.
Result<std::vector<Allocation>> allocate(json::array requests, PlanClient& client);
// Returns the error that `allocate` would return for this request, and changes nothing.
Done preview(json::object request, PlanClient& client);

// Prevents an allocation that is in use from expiring. A lease is renewed for `ttl_seconds`, or
// becomes permanent if `ttl_seconds` is unset. A permanent allocation is not changed, and neither
// is a lease that still has 90% to 100% of that time, because each renewal adds to the history.
Done keep(const Allocation& allocation, std::optional<std::uint64_t> ttl_seconds,
          PlanClient& client);

// Returns whether `address` came from this plugin and not from another plugin in the CNI chain.
// `address_count` is the number of addresses in the CNI result that contains `address`.
Result<bool> is_from_plugin(const Config& config, std::size_t address_count,
                            const ipam::Address& address, PlanClient& client);

struct ConfiguredNetworks {
  std::vector<Network> found;
  // The configured networks that were not found, because they were deleted, resized or moved, or
  // because the token cannot see them.
  std::vector<NetworkConfig> missing;
};
Result<ConfiguredNetworks> look_up(const std::vector<NetworkConfig>& configs, PlanClient& client);

// Returns whether one of the configurations names the network's VRF, or names no VRF.
bool may_be_in_vrf_of(const std::vector<NetworkConfig>& configs, const Network& network);
// Returns whether the allocation may be in the VRF of one of `networks`. An allocation in any other
// VRF must not be garbage-collected, because it may belong to another group of nodes that uses the
// same names.
Result<bool> is_in_their_vrfs(const ConfiguredNetworks& networks, const Allocation& allocation,
                              PlanClient& client);

}  // namespace cni
