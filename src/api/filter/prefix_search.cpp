#include "api/filter/prefix_search.hpp"

#include <algorithm>

namespace api {
namespace {

// The maximum number of lookups. It allows one prefix to be looked up in every possible VRF.
constexpr std::size_t tree_lookups_max = ipam::vrfs_max;

}  // namespace

std::optional<std::vector<const ipam::Network*>> find_by_prefix(const ipam::StateMachine& plan,
                                                                const Filter& filter,
                                                                const Caller& caller,
                                                                std::size_t visits_max) {
  // The comparisons are tried in order, starting with the one that finds the fewest networks.
  std::vector<WantedAddresses> blocks;
  Comparison comparison = Comparison::equal;
  for (const Comparison one : {Comparison::equal, Comparison::covers, Comparison::within}) {
    if (!blocks.empty()) break;
    blocks = filter.required<WantedAddresses>(object_fields::addresses, one);
    comparison = one;
  }
  if (blocks.empty()) return std::nullopt;

  std::vector<const ipam::Network*> found;
  std::size_t visits = 0;
  std::size_t lookups = 0;
  const auto collect = [&](const ipam::Network& network) {
    if (caller.may_see(network.vrf)) found.push_back(&network);
    return ++visits <= visits_max;
  };
  plan.for_each_vrf([&](const ipam::Vrf& vrf) {
    if (!filter.admits_vrf(vrf.id)) return;
    for (const WantedAddresses& block : blocks) {
      if (visits > visits_max || ++lookups > tree_lookups_max) return;
      if (comparison == Comparison::covers)
        plan.for_each_network_containing(vrf.id, block.prefix, collect);
      else if (comparison == Comparison::within)
        plan.visit_networks_within(vrf.id, block.prefix, collect);
      else if (const ipam::Network* const network = plan.network(block.prefix, vrf.id))
        collect(*network);
    }
  });
  if (visits > visits_max || lookups > tree_lookups_max) return std::nullopt;
  std::ranges::sort(found, {}, &ipam::Network::id);
  found.erase(std::unique(found.begin(), found.end()), found.end());
  return found;
}

}  // namespace api
