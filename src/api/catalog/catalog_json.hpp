// VLANs and labels as JSON. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "api/core/json_writer.hpp"
#include "ipam/model/label.hpp"
#include "ipam/model/vlan.hpp"
#include "ipam/state_machine.hpp"

namespace api {

// A VLAN names at most this many of its networks.
inline constexpr std::size_t vlan_networks_max = 100;

// The networks of a VLAN that the caller may see. The pointers are valid until the next write.
struct VlanUse {
  const ipam::StateMachine& plan;
  std::vector<const ipam::Network*> networks = {};  // the oldest ones
  std::uint64_t count = 0;
};

// The results of writes and the watch events have no `use`, because it is not part of the record.
void write_vlan(JsonWriter& json, const ipam::Vlan& vlan, const VlanUse* use = nullptr);
void write_label(JsonWriter& json, const ipam::Label& label,
                 std::optional<std::uint64_t> use_count = std::nullopt);

}  // namespace api
