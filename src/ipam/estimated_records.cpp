#include "ipam/estimated_records.hpp"

#include <algorithm>

namespace ipam {
namespace {

struct RecordEstimate {
  const StateMachine& state;
  std::size_t limit;

  std::size_t operator()(const Allocate& allocate) const {
    return allocate.options && allocate.options->scattered ? bounded(allocate.count) : 1;
  }
  // Creating a network can move the allocations of its parent network into it.
  std::size_t operator()(const CreateNetwork& create) const {
    if (create.like) return operations_max;
    const Vrf* const vrf = state.vrf(create.vrf);
    const Network* const parent =
        vrf != nullptr ? state.network_of(create.prefix.base, vrf->id) : nullptr;
    if (parent == nullptr) return 1;
    return 1 + bounded(std::min(state.stats(parent->id).allocated,
                                create.prefix.last().value - create.prefix.base.value));
  }
  std::size_t operator()(const UpdateNetwork& update) const {
    return update.prefix || update.vrf ? moves_max : 1;
  }
  std::size_t operator()(const DeleteNetwork& deletion) const {
    return deletion.to_parent ? moves_max : 1;
  }
  std::size_t operator()(const CarveNetworks& carve) const {
    return carve.like ? operations_max : bounded(carve.count);
  }
  std::size_t operator()(const SplitNetwork&) const { return moves_max; }
  std::size_t operator()(const MergeNetworks&) const { return moves_max; }
  std::size_t operator()(const ReleaseNetwork&) const { return releases_max; }
  std::size_t operator()(const Transaction& all) const { return sum(all.operations); }
  std::size_t operator()(const Import& all) const { return sum(all.rows); }
  std::size_t operator()(const Undo& undo) const { return undo.reversals.size(); }
  std::size_t operator()(const Observe& observe) const { return observe.size(); }
  template <class Body>
    requires(Body::traits.cost == CommandCost::one_record)
  std::size_t operator()(const Body&) const {
    return 1;
  }

  std::size_t sum(const std::vector<Operation>& operations) const {
    std::size_t records = 0;
    for (auto it = operations.begin(); it != operations.end() && records < limit; ++it)
      records += std::visit(*this, it->body);
    return records;
  }
  static std::size_t bounded(U128 count) {
    return static_cast<std::size_t>(std::min<U128>(count, moves_max));
  }
};

}  // namespace

std::size_t estimated_records(const CommandBody& body, const StateMachine& state,
                              std::size_t limit) {
  return std::min(std::visit(RecordEstimate{state, limit}, body), limit);
}

}  // namespace ipam
