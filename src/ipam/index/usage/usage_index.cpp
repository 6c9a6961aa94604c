#include "ipam/index/usage/usage_index.hpp"

#include <algorithm>

#include "ipam/index/address_plan.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/model/addresses/sighting_rules.hpp"

namespace ipam {
namespace {

Day usage_day(TimeMs time) { return day_of(std::clamp<TimeMs>(time, 0, time_ms_max)); }

Day first_usage_day(Day today) { return today - std::min(today, usage_days_max - 1); }

// The bound keeps the sums from overflowing.
std::int64_t hosts_between(const Address& first, const Address& last) {
  return static_cast<std::int64_t>(std::min<U128>(last.value - first.value, UINT32_MAX)) + 1;
}

// The size of ::/0 does not fit, so it lacks one address.
U128 saturated_size(const Prefix& prefix) {
  return std::min(prefix.last().value - prefix.base.value, ~U128{0} - 1) + 1;
}

// Adds the changes of the history's days, and returns their sum. After the clock was set back,
// changes can lie in the future, and they count for today.
template <class Count>
Count add_to_history(const DailyChanges<Count>& changes, Day today, UsageHistory& history) {
  Count sum = 0;
  const auto& entries = changes.entries();
  if (history.changes.empty())
    history.changes.reserve(std::min<std::size_t>(entries.size(), history.days));
  for (std::size_t left = entries.size(); left > 0; --left) {
    const auto& entry = entries[left - 1];
    const Day age = today - std::min(today, entry.day);
    if (age >= history.days) break;
    history.changes.push_back({age, static_cast<double>(entry.change)});
    sum += entry.change;
  }
  return sum;
}

UsageHistory empty_history(Day first, Day today) {
  return {.days = today - std::clamp(first, first_usage_day(today), today) + 1};
}

// Counts the addresses that a new subnet can cover. The first and the last address, which hosts
// cannot use, are free together with their neighbors.
U128 free_for_subnets(const NetworkState& state, const AddressSet& free) {
  const Prefix& prefix = state.network.prefix;
  const U128 first = state.usable.first.value;
  const U128 last = state.usable.last.value;
  U128 ends = 0;
  if (free.is_free(first, first)) ends += first - prefix.base.value;
  if (free.is_free(last, last)) ends += prefix.last().value - last;
  return free.free_count() + std::min(ends, saturated_size(prefix) - free.free_count());
}

SupplyUse measure_subnets(const AddressPlan& plan, const NetworkState& state,
                          const SupplyUse& hosts, Day today) {
  SupplyUse use{.size = saturated_size(state.network.prefix)};
  // If a parent also serves hosts, its static supply accounts for the space outside its children.
  const bool serves_hosts = state.network.status() != NetworkStatus::container &&
                            !state.allocations.empty() && hosts.size > 0;
  if (!serves_hosts) {
    use.used = use.size - free_for_subnets(state, plan.allocatable(state));
    use.vacated =
        free_for_subnets(state, state.free) - free_for_subnets(state, plan.unvacated(state));
  }
  if (state.children_count == 0) return use;
  const SubnetChanges& changes = *state.usage.subnets;
  use.used = std::max(use.used, changes.total());  // A subnet can consist of the first address.
  Day first = usage_day(state.network.created_at);
  if (!changes.entries().empty()) first = std::min(first, changes.entries().front().day);
  use.history = empty_history(first, today);
  use.history.began_empty = add_to_history(changes, today, use.history) == changes.total();
  return use;
}

ReservedSums sum_reservations(const NetworkState& state) {
  ReservedSums sums;
  for (const auto& [begin, reservation] : state.withheld->reservations) {
    const U128 first = std::max(begin, state.usable.first.value);
    const U128 last = std::min(reservation->last.value, state.usable.last.value);
    const U128 size = first <= last ? last - first + 1 : 0;
    sums.all += size;
    if (size == 0 || !is_dhcp_pool(*reservation)) continue;
    sums.in_pools += size;
    sums.held_in_pools += size - state.withheld_in(first, last);
    sums.pools.emplace_back(first, last);
  }
  return sums;
}

// `vacant` has the withheld addresses without a host, which can include pools and the gateway.
U128 vacant_in_ranges(const NetworkState& state, const AddressSet& vacant) {
  U128 count = vacant.free_count();
  std::optional<U128> gateway = state.withheld->gateway;
  for (const auto& [first, last] : state.usage.reserved->pools) {
    count -= vacant.free_count(first, last);
    if (gateway && first <= *gateway && *gateway <= last) gateway.reset();
  }
  return gateway ? count - vacant.free_count(*gateway, *gateway) : count;
}

PoolArrivals count_arrivals(const AddressPlan& plan, const NetworkState& state, Day since) {
  PoolArrivals counts{since};
  const VrfId vrf = state.network.vrf;
  const Family family = state.network.prefix.base.family;
  for (const auto& [first, last] : state.usage.reserved->pools) {
    for (auto it = state.allocations.lower_bound(first);
         it != state.allocations.end() && (*it).first_value() <= last; ++it)
      if (const PackedAllocation host = *it;
          usage_day(host.allocated_at()) >= since && !plan.observations().find(vrf, host.first()))
        counts.arrived += std::min(host.last().value, last) - host.first_value() + 1;
    plan.observations().visit(vrf, {family, first}, last, [&](PackedObservation one) {
      if (state.withheld_in(one.value(), one.value()) == 0) return true;
      const Observation seen = one.unpacked(vrf);
      ++counts.observed;
      if (is_leaving(seen) && seen.released_on >= since) ++counts.arrived;
      return true;
    });
  }
  return counts;
}

// A report counts the pools' addresses once. What has arrived since is added to its count, but only
// as far as the allocations and observations can explain the sum, because the report may be of the
// same day.
void add_arrivals(const AddressPlan& plan, const NetworkState& state, MeasuredUse& use) {
  PoolPeak& peak = use.peaks.latest;
  if (peak.day == 0) return;
  std::optional<PoolArrivals>& known = state.usage.reserved->arrivals;
  if (!known || known->since != peak.day) known = count_arrivals(plan, state, peak.day);
  const U128 sum = std::min(peak.count + known->arrived, use.pools.used + known->observed);
  peak.count = static_cast<std::uint64_t>(std::clamp<U128>(sum, peak.count, UINT64_MAX));
}

}  // namespace

MeasuredUse UsageIndex::measure(NetworkId id) const {
  const NetworkState& state = *plan_.network(id);
  complete(state);
  MeasuredUse use;
  use.today = std::max(plan_.today(), usage_day(clock_));
  measure_addresses(state, use);
  use.hosts.history = history_of_hosts(state, use.today);
  if (use.pools.size > 0) {
    use.peaks = plan_.pool_use(id);
    add_arrivals(plan_, state, use);
  }
  if (state.children_count > 0 || state.network.status() == NetworkStatus::container)
    use.subnets = measure_subnets(plan_, state, use.hosts, use.today);
  return use;
}

void UsageIndex::measure_addresses(const NetworkState& state, MeasuredUse& use) const {
  const ReservedSums none{};
  const ReservedSums& reserved = state.usage.reserved ? *state.usage.reserved : none;
  use.hosts.size = state.usable.count - reserved.all;
  if (state.children_count > 0) use.hosts.size -= plan_.stats(state).delegated;
  use.pools.size = reserved.in_pools;
  use.pools.used = reserved.held_in_pools;
  use.ranges.size = reserved.all - reserved.in_pools;
  if (state.withheld && state.withheld->gateway) {
    const Address gateway{state.network.prefix.base.family, *state.withheld->gateway};
    const Reservation* const around = state.first_reservation_in(gateway.value, gateway.value);
    if (around == nullptr) {
      if (state.children_count == 0 || plan_.first_child_in(state, gateway, gateway) == nullptr)
        --use.hosts.size;
    } else if (is_dhcp_pool(*around)) {
      --use.pools.size;
      if (state.withheld_in(gateway.value, gateway.value) == 0) --use.pools.used;
    } else {
      --use.ranges.size;
    }
  }
  use.hosts.used = use.hosts.size - plan_.allocatable(state).free_count();
  use.hosts.vacated = state.free.free_count() - plan_.unvacated(state).free_count();
  if (use.ranges.size == 0) return;
  use.ranges.used = use.ranges.size - vacant_in_ranges(state, plan_.allocatable_withheld(state));
  use.ranges.vacated = vacant_in_ranges(state, state.withheld->nobodys) -
                       vacant_in_ranges(state, plan_.unvacated_withheld(state));
}

UsageHistory UsageIndex::history_of_hosts(const NetworkState& state, Day today) const {
  // Allocations that moved here can be older than the network, but the ended ones stayed behind.
  // Only those of its former networks are known.
  const Network& network = state.network;
  const TimeMs since = network.former ? network.former->since : network.created_at;
  Day first = std::max(usage_day(since), usage_day(history_begin_) + 1);
  if (retention_ > 0) first = std::max(first, today - std::min(today, usage_day(retention_)) + 1);
  UsageHistory history = empty_history(first, today);
  std::int64_t before = 0;
  if (const auto& active = state.usage.hosts)
    before = active->total() - add_to_history(*active, today, history);
  const auto add_ended = [&](NetworkId id) {
    for (auto it = ended_.lower_bound({id}); it != ended_.end() && it->first.network == id; ++it) {
      const Reservation* const around = plan_.reservation(it->first.reservation);
      if (around == nullptr || around->revision != it->first.reserved_at)
        before -= add_to_history(it->second, today, history);
    }
  };
  add_ended(network.id);
  if (network.former) std::ranges::for_each(network.former->ids, add_ended);
  history.began_empty = before == 0;
  return history;
}

void UsageIndex::complete(const NetworkState& state) const {
  NetworkUsage& usage = state.usage;
  if (!usage.hosts && !state.allocations.empty()) {
    usage.hosts = std::make_unique<HostChanges>();
    for (const PackedAllocation one : state.allocations)
      if (state.first_reservation_in(one.first_value(), one.first_value()) == nullptr)
        usage.hosts->add(usage_day(one.allocated_at()), hosts_between(one.first(), one.last()));
  }
  if (!usage.subnets && state.children_count > 0) {
    usage.subnets = std::make_unique<SubnetChanges>();
    const auto add = [&usage](const NetworkState& child) {
      usage.subnets->add(usage_day(child.network.created_at), saturated_size(child.network.prefix));
    };
    plan_.vrf(state.network.vrf)->tree.for_each_child_of(state.network.prefix, add);
  }
  if (!usage.reserved && state.reservation_count() > 0)
    usage.reserved = std::make_unique<ReservedSums>(sum_reservations(state));
}

void UsageIndex::count_all() const {
  for (const auto& [id, state] : plan_.networks()) complete(state);
}

void UsageIndex::note_allocation(const NetworkState& state, const Allocation& allocation,
                                 int sign) {
  NetworkUsage& usage = state.usage;
  if (!usage.hosts && state.allocations.empty()) usage.hosts = std::make_unique<HostChanges>();
  if (const Reservation* const lowest =
          state.first_reservation_in(allocation.first.value, allocation.last.value)) {
    if (is_dhcp_pool(*lowest) || lowest->last < allocation.last) usage.reserved.reset();
    if (lowest->first <= allocation.first) return;
  }
  if (usage.hosts)
    usage.hosts->add(usage_day(allocation.allocated_at),
                     sign * hosts_between(allocation.first, allocation.last));
}

void UsageIndex::note_subnet(const NetworkState& parent, const NetworkState& child, int sign) {
  auto& subnets = parent.usage.subnets;
  if (parent.children_count == 0) subnets = std::make_unique<SubnetChanges>();
  if (child.children_count > 0) subnets.reset();  // Those networks change their parent.
  const U128 size = saturated_size(child.network.prefix);
  if (subnets) subnets->add(usage_day(child.network.created_at), sign > 0 ? size : -size);
}

void UsageIndex::note_reservation(const NetworkState& state, const Reservation& reservation) {
  state.usage.reserved.reset();
  if (state.first_allocation_in(reservation.first.value, reservation.last.value))
    state.usage.hosts.reset();
}

void UsageIndex::note_observation(const NetworkState& state) {
  if (state.usage.reserved) state.usage.reserved->arrivals.reset();
}

void UsageIndex::note_ended(const Allocation& allocation) {
  const Day began = usage_day(allocation.allocated_at);
  const Day ended = usage_day(allocation.released_at.value_or(allocation.allocated_at));
  if (began == ended) return;
  Place place{allocation.network_id};
  if (const NetworkState* const state = plan_.network(allocation.network_id)) {
    const U128 first = allocation.first.value;
    const Reservation* const around = state->first_reservation_in(first, first);
    if (around != nullptr && around->revision <= allocation.revision)
      place = {allocation.network_id, around->id, around->revision};
  }
  HostChanges& changes = ended_[place];
  const std::int64_t count = hosts_between(allocation.first, allocation.last);
  changes.add(began, count);
  changes.add(ended, -count);
}

void UsageIndex::forget_old_days() {
  for (auto& [place, changes] : ended_) changes.forget_before(first_usage_day(plan_.today()));
  std::erase_if(ended_, [](const auto& one) { return one.second.entries().empty(); });
}

}  // namespace ipam
