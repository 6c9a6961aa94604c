// Finds the model of a new network, and lays its networks and reservations out in another block.
// This code does no I/O.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "ipam/rules/decision.hpp"

namespace ipam {

struct ModelPart {
  Network network;
  std::vector<Reservation> reservations = {};
  Metadata inherited = {};  // It has the inherited_values() of the network.
};

// What a copy repeats. It is read before anything is created, because a copy can lie in its model.
struct ModelLayout {
  std::vector<ModelPart> parts = {};    // The model comes first, and its subnets in address order.
  std::string site = {};                // This is the site of the model or of a network around it.
  std::vector<Prefix> skipped = {};     // These subnets are left out with their contents.
  std::optional<Address> gateway = {};  // This is the model's, even if a request replaces it.
  std::size_t object_count = 0;

  const Network& model() const { return parts.front().network; }
};

// A CIDR is first looked up in `vrf`, which may be 0, and then in all VRFs that the caller can
// read.
std::expected<const Network*, Error> find_model(Decision& decision, const NetworkModel& like,
                                                VrfId vrf);

// Stops reading soon after `object_count` has exceeded operations_max.
// With `has_all_subnets`, it skips none.
ModelLayout read_layout(Decision& decision, const Network& model, bool has_all_subnets);

// Returns the parts with the addresses that they have in `block`, or an error if one does not fit.
// `is_pool` is the setting of the outermost copy.
// REQUIRES: `block` has the model's family.
std::expected<std::vector<ModelPart>, Error> parts_in(const ModelLayout& layout,
                                                      const Prefix& block, bool is_pool,
                                                      const Rules& rules);

}  // namespace ipam
