// Generates random commands for VLANs and labels. They use only a few names and VIDs, so that
// collisions are frequent.
#pragma once

#include <array>
#include <string>

#include "base/random.hpp"
#include "ipam/model/command.hpp"

namespace unit {

inline std::string random_label_name(base::Random& random) {
  constexpr std::array names = {"London", "london", "Paris", "Z\xc3\xbcrich 1", "?"};
  return names.at(random.below(names.size()));
}

inline ipam::Metadata random_label_metadata(base::Random& random) {
  ipam::Metadata metadata;
  if (random.chance(60)) metadata["site"] = random_label_name(random);
  if (random.chance(60)) metadata["vlan"] = std::to_string(random.below(5));
  if (random.chance(20))
    metadata["vlan_group"] = random.chance(20) ? "" : random_label_name(random);
  for (const char* key : {"tenant", "role", "vlan_name"})
    if (random.chance(20)) metadata[key] = random_label_name(random);
  return metadata;
}

// Returns a random command that changes which label names are in use. It uses only kinds of
// commands that already exist in CommandVersion 1.
inline ipam::CommandBody random_use_of_names(base::Random& random, const ipam::Counters& counters) {
  const ipam::Metadata metadata = random_label_metadata(random);
  const ipam::MetadataPatch patch{random.chance(70), {metadata.begin(), metadata.end()}};
  std::vector<std::string> tags;
  while (random.chance(40)) tags.push_back(random_label_name(random));
  const ipam::NetworkId network(1 + random.below(counters.next_network));
  if (random.chance(60)) return ipam::UpdateNetwork{.id = network, .tags = tags, .metadata = patch};
  if (random.chance(30)) {
    const ipam::ReservationId id(1 + random.below(counters.next_reservation));
    return ipam::UpdateReservation{.id = id, .tags = tags, .metadata = patch};
  }
  const ipam::AllocationId id(1 + random.below(counters.next_allocation));
  return ipam::UpdateAllocation{.id = id, .tags = tags, .metadata = patch};
}

inline ipam::CommandBody random_catalog_command(base::Random& random,
                                                const ipam::Counters& counters) {
  // Choose among the most recent ids, because their objects are more likely to still exist.
  const auto recent = [&](std::uint64_t next) { return next - random.below(std::min(next, 12UL)); };
  const ipam::VlanId vlan(recent(counters.next_vlan));
  const ipam::LabelId label(recent(counters.next_label));
  const std::string name = random_label_name(random);
  const auto vid = static_cast<std::uint32_t>(random.between(1, 4));
  switch (random.below(14)) {
    case 0: return ipam::CreateVlan{.group = name, .ranges = {{1, vid}}, .name = "next"};
    case 1: return ipam::CreateVlan{.group = name, .vid = vid, .metadata = {{"site", name}}};
    case 2: return ipam::UpdateVlan{.id = vlan, .vid = vid, .tags = {{name}}};
    case 3: return ipam::UpdateVlan{.id = vlan, .group = name, .name = name};
    case 4: return ipam::DeleteVlan{vlan};
    case 5: return ipam::CreateLabel{ipam::label_kinds.at(random.below(5)), name};
    case 6: return ipam::UpdateLabel{.id = label, .name = name};
    case 7: return ipam::DeleteLabel{label};
    case 8:
      return ipam::UpdateNetwork{.id = ipam::NetworkId(1 + random.below(counters.next_network)),
                                 .vlan = vlan};
    case 9: {
      ipam::Allocate allocate{};
      allocate.where = ipam::NetworkSelector{.metadata = {{"site", name}}};
      return allocate;
    }
    default: return random_use_of_names(random, counters);
  }
}

}  // namespace unit
