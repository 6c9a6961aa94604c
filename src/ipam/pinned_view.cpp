#include "ipam/pinned_view.hpp"

#include "ipam/index/superseded.hpp"
#include "ipam/rules/catalog/implied_records.hpp"

namespace ipam {
namespace {

// Merges two sorted sequences and visits the result in order. The first sequence holds the current
// objects, which `visit_current` produces. The second holds the index entries [it, end) of old
// versions. `old_of` returns an entry's old version, or nullptr if that version belongs to another
// view.
template <class Object, class Iterator>
void visit_merged(const auto& visit_current, const auto& is_unchanged, Iterator it, Iterator end,
                  const auto& old_of, const auto& comes_before,
                  const PinnedView::Visit<Object>& visit) {
  bool goes_on = true;
  const auto visit_old_before = [&](const Object* current) {
    for (; goes_on && it != end && (current == nullptr || comes_before(*it, *current)); ++it)
      if (const Object* const old = old_of(*it)) goes_on = visit(*old);
  };
  visit_current([&](const Object& current) {
    visit_old_before(&current);
    if (goes_on && is_unchanged(current)) goes_on = visit(current);
    return goes_on;
  });
  visit_old_before(nullptr);
}

}  // namespace

PinnedView::PinnedView(const StateMachine& state)
    : state_(state),
      superseded_(state.superseded()),
      counters_(with_provisional_ids(state.counters(), state.catalog())),
      pin_(superseded_->open(counters_)) {}

PinnedView::~PinnedView() { superseded_->close(pin_); }

bool PinnedView::is_valid() const {
  return state_.superseded() == superseded_ && superseded_->is_open(pin_);
}

template <class Stored>
const Stored* PinnedView::old_version(decltype(Stored::id) id) const {
  return existed(id, counters_) ? superseded_->versions<Stored>().find(id, pin_) : nullptr;
}

template <class Stored, class Object>
const Object* PinnedView::version_of(decltype(Stored::id) id, const Object* current) const {
  if (const Stored* const old = old_version<Stored>(id)) return old;
  return existed(id, counters_) ? current : nullptr;
}

template <class Stored, class Object, class VisitCurrent>
void PinnedView::visit_by_id(decltype(Stored::id) from, const VisitCurrent& visit_current,
                             const Visit<Object>& visit) const {
  const auto& index = superseded_->versions<Stored>().by_id;
  // Ids only grow, so the walk ends at the first object that was created after the view was opened.
  const auto visit_existing = [&](const Visit<Object>& take) {
    visit_current([&](const Object& one) { return existed(one.id, counters_) && take(one); });
  };
  const auto is_unchanged = [this](const Object& one) { return !old_version<Stored>(one.id); };
  const auto old_of = [this](const auto& entry) {
    return this->old_version<Stored>(entry.second.id) == &entry.second ? &entry.second : nullptr;
  };
  const auto comes_before = [](const auto& entry, const Object& one) {
    return entry.second.id <= one.id;
  };
  visit_merged<Object>(visit_existing, is_unchanged, index.lower_bound({from, 0}), index.end(),
                       old_of, comes_before, visit);
}

template <class Stored, class Object, class SortKey, class VisitCurrent>
void PinnedView::visit_by_place(const SortKey& from, const SortKey& last,
                                const VisitCurrent& visit_current,
                                const Visit<Object>& visit) const {
  using Id = decltype(Stored::id);
  const auto& index = superseded_->versions<Stored>().by_place;
  const auto is_unchanged = [this](const Object& one) {
    return version_of<Stored>(one.id, &one) == &one;
  };
  const auto old_of = [this](const auto& entry) {
    return this->old_version<Stored>(entry.second->id) == entry.second ? entry.second : nullptr;
  };
  const auto comes_before = [](const auto& entry, const Object& one) {
    return place_of(*entry.second) <= place_of(one);
  };
  visit_merged<Object>(visit_current, is_unchanged, index.lower_bound({from, Id(), 0}),
                       index.upper_bound({last, Id(UINT64_MAX), 0}), old_of, comes_before, visit);
}

const Vrf* PinnedView::vrf(VrfId id) const { return version_of<Vrf>(id, state_.vrf(id)); }

const Network* PinnedView::network(NetworkId id) const {
  return version_of<NetworkVersion>(id, state_.network(id));
}

const Vlan* PinnedView::vlan(VlanId id) const {
  return version_of<Vlan>(id, state_.catalog().vlan(id));
}

void PinnedView::visit_vlans(VlanId from, const Visit<Vlan>& visit) const {
  const auto& vlans = state_.catalog().vlans();
  const auto visit_current = [&](const Visit<Vlan>& take) {
    for (auto it = vlans.lower_bound(from); it != vlans.end() && take(it->second);) ++it;
  };
  visit_by_id<Vlan>(from, visit_current, visit);
}

void PinnedView::visit_vlans_by_place(const VlanPlace& from, const Visit<Vlan>& visit) const {
  const auto& vlans = state_.catalog().vlans_by_place();
  const auto visit_current = [&](const Visit<Vlan>& take) {
    for (auto it = vlans.lower_bound(from); it != vlans.end() && take(*it->second);) ++it;
  };
  const VlanPlace after_all{std::string(label_name_bytes_max + 1, '\xff'), 0};
  visit_by_place<Vlan>(std::min(from, after_all), after_all, visit_current, visit);
}

void PinnedView::visit_labels(LabelId from, const Visit<Label>& visit) const {
  visit_by_id<Label>(
      from, [&](const Visit<Label>& take) { state_.catalog().labels().visit(from, take); }, visit);
}

const Network* PinnedView::longest_match(VrfId vrf, const Prefix& prefix) const {
  const Network* found = nullptr;
  state_.for_each_network_containing(vrf, prefix, [&](const Network& one) {
    if (version_of<NetworkVersion>(one.id, &one) == &one) found = &one;
  });
  const auto& index = superseded_->versions<NetworkVersion>().by_place;
  if (index.empty()) return found;
  for (int length = prefix.length; length > (found ? found->prefix.length : -1); --length) {
    NetworkPlace place{vrf, {prefix.base, length}};
    place.second.base.value &= place.second.mask();
    for (auto it = index.lower_bound({place, NetworkId(), 0});
         it != index.end() && place_of(*it->second) == place; ++it)
      if (old_version<NetworkVersion>(it->second->id) == it->second) return it->second;
  }
  return found;
}

const Network* PinnedView::network_of(const Address& address, VrfId vrf) const {
  return longest_match(vrf, {address, bits_of(address.family)});
}

const Network* PinnedView::parent_of(VrfId vrf, const Prefix& prefix) const {
  if (prefix.length == 0) return nullptr;
  Prefix wider{prefix.base, prefix.length - 1};
  wider.base.value &= wider.mask();
  return longest_match(vrf, wider);
}

// Returns the old version of the allocation or reservation that contains the address in this view,
// or nullptr. Ranges in one view do not overlap, so only the last range that starts at or below the
// address can contain it.
template <class Range>
const Range* PinnedView::old_range_of(NetworkId id, const Address& address) const {
  const auto& index = superseded_->versions<Range>().by_place;
  auto it = index.upper_bound({RangePlace{id, address.value}, decltype(Range::id)(UINT64_MAX), 0});
  while (it != index.begin()) {
    --it;
    const Range* range = it->second;
    if (range->network_id != id) break;
    if (old_version<Range>(range->id) == range) return address <= range->last ? range : nullptr;
  }
  return nullptr;
}

std::optional<Allocation> PinnedView::allocation_of(NetworkId id, const Address& address) const {
  if (const auto* const old = old_range_of<Allocation>(id, address)) return *old;
  const Network* const now = state_.network(id);
  auto held = now ? state_.allocation_of(address, now->vrf) : std::nullopt;
  // The network may have moved to a VRF in which another network has this address.
  if (!held || held->network_id != id) return std::nullopt;
  return version_of<Allocation>(held->id, &*held) == &*held ? held : std::nullopt;
}

const Reservation* PinnedView::reservation_of(NetworkId id, const Address& address) const {
  if (const auto* const old = old_range_of<Reservation>(id, address)) return old;
  const Network* const now = state_.network(id);
  const Reservation* const one = now ? state_.reservation_of(address, now->vrf) : nullptr;
  if (one == nullptr || one->network_id != id) return nullptr;
  return version_of<Reservation>(one->id, one) == one ? one : nullptr;
}

NetworkContext PinnedView::context(const Network& network) const {
  NetworkContext context;
  context.vrf = vrf(network.vrf)->name;
  if (const Network* const parent = parent_of(network.vrf, network.prefix))
    context.parent_id = parent->id;
  const auto* const old = old_version<NetworkVersion>(network.id);
  context.children_count = old ? old->children_count : state_.context(network).children_count;
  return context;
}

NetworkStats PinnedView::stats(NetworkId id) const {
  const auto* const old = old_version<NetworkVersion>(id);
  return old ? old->stats : state_.stats(id);
}

NetworkStats PinnedView::stats_within(NetworkId id) const {
  // Return the current statistics if no network within this network has changed since the view was
  // opened. A new subnet is detected too, because creating a subnet changes its parent.
  const Network& whole = *network(id);
  const auto& changed = superseded_->versions<NetworkVersion>().by_place;
  const auto first = changed.lower_bound({place_of(whole), NetworkId(), 0});
  if (first == changed.end() || first->second->vrf != whole.vrf ||
      !whole.prefix.contains(first->second->prefix))
    return state_.stats_within(id);
  NetworkStats all = stats(id);
  all.total_within = all.allocated_within = 0;
  visit_networks_from(whole.vrf, whole.prefix, [&](const Network& within) {
    if (!whole.prefix.contains(within.prefix)) return false;
    const NetworkStats part = stats(within.id);
    all.total_within += part.total - part.delegated;
    all.allocated_within += part.allocated;
    return true;
  });
  return all;
}

void PinnedView::visit_vrfs(VrfId from, const Visit<Vrf>& visit) const {
  visit_by_id<Vrf>(from, [&](const auto& take) { state_.visit_vrfs(from, take); }, visit);
}

void PinnedView::visit_networks(NetworkId from, const Visit<Network>& visit) const {
  visit_by_id<NetworkVersion>(
      from, [&](const auto& take) { state_.visit_networks(from, take); }, visit);
}

void PinnedView::visit_networks_from(VrfId vrf, const Prefix& from,
                                     const Visit<Network>& visit) const {
  const Prefix beyond{{from.base.family, ~U128{0}}, INT32_MAX};
  visit_by_place<NetworkVersion>(
      NetworkPlace{vrf, from}, NetworkPlace{vrf, beyond},
      [&](const auto& take) { state_.visit_networks_from(vrf, from, take); }, visit);
}

void PinnedView::visit_allocations(AllocationId from, const Visit<Allocation>& visit) const {
  visit_by_id<Allocation>(
      from, [&](const auto& take) { state_.visit_allocations(from, take); }, visit);
}

void PinnedView::visit_allocations_in(NetworkId id, U128 from,
                                      const Visit<Allocation>& visit) const {
  visit_by_place<Allocation>(
      RangePlace{id, from}, RangePlace{id, ~U128{0}},
      [&](const auto& take) { state_.visit_allocations_in(id, from, take); }, visit);
}

void PinnedView::visit_reservations(ReservationId from, const Visit<Reservation>& visit) const {
  visit_by_id<Reservation>(
      from, [&](const auto& take) { state_.visit_reservations(from, take); }, visit);
}

void PinnedView::visit_reservations_in(NetworkId id, U128 from,
                                       const Visit<Reservation>& visit) const {
  visit_by_place<Reservation>(
      RangePlace{id, from}, RangePlace{id, ~U128{0}},
      [&](const auto& take) { state_.visit_reservations_in(id, from, take); }, visit);
}

}  // namespace ipam
