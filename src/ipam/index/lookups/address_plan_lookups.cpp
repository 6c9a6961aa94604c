// Maintains three caches that speed up queries: the networks of each index term, ordered by VRF and
// by address; the totals of the networks within a prefix; and the list of recent changes. This work
// is not counted in steps(). All nodes must count the same number of steps, but they build their
// caches at different times.
#include "ipam/index/address_plan.hpp"

namespace ipam {

const AddressPlan::OrderedNetworks& AddressPlan::networks_in_order(Term term) {
  static const OrderedNetworks none;
  if (const auto known = ordered_.find(term.hash()); known != ordered_.end()) return known->second;
  const TermIndex& index = catalog_.terms(Table::networks);
  if (index.first(term) == 0) return none;
  OrderedNetworks& ordered = ordered_[term.hash()];
  index.visit(term, 0, [&](std::uint64_t id) {
    ordered.insert(ordered.end(), &networks_.at(NetworkId(id)));
    return true;
  });
  return ordered;
}

PackedAllocation AddressPlan::allocation_of_host(AllocationId first) const {
  PackedAllocation found = allocation(first);
  if (found) return found;
  catalog_.terms(Table::allocations).visit(Term::host(first), 0, [&](std::uint64_t id) {
    const PackedAllocation one = allocation(AllocationId(id));
    if (one.unpacked().host().first == first) found = one;
    return !found;
  });
  return found;
}

void AddressPlan::add_lookups(const NetworkState& state) {
  const Network& network = state.network;
  for_each_term_of(network, [&](Term term) {
    catalog_.add_in_vrf(term, network);
    if (ordered_.empty()) return;
    for (const Term one : {term, term.in_vrf(network.vrf)})
      if (const auto it = ordered_.find(one.hash()); it != ordered_.end())
        it->second.insert(&state);
  });
  note_changed(network);
}

void AddressPlan::remove_lookups(const NetworkState& state) {
  const Network& network = state.network;
  for_each_term_of(network, [&](Term term) {
    catalog_.remove_in_vrf(term, network);
    for (const Term one : {term, term.in_vrf(network.vrf)}) {
      const auto it = ordered_.find(one.hash());
      if (it == ordered_.end()) continue;
      it->second.erase(&state);
      if (it->second.empty()) ordered_.erase(it);
    }
  });
  note_changed(network);
}

void AddressPlan::note_changed(const Network& network) {
  if (!recent_changes_->is_recording()) return;
  recent_changes_->note({ObjectKind::network, network.vrf.value(), network.prefix});
  // Also record the network's VLAN as changed. A VLAN's networks determine who may see the VLAN,
  // and they determine the site of an implicit VLAN.
  if (const Vlan* const vlan = catalog_.vlan_of(network))
    recent_changes_->note({ObjectKind::vlan, vlan->id.value()});
}

void AddressPlan::note_changed(ObjectKind kind, const NetworkState& state, const Address& first) {
  recent_changes_->note({kind, state.network.vrf.value(), {first, bits_of(first.family)}});
}

void AddressPlan::note_changed_contents(const Network& network) {
  for (const ObjectKind kind : {ObjectKind::allocation, ObjectKind::reservation})
    recent_changes_->note({kind, network.vrf.value(), network.prefix});
}

NetworkStats AddressPlan::stats_within(const NetworkState& state) const {
  NetworkStats all = stats(state);
  all.total_within -= all.delegated;
  if (state.children_count == 0) return all;
  const auto own_sums = [this](const NetworkState& within) {
    within.is_summed = true;
    const NetworkStats part = stats(within);
    return PrefixSums{part.total - part.delegated, part.allocated};
  };
  const Network& network = state.network;
  const PrefixSums sums = vrfs_.at(network.vrf).tree.sum_within(network.prefix, own_sums);
  all.total_within = sums.total;
  all.allocated_within = sums.allocated;
  return all;
}

}  // namespace ipam
