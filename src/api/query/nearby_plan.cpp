#include "api/query/nearby_plan.hpp"

#include <algorithm>
#include <vector>

#include "ipam/index/superseded.hpp"

namespace api {
namespace {

// Returns the VRFs or networks that had these ids at a revision.
template <class Record>
Task<Refusable<std::vector<Record>>> find_by_ids_at(Steps& steps, ipam::Revision at,
                                                    const std::set<decltype(Record::id)>& ids) {
  std::vector<Record> found;
  for (const auto id : ids) {
    const Record* current = nullptr;
    if constexpr (std::is_same_v<Record, ipam::Vrf>) current = steps.state().vrf(id);
    else current = steps.state().network(id);
    if (current != nullptr && current->revision <= at) {
      found.push_back(*current);
    } else if (id.value() < ipam::number_max) {
      const ipam::AtQuery<Record> query{.at = at, .from = id, .to = id + 1};
      const auto piece = co_await steps.ask<ipam::PieceAt<Record>>(query);
      if (piece.oldest > at) co_return std::unexpected(history_compacted(at, piece.oldest));
      found.append_range(piece.objects);
    }
  }
  co_return found;
}

// Returns the prefixes whose overlapping networks are wanted.
std::vector<ipam::NetworkPlace> wanted_blocks(const WantedNetworks& wanted,
                                              const std::vector<ipam::Network>& networks) {
  std::vector<ipam::NetworkPlace> blocks;
  if (wanted.has_relatives)
    for (const ipam::Network& network : networks) blocks.push_back(ipam::place_of(network));
  for (const ipam::VrfId vrf : wanted.whole_vrfs)
    for (const ipam::Family family : {ipam::Family::ipv4, ipam::Family::ipv6})
      blocks.emplace_back(vrf, ipam::Prefix{{family, 0}, 0});
  return blocks;
}

bool overlaps_a_block(const ipam::Network& network, const std::vector<ipam::NetworkPlace>& blocks) {
  return std::ranges::any_of(blocks, [&network](const ipam::NetworkPlace& block) {
    return block.first == network.vrf &&
           (block.second.contains(network.prefix) || network.prefix.contains(block.second));
  });
}

}  // namespace

Task<Refusable<PlanAt>> read_plan(Steps& steps, std::optional<Moment> moment,
                                  std::optional<WantedNetworks> wanted) {
  const Refusable<PointInTime> when = co_await try_revision_at(steps, moment);
  if (!when) co_return std::unexpected(when.error());
  if (wanted) co_return co_await nearby_plan_at(steps, when->revision, *wanted);
  co_return co_await try_plan_at(steps, when->revision);
}

Task<Refusable<PlanAt>> nearby_plan_at(Steps& steps, ipam::Revision at,
                                       const WantedNetworks& wanted) {
  if (steps.view().plan_changed <= at) co_return co_await try_plan_at(steps, at);
  const auto networks = co_await find_by_ids_at<ipam::Network>(steps, at, wanted.ids);
  if (!networks) co_return std::unexpected(networks.error());
  std::set<ipam::VrfId> vrf_ids = wanted.whole_vrfs;
  for (const ipam::Network& network : *networks) vrf_ids.insert(network.vrf);
  const auto vrfs = co_await find_by_ids_at<ipam::Vrf>(steps, at, vrf_ids);
  if (!vrfs) co_return std::unexpected(vrfs.error());

  const std::vector<ipam::NetworkPlace> blocks = wanted_blocks(wanted, *networks);
  std::size_t count = 0;
  for (const auto& [vrf, prefix] : blocks) count += steps.state().network_count_within(vrf, prefix);
  if (count > nearby_networks_max) co_return co_await try_plan_at(steps, at);

  const auto plan = std::make_shared<ipam::StateMachine>();
  const auto load = [&plan, at](const ipam::Network& network) {
    if (network.revision <= at && !plan->network(network.id) && plan->vrf(network.vrf))
      plan->load_network(network);
    return true;
  };
  for (const ipam::Vrf& vrf : *vrfs) plan->load_vrf(vrf);
  for (const ipam::Network& network : *networks) load(network);
  for (const auto& [vrf, prefix] : blocks) {
    steps.state().for_each_network_containing(vrf, prefix, load);
    steps.state().visit_networks_within(vrf, prefix, load);
  }
  // Query state.db only after reading from memory. The query then also returns any network that
  // changes between the two reads.
  ipam::AtQuery<ipam::Network> changed{
      .at = at, .visits_max = list_visits_max, .only_superseded = true};
  while (!blocks.empty() && changed.from < changed.to) {
    const auto piece = co_await steps.ask<ipam::PieceAt<ipam::Network>>(changed);
    if (piece.oldest > at) co_return std::unexpected(history_compacted(at, piece.oldest));
    for (const ipam::Network& network : piece.objects)
      if (overlaps_a_block(network, blocks)) load(network);
    changed.from = piece.next;
  }
  co_return PlanAt(plan);
}

}  // namespace api
