#include "ipam/rules/access/footprint.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <tuple>
#include <utility>
#include <vector>

#include "base/assert.hpp"
#include "base/try.hpp"
#include "base/unicode.hpp"
#include "ipam/rules/access/allocator_limits.hpp"
#include "ipam/rules/access/grant_check.hpp"
#include "ipam/rules/access/vlan_access.hpp"
#include "ipam/rules/fields/inheritance.hpp"

namespace ipam {
namespace {

using PrefixInVrf = std::pair<VrfId, Prefix>;

// Returns true if smaller prefixes in the set together cover every address of `whole`, for example
// after a split. The set is ordered by address, and each prefix comes before the prefixes inside
// it.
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

// Returns the `vlan_name` that the request itself contains, or an empty string.
std::string stated_vlan_name(const CommandBody& body) {
  const std::string* name = nullptr;
  if (const auto* const create = std::get_if<CreateNetwork>(&body); create && create->extras)
    name = find_value(create->extras->metadata, vlan_name_key);
  if (const auto* const carve = std::get_if<CarveNetworks>(&body))
    name = find_value(carve->metadata, vlan_name_key);
  if (const auto* const update = std::get_if<UpdateNetwork>(&body); update && update->metadata) {
    const auto entry = update->metadata->entries.find(std::string(vlan_name_key));
    if (entry != update->metadata->entries.end()) return entry->second.value_or("");
  }
  return name != nullptr ? *name : std::string();
}

// Describes a change of site or tenant for an error message.
// REQUIRES: the command has been applied to the address plan. The label for a new name may not
// exist yet.
std::string describe_relabeling(const AddressPlan& plan, const Position& before,
                                const Position& after) {
  const LabelKind kind = before.site != after.site ? LabelKind::site : LabelKind::tenant;
  const auto old =
      plan.catalog().labels().find(kind == LabelKind::site ? before.site : before.tenant);
  std::string name;
  if (const VrfState* const vrf = plan.vrf(after.vrf))
    vrf->tree.for_each_containing(after.prefix, [&](const NetworkState& around) {
      const std::string* const own = find_value(metadata_of(around.network), to_string(kind));
      if (own != nullptr && !own->empty()) name = *own;
    });
  const bool is_respelled = old && base::fold_case(old->name) == base::fold_case(name);
  return fmt::format("the {} of {} would change from {} to {}{}", noun_of(kind),
                     to_string(before.prefix), old ? old->name : "none",
                     name.empty() ? "none" : name,
                     is_respelled ? " (the letter case matters)" : "");
}

// Collects what a command changed in a trial run, and derives the grant that the command needs.
class Footprint {
 public:
  Footprint(Decision& decision, const CommandBody& body)
      : decision_(decision), stated_name_(stated_vlan_name(body)) {}

  void take(std::span<const Change> changes) {
    for (const Change& change : changes)
      std::visit([this](const auto& one) { this->note(one); }, change);
    if (decision_.undo_purpose.empty()) return;
    if (role_ == Role::allocator && decision_.rules.undo_refusals_name_the_address)
      purpose_ = decision_.undo_purpose;
    role_ = Role::editor;
  }

  // Returns the requirements that a grant must meet in the address plan as it was before the
  // command.
  Needs needs_before() {
    Needs needs{.role = role_, .purpose = purpose_};
    const AddressPlan& plan = decision_.plan;
    for (const auto& [id, vrf] : networks_) {
      const NetworkState* const state = plan.network(id);
      if (state == nullptr) continue;
      const Network& old = state->network;
      prefixes_.emplace(old.vrf, old.prefix);
      if (vrf && vrf != old.vrf) needs.moved = Position{old.vrf, old.prefix};
    }
    if (role_ == Role::allocator) needs.purpose = check_allocator().error_or("");
    if (!needs.purpose.empty()) needs.role = Role::editor;
    needs.vlan_refusal = check_vlans().error_or("");
    for (const auto& [vrf, prefix] : prefixes_) needs.add(decision_, vrf, prefix);
    // The grant must also cover a network whose allocations or reservations change, even if the
    // network itself does not.
    for (const NetworkId id : homes_)
      if (!networks_.contains(id)) needs.add(decision_, plan.network(id)->network);
    if (decision_.rules.inheriting_subnets_are_covered) find_heirs();
    return needs;
  }

