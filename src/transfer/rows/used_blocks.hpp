// Reserves the space that NetBox or phpIPAM counts as used, but that would be free in ipam. This
// code does no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "transfer/rows/findings.hpp"

namespace transfer {

struct UsedBlock {
  std::uint64_t position = 0;  // The first three members describe the network around the block.
  std::string vrf;
  ipam::Prefix network;
  ipam::Prefix block;
  // The VRF in which the block is a subnet. Without one, the source has marked the network as full.
  std::optional<std::string> other_vrf = {};
};

// Adds a reservation with `netbox_id` for each part of a block that is in none of the network's
// subnets and ranges. Adjacent blocks stay apart, so that a later import only adds reservations.
// REQUIRES: `findings` still holds all networks and ranges of the source.
void reserve_used_blocks(std::vector<UsedBlock> blocks, Findings& findings,
                         std::optional<ipam::NetboxId> netbox_id = {});

}  // namespace transfer
