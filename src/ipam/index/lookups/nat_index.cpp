#include "ipam/index/lookups/nat_index.hpp"

#include <array>
#include <tuple>

#include "ipam/index/address_plan.hpp"

namespace ipam {
namespace {

bool has_port_range(const NatEntry& entry) { return entry.first_port != entry.last_port; }

}  // namespace

std::strong_ordering operator<=>(const NatMapping& one, const NatMapping& other) {
  const auto rank = [](const NatMapping& mapping) {
    const NatEntry& entry = mapping.entry;
    return std::tuple(entry.outside, has_port_range(entry), entry.first_port, entry.last_port,
                      entry.protocol, mapping.host, entry.inside_port);
  };
  return rank(one) <=> rank(other);
}

std::string_view to_string(NatStatus status) {
  constexpr auto names =
      std::to_array<std::string_view>({"ok", "unallocated", "shared", "conflict", "invalid"});
  return names.at(static_cast<std::size_t>(status));
}

VrfId NatIndex::outside_vrf(const HostNat& nat, VrfId home) const {
  if (nat.vrf.empty()) return home;
  const VrfState* const named = plan_.vrf(VrfReference(nat.vrf));
  return named != nullptr ? named->vrf.id : VrfId();
}

VrfId NatIndex::outside_vrf(const NatMapping& mapping) const {
  const PackedAllocation host = plan_.allocation(mapping.host);
  if (mapping.names_vrf) return outside_vrf(nat_of(metadata_of(host.unpacked())), VrfId());
  return plan_.network(host.network_id())->network.vrf;
}

bool NatIndex::may_name(const Address& first, U128 last) const {
  const auto next = mappings_.lower_bound({{first}});
  return next != mappings_.end() && next->entry.outside <= Address{first.family, last};
}

const NatMapping* NatIndex::find_from(VrfId vrf, const NatMapping& start, const Filter& is_in_reach,
                                      const Filter& accepts) const {
  for (auto it = mappings_.lower_bound(start); it != mappings_.end() && is_in_reach(*it); ++it)
    if ((!accepts || accepts(*it)) && outside_vrf(*it) == vrf) return &*it;
  return nullptr;
}

const NatMapping* NatIndex::find(VrfId vrf, const Address& first, U128 last,
                                 const Filter& accepts) const {
  const Address end{first.family, last};
  return find_from(
      vrf, {{first}}, [&end](const NatMapping& one) { return one.entry.outside <= end; }, accepts);
}

const NatMapping* NatIndex::find_overlap(VrfId vrf, const NatEntry& entry,
                                         const Filter& accepts) const {
  if (!entry.has_ports()) return nullptr;
  const Filter overlaps = [&](const NatMapping& one) {
    return one.entry.overlaps(entry) && accepts(one);
  };
  for (const bool of_ranges : {false, true}) {
    const NatEntry start = of_ranges ? NatEntry{entry.outside, 0, 1}
                                     : NatEntry{entry.outside, entry.first_port, entry.first_port};
    const auto is_in_reach = [&](const NatMapping& one) {
      return one.entry.outside == entry.outside && has_port_range(one.entry) == of_ranges &&
             one.entry.first_port <= entry.last_port;
    };
    if (const NatMapping* const found = find_from(vrf, {start}, is_in_reach, overlaps))
      return found;
  }
  return nullptr;
}

const NatMapping* NatIndex::find_sharing(VrfId vrf, const NatEntry& entry,
                                         const Filter& accepts) const {
  const auto is_in_reach = [&entry](const NatMapping& one) {
    return one.entry.outside == entry.outside && !(entry.has_ports() && one.entry.has_ports());
  };
  return find_from(vrf, {{entry.outside}}, is_in_reach, accepts);
}

bool NatIndex::is_allocated(VrfId vrf, const Address& outside) const {
  const NetworkState* const home = plan_.network_of(vrf, outside);
  return home != nullptr && home->first_allocation_in(outside.value, outside.value);
}

NatStatus NatIndex::status_of(const NatMapping& mapping) const {
  const VrfId vrf = outside_vrf(mapping);
  if (!vrf) return NatStatus::invalid;
  const NatEntry& entry = mapping.entry;
  if (find_overlap(vrf, entry, [&](const NatMapping& one) { return one != mapping; }) != nullptr)
    return NatStatus::conflict;
  if (find_sharing(vrf, entry, [&](const auto& one) { return one.host != mapping.host; }) !=
      nullptr)
    return NatStatus::shared;
  return is_allocated(vrf, entry.outside) ? NatStatus::ok : NatStatus::unallocated;
}

void NatIndex::add(AllocationId host, const HostNat& nat) {
  for (const NatEntry& entry : nat.entries) mappings_.insert({entry, host, !nat.vrf.empty()});
  if (!nat.unreadable.empty()) unreadable_.insert(host);
  if (!nat.vrf.empty()) naming_vrfs_.insert(host);
}

void NatIndex::remove(AllocationId host, const HostNat& nat) {
  for (const NatEntry& entry : nat.entries) mappings_.erase({entry, host});
  unreadable_.erase(host);
  naming_vrfs_.erase(host);
}

}  // namespace ipam
