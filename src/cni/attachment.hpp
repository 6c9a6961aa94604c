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

// Returns the body of the POST /allocations that an ADD needs for one network.
json::object allocation_request(const Call& call, const Network& network,
                                const std::optional<ipam::Address>& requested);
// Performs all of the allocation requests or none of them. A requested address that is in
// quarantine is allocated only if the same attachment was its last holder.
Result<std::vector<Allocation>> allocate(json::array requests, PlanClient& client);
// Returns the error that `allocate` would return for this request, and changes nothing.
Done preview(json::object request, PlanClient& client);

// Keeps an address that is in use from expiring. A lease is renewed, or becomes permanent if there
// is no ttl any more. A permanent allocation stays as it is.
Done keep(const Allocation& allocation, std::optional<std::uint64_t> ttl_seconds,
          PlanClient& client);

// Returns whether an address in a result with `address_count` addresses came from this plugin,
// and not from another plugin of the chain.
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
// Returns false if the allocation is certainly in a different VRF from all of these networks. The
// allocation may then belong to another group of nodes that uses the same names, so it must not be
// garbage-collected.
Result<bool> is_in_their_vrfs(const ConfiguredNetworks& networks, const Allocation& allocation,
                              PlanClient& client);

}  // namespace cni
