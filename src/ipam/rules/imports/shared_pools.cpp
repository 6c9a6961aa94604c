#include "ipam/rules/imports/shared_pools.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/model/addresses/duid.hpp"
#include "ipam/model/addresses/mac.hpp"

namespace ipam {
namespace {

// A warning is not counted against the cost of a command, so its search needs a limit of its own.
constexpr std::size_t shared_pool_hosts_read_max = 65'536;

struct SharedPool {
  std::size_t first_row = 0;
  std::set<Address> hosts = {};
};

void add_hosts_without_mac(const NetworkState& state, U128 from, U128 last, const Rules& rules,
                           SharedPool& pool) {
  for (std::size_t read = 0; read < shared_pool_hosts_read_max; ++read) {
    const PackedAllocation host = state.first_allocation_in(from, last);
    if (!host) return;
    const Allocation whole = host.unpacked();
    if (planned_mac_of(whole) == 0 && !(rules.exports_have_options && is_identified_by_duid(whole)))
      pool.hosts.insert(host.first());
    if (host.last().value >= last) return;
    from = host.last().value + 1;
  }
}

std::string shared_pool_text(const Reservation& pool, const std::set<Address>& hosts) {
  const std::string first = to_string(*hosts.begin());
  return fmt::format(
      "the DHCP pool {} cannot lease the addresses of hosts without a MAC address ({}): if they "
      "are only names of DHCP clients, undo the import that added them, or release them",
      held_range(pool.first, pool.last),
      hosts.size() == 1 ? first : fmt::format("{} and {} more", first, hosts.size() - 1));
}

}  // namespace

void SharedPools::note_row(std::size_t row, std::size_t first_change, const PlanObject* before) {
  if (!decision_.rules.imports_spare_pools) return;
  const auto* const old_host = before != nullptr ? std::get_if<Allocation>(before) : nullptr;
  const auto* const old_range = before != nullptr ? std::get_if<Reservation>(before) : nullptr;
  if (old_host != nullptr && planned_mac_of(*old_host) == 0) return;
  const auto note = [&](NetworkId network, U128 first, U128 last) {
    const NetworkState& state = *decision_.plan.network(network);
    const Family family = state.network.prefix.base.family;
    if (state.first_reservation_in(first, last) != nullptr)
      places_.push_back({row, state.network.vrf, {family, first}, {family, last}});
  };
  for (std::size_t at = first_change; at < decision_.changes.size(); ++at) {
    const Change& change = decision_.changes[at];
    if (const auto* const put = std::get_if<AllocationPut>(&change))
      note(put->allocation.network_id, put->allocation.first.value, put->allocation.last.value);
    const auto* const range = std::get_if<ReservationPut>(&change);
    if (range == nullptr || !is_dhcp_pool(range->reservation)) continue;
    const Reservation& pool = range->reservation;
    if (old_range == nullptr || !is_dhcp_pool(*old_range)) {
      note(pool.network_id, pool.first.value, pool.last.value);
      continue;
    }
    if (pool.first < old_range->first)
      note(pool.network_id, pool.first.value, old_range->first.value - 1);
    if (old_range->last < pool.last)
      note(pool.network_id, old_range->last.value + 1, pool.last.value);
  }
}

void SharedPools::warn(ImportReport& report) const {
  std::map<ReservationId, SharedPool> pools;
  for (const Place& place : places_) {
    const NetworkState& state = *decision_.plan.network_of(place.vrf, place.first);
    U128 from = place.first.value;
    while (const Reservation* const range = state.first_reservation_in(from, place.last.value)) {
      const U128 last = std::min(range->last.value, place.last.value);
      if (is_dhcp_pool(*range)) {
        SharedPool& pool = pools[range->id];
        if (pool.hosts.empty()) pool.first_row = place.row;
        add_hosts_without_mac(state, std::max(from, range->first.value), last, decision_.rules,
                              pool);
      }
      if (last == place.last.value) break;
      from = last + 1;
    }
  }
  for (const auto& [id, pool] : pools)
    if (!pool.hosts.empty())
      report.warnings.push_back({static_cast<std::uint32_t>(pool.first_row),
                                 shared_pool_text(*decision_.plan.reservation(id), pool.hosts)});
}

}  // namespace ipam
