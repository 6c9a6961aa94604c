#include "ipam/rules/access/footprint.hpp"

#include <map>
#include <set>
#include <span>
#include <tuple>
#include <utility>
#include <vector>

#include "base/assert.hpp"
#include "ipam/rules/access/grant_check.hpp"

namespace ipam {
namespace {

using PrefixInVrf = std::pair<VrfId, Prefix>;

bool can_change_networks(const CommandBody& body) {
  return std::holds_alternative<CreateNetwork>(body) ||
         std::holds_alternative<UpdateNetwork>(body) ||
         std::holds_alternative<DeleteNetwork>(body) ||
         std::holds_alternative<CarveNetworks>(body) ||
         std::holds_alternative<SplitNetwork>(body) ||
         std::holds_alternative<MergeNetworks>(body) || std::holds_alternative<Undo>(body);
}

// Returns true if smaller prefixes of the set contain every address of this one, as the pieces of a
// split do. The set is ordered by address, and a prefix comes before those within it.
bool is_filled_by_others(const std::set<PrefixInVrf>& prefixes,
                         std::set<PrefixInVrf>::const_iterator whole) {
  const auto& [vrf, prefix] = *whole;
  Address next = prefix.base;
  for (auto piece = std::next(whole); piece != prefixes.end();
       piece = prefixes.lower_bound({vrf, Prefix{next, 0}})) {
    if (piece->first != vrf || piece->second.base != next) return false;
    if (piece->second.last() == prefix.last()) return true;
    next.value = piece->second.last().value + 1;
  }
  return false;
}

// What one trial has changed.
class Footprint {
 public:
  explicit Footprint(Decision& decision) : decision_(decision) {}

  void take(std::span<const Change> changes) {
    for (const Change& change : changes)
      std::visit([this](const auto& one) { this->note(one); }, change);
    if (decision_.took_withheld_address) role_ = Role::editor;
  }

  // Looks at the address plan before the command.
  Needs needs_before() {
    Needs needs{.role = role_};
    const AddressPlan& plan = decision_.plan;
    for (const auto& [id, vrf] : networks_) {
      const NetworkState* const state = plan.network(id);
      if (state == nullptr) continue;
      const Network& old = state->network;
      prefixes_.emplace(old.vrf, old.prefix);
      if (vrf && vrf != old.vrf) needs.moved = Position{old.vrf, old.prefix};
    }
    for (const auto& [id, metadata] : allocations_) {
      const PackedAllocation old = plan.allocation(id);
      if (role_for_metadata(old ? metadata_of(old.unpacked()) : Metadata(), metadata) ==
          Role::editor)
        needs.role = Role::editor;
    }
    for (const auto& [vrf, prefix] : prefixes_) needs.add(decision_, vrf, prefix);
    // A network that gets hosts without changing itself must be covered too.
    for (const NetworkId id : homes_)
      if (!networks_.contains(id)) needs.add(decision_, plan.network(id)->network);
    return needs;
  }

  // Adds the positions of the same prefixes after the command.
  // REQUIRES: the address plan is as the command leaves it.
  void add_needs_after(Needs& needs) const {
    std::size_t index = 0;
    for (auto one = prefixes_.begin(); one != prefixes_.end(); ++one, ++index) {
      needs.add(decision_, one->first, one->second);
      const Position& before = needs.positions[index];
      const Position& after = needs.positions.back();
      if (!needs.relabeled && (before.site != after.site || before.tenant != after.tenant) &&
          !is_filled_by_others(prefixes_, one))
        needs.relabeled = before;
    }
  }

  bool has_networks() const { return !networks_.empty(); }

 private:
  void note(const NetworkPut& put) {
    role_ = Role::editor;
    networks_[put.network.id] = put.network.vrf;
    prefixes_.emplace(put.network.vrf, put.network.prefix);
  }
  void note(const NetworkDeleted& deleted) {
    role_ = Role::editor;
    networks_[deleted.id] = VrfId();
  }
  void note(const AllocationPut& put) {
    homes_.insert(put.allocation.network_id);
    if (put.allocation.status == AllocationStatus::allocated)
      allocations_[put.allocation.id] = metadata_of(put.allocation);
  }
  void note(const ReservationPut& put) {
    role_ = Role::editor;
    homes_.insert(put.reservation.network_id);
  }
  void note(const ReservationDeleted& deleted) {
    role_ = Role::editor;
    homes_.insert(deleted.network_id);
  }
  // The other changes follow from these, such as quarantines and implicit records.
  void note(const auto&) {}

  Decision& decision_;
  Role role_ = Role::allocator;
  std::map<NetworkId, VrfId> networks_;  // It has the VRF afterwards, or 0 for a deleted network.
  std::set<PrefixInVrf> prefixes_;       // These are their old and new prefixes.
  std::set<NetworkId> homes_;            // These have changed allocations or reservations.
  std::map<AllocationId, Metadata> allocations_;
};

// Decides the command, calls `look` with its changes if it succeeds, and rolls everything back.
std::optional<Error> run_trial(Decision& decision, const CommandBody& body, const auto& look) {
  const auto counts = std::tuple(decision.moves, decision.weighed, decision.bytes);
  const std::size_t first_change = decision.changes.size();
  decision.took_withheld_address = false;
  Attempt attempt(decision);
  Outcome outcome = std::visit([&](const auto& one) { return decision.decide(one); }, body);
  auto* const error = std::get_if<Error>(&outcome);
  if (error == nullptr) look(std::span<const Change>(decision.changes).subspan(first_change));
  attempt.undo();
  std::tie(decision.moves, decision.weighed, decision.bytes) = counts;
  return error != nullptr ? std::optional(std::move(*error)) : std::nullopt;
}

}  // namespace

std::optional<Error> check_footprint(Decision& decision, const CommandBody& body) {
  ASSERT(decision.permissions != nullptr);
  if (!can_change_networks(body) || decision.permissions->edits_everything()) return std::nullopt;
  Footprint footprint(decision);
  if (auto error = run_trial(decision, body, [&](auto changes) { footprint.take(changes); }))
    return error;
  Needs needs = footprint.needs_before();
  // The former prefixes are known only after the rollback, so a second trial shows what becomes of
  // them.
  if (footprint.has_networks()) {
    const auto error = run_trial(decision, body, [&](auto) { footprint.add_needs_after(needs); });
    ASSERT(!error);
  }
  return needs.positions.empty() ? std::nullopt : check_needs(decision, needs);
}

}  // namespace ipam
