#include "ipam/rules/addresses/live_hosts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <string_view>

#include "base/ascii.hpp"

namespace ipam {
namespace {

// A set is copied as one block of memory, which is much cheaper than visiting its runs.
constexpr std::size_t copied_runs_per_step = 32;
// A warning is not counted against the cost of a command, so its search needs a limit of its own.
constexpr std::size_t block_observations_read_max = 4096;

// An import records hosts that exist, so only a MAC address can show that a row is another device.
bool may_be_other_device(const Decision& decision, const Observation& seen,
                         const Allocation& host) {
  const MacNumber mac = planned_mac_of(host);
  if (decision.is_importing || (mac != 0 && seen.mac != 0))
    return shows_other_device(seen, mac, decision.plan.today());
  if (host.hostname.empty()) return mac != seen.mac;
  const auto first_label = [](std::string_view name) { return name.substr(0, name.find('.')); };
  return !base::equal_ignoring_case(first_label(host.hostname), first_label(seen.hostname));
}

}  // namespace

void ReleasedRanges::add(VrfId vrf, const AddressRange& range, bool has_moved) {
  has_moved_host_ = has_moved_host_ || has_moved;
  AddressRange joined = range;
  for (auto next = ranges_.upper_bound({vrf, range.last}); next != ranges_.begin();) {
    const auto before = std::prev(next);
    const Address& last = before->second;
    if (before->first.first != vrf || last.family != range.first.family ||
        (last < range.first && last.value + 1 != range.first.value))
      break;
    joined = {std::min(joined.first, before->first.second), std::max(joined.last, last)};
    ranges_.erase(before);
  }
  ranges_[{vrf, joined.first}] = joined.last;
}

std::optional<U128> ReleasedRanges::end_of_range(VrfId vrf, const Address& address) const {
  const auto next = ranges_.upper_bound({vrf, address});
  if (next == ranges_.begin()) return std::nullopt;
  const auto& [start, last] = *std::prev(next);
  if (start.first != vrf || last < address) return std::nullopt;
  return last.value;
}

const AddressSet& ReleasedRanges::remainder(AddressPlan& plan, const NetworkState& state,
                                            const AddressSet& all) {
  const Network& network = state.network;
  if (const auto known = remainders_.find(network.id); known != remainders_.end())
    return known->second;
  auto range = ranges_.upper_bound({network.vrf, network.prefix.base});
  if (end_of_range(network.vrf, network.prefix.base)) --range;
  const auto end = ranges_.upper_bound({network.vrf, network.prefix.last()});
  // NOLINTNEXTLINE(bugprone-return-const-ref-from-parameter): `all` is a set of the address plan.
  if (range == end) return all;
  AddressSet& rest = remainders_.emplace(network.id, all).first->second;
  plan.note_steps(rest.run_count() / copied_runs_per_step);
  for (; range != end; ++range) {
    plan.note_steps(1);
    take_runs(rest, range->first.second.value, range->second.value);
  }
  return rest;
}

void ReleasedRanges::note_taken(const Allocation& allocation) {
  if (const auto known = remainders_.find(allocation.network_id); known != remainders_.end())
    take_runs(known->second, allocation.first.value, allocation.last.value);
}

void ReleasedRanges::note_named(NetworkId network, const Address& outside) {
  if (const auto known = remainders_.find(network); known != remainders_.end())
    take_runs(known->second, outside.value, outside.value);
}

void warn_of_other_device(Decision& decision, VrfId vrf, const Allocation& host) {
  std::size_t read = 0;
  decision.plan.observations().visit(vrf, host.first, host.last.value, [&](PackedObservation one) {
    const Observation seen = one.unpacked(vrf);
    if (!is_recent(seen.last_seen, decision.plan.today()) ||
        !may_be_other_device(decision, seen, host))
      return ++read < block_observations_read_max;
    const MacNumber mac = seen.mac == planned_mac_of(host) ? seen.other_mac : seen.mac;
    decision.warn(fmt::format(
        "A device{} was recently seen at {}. Unless it is this host or has left, choose another "
        "address.",
        mac != 0 ? " with the MAC address " + mac_text(mac) : "", to_string(seen.address)));
    return false;
  });
}

}  // namespace ipam
