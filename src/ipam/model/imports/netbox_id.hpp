// The ID that the object of an imported row has in NetBox. rules/imports/netbox_numbering.hpp
// decides whether the object keeps it.
#pragma once

#include <cstdint>

#include "ipam/model/model.hpp"

namespace ipam {

// Typed NetBox clients store an ID in 31 bits, and spare ids lie above twice the highest ID.
inline constexpr std::uint64_t netbox_id_max = 1'000'000'000;
// Objects that cannot keep an ID are numbered from a multiple of this, which NetBox does not reach
// between two imports.
inline constexpr std::uint64_t spare_ids_step = 1'000'000;

// The default VRF has the id 1, so an import gives NetBox's VRF 1 a spare id. The NetBox API then
// stops accepting 1 for the global table.
bool is_netbox_vrf_1_retired(const auto& plan) {
  return plan.vrf(VrfId(spare_ids_step)) != nullptr;
}

// Returns whether the NetBox API also shows the network as an aggregate.
inline bool is_netbox_aggregate(const Network& network, const NetworkContext& context) {
  return network.vrf == vrf_default && network.status() == NetworkStatus::container &&
         !context.parent_id && !network.extras->is_only_prefix;
}

struct NetboxId {
  std::uint64_t number = 0;  // It is 0 if the row comes from NetBox but has no ID to keep.
  // NetBox numbers aggregates separately, but here they share the ids of the prefixes.
  bool is_aggregate = false;

  // Returns the id that the object should get, or 0.
  std::uint64_t wanted() const { return is_aggregate || number > netbox_id_max ? 0 : number; }

  static void fields(auto& it, auto visit) { visit(it.number, it.is_aggregate); }
  friend bool operator==(const NetboxId&, const NetboxId&) = default;
};

}  // namespace ipam
