#include "ipam/index/occupancy.hpp"

#include <algorithm>

namespace ipam {
namespace {

struct Range {
  U128 first = 0;
  U128 last = 0;

  // REQUIRES: the range has fewer than 2^128 addresses, as any proper part of a network does.
  U128 size() const { return first > last ? 0 : last - first + 1; }
  Range cut_to(const Range& other) const {
    return {std::max(first, other.first), std::min(last, other.last)};
  }
};

// Calls `visit` for the part of each child that lies in the range.
template <class Visit>
void visit_children_in(const AddressPlan& plan, const NetworkState& network, const Range& range,
                       Visit&& visit) {
  const Family family = network.network.prefix.base.family;
  const NetworkState* lowest =
      plan.first_child_in(network, {family, range.first}, {family, range.last});
  if (lowest == nullptr) return;
  // `lowest` may be a subnet several levels down. Walk up to the direct child of `network` that
  // contains it.
  const VrfId vrf = network.network.vrf;
  for (const NetworkState* around = lowest; around != &network;
       around = plan.parent_of(vrf, around->network.prefix))
    lowest = around;
  plan.vrf(network.network.vrf)
      ->tree.visit_children_of(
          network.network.prefix, lowest->network.prefix.base, [&](const NetworkState& child) {
            const Prefix& prefix = child.network.prefix;
            if (prefix.base.value > range.last) return false;
            visit(Range{prefix.base.value, prefix.last().value}.cut_to(range));
            return true;
          });
}

template <class Visit>
void visit_quarantines_in(const AddressPlan& plan, const NetworkState& network, const Range& range,
                          Visit&& visit) {
  const NetworkId id = network.network.id;
  const Quarantine* const lowest = plan.first_quarantine_in(id, range.first, range.last);
  if (lowest == nullptr) return;
  const auto& all = plan.quarantines();
  for (auto it = all.find({id, lowest->first.value});
       it != all.end() && it->first.first == id && it->first.second <= range.last; ++it)
    visit(Range{it->second.first.value, it->second.last.value}.cut_to(range));
}

char state_of(const AddressPlan& plan, const NetworkState& network, U128 value) {
  const Address address{network.network.prefix.base.family, value};
  if (plan.first_child_in(network, address, address) != nullptr) return 'd';
  if (network.free.is_free(value, value))
    return plan.unvacated(network).is_free(value, value) ? '.' : 'v';
  if (network.withheld_in(value, value) == 1)
    return network.withheld->gateway == value ? 'g' : 'r';
  if (network.first_allocation_in(value, value)) return 'a';
  return plan.first_quarantine_in(network.network.id, value, value) != nullptr ? 'q' : '-';
}

}  // namespace

std::vector<PartUse> uses_of_parts(const AddressPlan& plan, const NetworkState& network, U128 first,
                                   U128 last, U128 size) {
  const Range all{first, last};
  const Range usable{network.usable.first.value, network.usable.last.value};
  std::vector<PartUse> parts(static_cast<std::size_t>((last - first) / size) + 1);
  const auto part_at = [&](std::size_t number) {
    const U128 begin = first + number * size;
    return Range{begin, last - begin < size ? last : begin + (size - 1)};
  };
  const AddressSet& unobserved = plan.allocatable(network);
  const AddressSet& unvacated = plan.unvacated(network);
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const Range part = part_at(i).cut_to(usable);
    if (part.size() == 0) continue;
    parts[i].kept_back = network.withheld_in(part.first, part.last);
    const U128 free = network.free.free_count(part.first, part.last);
    parts[i].allocated = part.size() - free - parts[i].kept_back;
    if (&unobserved == &network.free) continue;
    const U128 available = unvacated.free_count(part.first, part.last);
    parts[i].kept_back += free - available;
    parts[i].observed = available - unobserved.free_count(part.first, part.last);
  }
  const Prefix& prefix = network.network.prefix;
  for (const U128 end : {prefix.base.value, prefix.last().value}) {
    const bool is_beside = end < usable.first || usable.last < end;
    if (is_beside && first <= end && end <= last && network.first_allocation_in(end, end))
      ++parts[static_cast<std::size_t>((end - first) / size)].allocated;
  }
  // Moves the addresses of `taken` from the `allocated` counter to the counter `as` in each part.
  // It is called for ranges that are in use but are not allocations.
  const auto take = [&](const Range& taken, U128 PartUse::*as) {
    const auto number = [&](U128 value) {
      return static_cast<std::size_t>((value - first) / size);
    };
    for (std::size_t i = number(taken.first); i <= number(taken.last); ++i) {
      const Range here = part_at(i).cut_to(taken);
      parts[i].*as += here.size();
      parts[i].allocated -= here.cut_to(usable).size();
    }
  };
  visit_children_in(plan, network, all,
                    [&](const Range& child) { take(child, &PartUse::delegated); });
  visit_quarantines_in(plan, network, all,
                       [&](const Range& quarantine) { take(quarantine, &PartUse::kept_back); });
  return parts;
}

std::string states_of_addresses(const AddressPlan& plan, const NetworkState& network, U128 first,
                                U128 last) {
  std::string states;
  for (U128 left = last - first;; --left) {
    states += state_of(plan, network, last - left);
    if (left == 0) return states;
  }
}

}  // namespace ipam
