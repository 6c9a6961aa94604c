#include "ipam/rules/addresses/earlier_moves.hpp"

#include "ipam/model/addresses/mac.hpp"

namespace ipam {
namespace {

bool copies_released_host(const AddressPlan& plan, const Allocate& copy, const Operation& other) {
  const auto* const release = std::get_if<Release>(&other.body);
  return release != nullptr && other.references.empty() && plan.allocation(release->id) &&
         copies_host(plan.catalog(), copy, plan.allocation(release->id).unpacked());
}

}  // namespace

bool has_just_moved(const Decision& decision, const Allocation& ended) {
  const PackedAllocation packed =
      decision.plan.allocation(AllocationId(decision.counters.next_allocation - 1));
  if (!packed) return false;
  const Allocation newest = packed.unpacked();
  return newest.revision == decision.revision && newest.hostname == ended.hostname &&
         planned_mac_of(newest) == planned_mac_of(ended);
}

HostTraces traces_of_adjacent_move(const Decision& decision, const CommandBody& first,
                                   const CommandBody& second) {
  const auto* const release = std::get_if<Release>(&first);
  const auto* const allocate = std::get_if<Allocate>(&second);
  if (release == nullptr || allocate == nullptr || allocate->hostname.empty() ||
      !decision.rules.releases_keep_other_devices)
    return {};
  const PackedAllocation host = decision.plan.allocation(release->id);
  if (!host || host.hostname() != allocate->hostname) return {};
  return traces_of(decision.plan, host.unpacked());
}

std::vector<bool> adjacent_copies(const AddressPlan& plan, const Transaction& transaction) {
  const std::vector<Operation>& all = transaction.operations;
  std::vector<bool> moves(all.size());
  if (plan.catalog().custom_fields(ObjectKind::allocation).empty()) return moves;
  for (std::size_t first = 0; first + 1 < all.size(); ++first) {
    const bool allocates_first = std::holds_alternative<Allocate>(all[first].body);
    const std::size_t at = allocates_first ? first : first + 1;
    const auto* const copy = std::get_if<Allocate>(&all[at].body);
    moves[at] = copy != nullptr &&
                copies_released_host(plan, *copy, all[allocates_first ? first + 1 : first]);
    if (moves[at]) ++first;  // A release belongs to only one move.
  }
  return moves;
}

}  // namespace ipam