  // Adds the positions that the changed prefixes have after the command to `needs`.
  // REQUIRES: the command has been applied to the address plan.
  void add_needs_after(Needs& needs) const {
    std::size_t index = 0;
    for (auto one = prefixes_.begin(); one != prefixes_.end(); ++one, ++index) {
      needs.add(decision_, one->first, one->second);
      const Position& before = needs.positions[index];
      const Position& after = needs.positions.back();
      if (!needs.relabeled && (before.site != after.site || before.tenant != after.tenant) &&
          !is_filled_by_others(prefixes_, one)) {
        needs.relabeled = before;
        needs.relabeling = describe_relabeling(decision_.plan, before, after);
      }
    }
    add_changed_heirs(needs);
  }

  bool has_networks() const { return !networks_.empty(); }

 private:
  // Finds the subnets below each prefix that gains, loses or changes inheritable metadata. A subnet
  // without a site or tenant of its own is skipped, because the grant for its parent covers it.
  void find_heirs() {
    AddressPlan& plan = decision_.plan;
    std::map<PrefixInVrf, Metadata> before;
    for (const auto& entry : networks_)
      if (const NetworkState* const old = plan.network(entry.first))
        before[{old->network.vrf, old->network.prefix}] = inheritable_entries(old->network);
    for (const PrefixInVrf& place : prefixes_) {
      const VrfState* const vrf = plan.vrf(place.first);
      if (vrf == nullptr || before[place] == inheritable_after_[place]) continue;
      vrf->tree.for_each_within(place.second, [&](const NetworkState& state) {
        plan.note_steps(1);
        const Metadata& own = metadata_of(state.network);
        if ((find_value(own, site_key) != nullptr || find_value(own, tenant_key) != nullptr) &&
            !networks_.contains(state.network.id))
          heirs_[state.network.id] = effective_entries(plan, state.network);
      });
    }
  }

  void add_changed_heirs(Needs& needs) const {
    if (heirs_.empty()) return;
    const auto is_covered = [&](const Position& one) { return has_grant(decision_, one, role_); };
    if (!std::ranges::all_of(needs.positions, is_covered)) return;  // That refusal comes first.
    for (const auto& [id, before] : heirs_) {
      const Network& heir = decision_.plan.network(id)->network;
      if (effective_entries(decision_.plan, heir) == before) continue;
      needs.add(decision_, heir);
      needs.purpose = "to change the DNS or DHCP metadata that it inherits";
    }
  }

  // Checks whether an allocator may make the changes to allocations.
  std::expected<void, std::string> check_allocator() const {
    for (const auto& [id, metadata] : allocations_) {
      const PackedAllocation old = decision_.plan.allocation(id);
      if (old) TRY_VOID(check_allocator_changing(decision_.plan, old));
      if (metadata)
        TRY_VOID(check_allocator_metadata(decision_, old ? metadata_of(old.unpacked()) : Metadata(),
                                          *metadata));
    }
    return {};
  }

  std::expected<void, std::string> check_vlans() const {
    for (const auto& [network, position] : vlan_members_) {
      const NetworkState* const old = decision_.plan.network(network.id);
      const Metadata before = old != nullptr ? metadata_of(old->network) : Metadata();
      const Metadata& after = metadata_of(network);
      const bool joins = vlan_place_of(before) != vlan_place_of(after);
      const auto has_stated_name = [this](const Metadata& metadata) {
        const std::string* const name = find_value(metadata, vlan_name_key);
        return name != nullptr && !name->empty() && *name == stated_name_;
      };
      if (joins) TRY_VOID(check_joining(decision_, {network, position}));
      if (!renames_vlan_ && has_stated_name(after) && !has_stated_name(before))
        TRY_VOID(check_vlan_naming(decision_, {network, position}));
    }
    return {};
  }

