#include "transfer/rows/used_blocks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "transfer/rows/range_set.hpp"
#include "transfer/rows/row_values.hpp"

namespace transfer {
namespace {

RangeSet space_of_subnets(const std::set<ipam::Prefix>& networks, const ipam::Prefix& parent) {
  RangeSet space;
  for (auto it = networks.upper_bound(parent); it != networks.end() && parent.contains(*it); ++it)
    space.add({it->base, it->last()});
  return space;
}

std::string reason_of_block(const UsedBlock& used) {
  if (!used.other_vrf) return "Marked as full in phpIPAM";
  const std::string_view vrf = *used.other_vrf;
  return description_from(fmt::format("Used by {} in the VRF {}", ipam::to_string(used.block),
                                      vrf.empty() ? ipam::vrf_default_name : vrf));
}

}  // namespace

void reserve_used_blocks(std::vector<UsedBlock> blocks, Findings& findings,
                         std::optional<ipam::NetboxId> netbox_id) {
  if (blocks.empty()) return;
  std::map<std::string, std::set<ipam::Prefix>> networks;
  std::map<std::string, RangeSet> reserved;
  for (const Row& row : findings.rows()) {
    if (const auto* network = std::get_if<NetworkRow>(&row.object))
      networks[network->vrf].insert(network->prefix);
    if (const auto* range = std::get_if<ReservationRow>(&row.object))
      reserved[range->vrf].add({range->first, range->last});
  }
  // A block comes before the blocks inside it, which then need no reservation.
  std::ranges::sort(blocks, {}, [](const UsedBlock& used) {
    return std::tie(used.vrf, used.network, used.block, used.other_vrf);
  });
  RangeSet taken;
  const UsedBlock* previous = nullptr;
  const UsedBlock* example = nullptr;
  std::size_t count = 0;
  for (const UsedBlock& used : blocks) {
    if (previous == nullptr || previous->vrf != used.vrf || previous->network != used.network)
      taken = space_of_subnets(networks[used.vrf], used.network);
    previous = &used;
    for (const Range& own : taken.add({used.block.base, used.block.last()}))
      for (const Range& part : reserved[used.vrf].add(own)) {
        findings.add(used.position,
                     ReservationRow{used.vrf, part.first, part.last, reason_of_block(used)}, {},
                     {.derived = {"reason"}}, netbox_id);
        if (used.other_vrf && count++ == 0) example = &used;
      }
  }
  if (example != nullptr)
    findings.warn(example->position,
                  fmt::format("the source counts subnets of other VRFs as used, so their space is "
                              "reserved, such as {} in {} (reservations: {})",
                              ipam::to_string(example->block), ipam::to_string(example->network),
                              count));
}

}  // namespace transfer