  void note(const VlanPut&) { renames_vlan_ = true; }
  void note(const NetworkPut& put) {
    if (vlan_place_of(metadata_of(put.network)))
      vlan_members_.emplace_back(put.network,
                                 counted_position(decision_, put.network.vrf, put.network.prefix));
    role_ = Role::editor;
    networks_[put.network.id] = put.network.vrf;
    prefixes_.emplace(put.network.vrf, put.network.prefix);
    inheritable_after_[{put.network.vrf, put.network.prefix}] = inheritable_entries(put.network);
  }
  void note(const NetworkDeleted& deleted) {
    role_ = Role::editor;
    networks_[deleted.id] = VrfId();
  }
  void note(const AllocationPut& put) {
    homes_.insert(put.allocation.network_id);
    std::optional<Metadata>& metadata = allocations_[put.allocation.id];
    if (put.allocation.status == AllocationStatus::allocated)
      metadata = metadata_of(put.allocation);
  }
  void note(const ReservationPut& put) {
    role_ = Role::editor;
    homes_.insert(put.reservation.network_id);
  }
  void note(const ReservationDeleted& deleted) {
    role_ = Role::editor;
    homes_.insert(deleted.network_id);
  }
  // Ignores all other changes, such as changes to quarantines and implicit records. They need no
  // check, because they are consequences of the changes above.
  void note(const auto&) {}

  Decision& decision_;
  const std::string stated_name_;
  Role role_ = Role::allocator;
  std::string purpose_;
  bool renames_vlan_ = false;
  std::map<PrefixInVrf, Metadata> inheritable_after_;  // for each written network
  // The subnets that may inherit a change, each with its effective_entries() before the command.
  std::map<NetworkId, Metadata> heirs_;
  // The changed networks, each with its VRF after the command, or 0 if it is deleted.
  std::map<NetworkId, VrfId> networks_;
  std::set<PrefixInVrf> prefixes_;       // the old and new prefixes of the changed networks
  std::set<NetworkId> homes_;            // the networks whose allocations or reservations change
  // The changed allocations, each with its new metadata, or nullopt if it is released.
  std::map<AllocationId, std::optional<Metadata>> allocations_;
  std::vector<std::pair<Network, Position>> vlan_members_;  // the written networks that have a VLAN
};

// Runs the command as a trial and then rolls it back. If the command succeeds, `look` is called
// with its changes before the rollback.
Checked run_trial(Decision& decision, const CommandBody& body, const auto& look) {
  const auto counts = std::tuple(decision.moves, decision.weighed, decision.bytes);
  const std::size_t first_change = decision.changes.size();
  decision.undo_purpose.clear();
  Attempt attempt(decision);
  Outcome outcome = std::visit([&](const auto& one) { return decision.decide(one); }, body);
  auto* const error = std::get_if<Error>(&outcome);
  if (error == nullptr) look(std::span<const Change>(decision.changes).subspan(first_change));
  attempt.undo();
  std::tie(decision.moves, decision.weighed, decision.bytes) = counts;
  return error != nullptr ? std::unexpected(std::move(*error)) : Checked();
}

}  // namespace

Checked check_footprint(Decision& decision, const CommandBody& body) {
  ASSERT(decision.permissions != nullptr);
  if (traits_of(body).permission != Permission::footprint) return {};
  if (decision.permissions->edits_everything()) return {};
  Footprint footprint(decision, body);
  TRY_VOID(run_trial(decision, body, [&](auto changes) { footprint.take(changes); }));
  Needs needs = footprint.needs_before();
  // Run a second trial to find the positions of the changed prefixes after the command. The first
  // trial could not do this, because the old prefixes became known only after its rollback.
  if (footprint.has_networks()) {
    const auto tried = run_trial(decision, body, [&](auto) { footprint.add_needs_after(needs); });
    ASSERT(tried.has_value());
  }
  return needs.positions.empty() ? Checked() : check_needs(decision, needs);
}

}  // namespace ipam
