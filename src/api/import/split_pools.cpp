#include "api/import/split_pools.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "api/import/import_rows.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/model/imports/export_stamp.hpp"
#include "transfer/rows/range_set.hpp"

namespace api {
namespace {

// Returns the end of the object that keeps this address from being leased, if there is one.
std::optional<ipam::Address> end_of_exclusion(const ipam::StateMachine& state,
                                              const ipam::Network& network,
                                              const ipam::Address& address) {
  const ipam::UsableRange usable = ipam::usable_range(network.prefix);
  if (address < usable.first || usable.last < address || network.gateway() == address)
    return address;
  if (const auto host = state.allocation_of(address, network.vrf)) return host->last;
  if (const auto* const waiting = state.quarantine_of(address, network.vrf)) return waiting->last;
  if (const auto* const vacated = state.vacated_range_of(address, network.vrf))
    return vacated->last;
  return std::nullopt;
}

bool is_excluded_from_leases(const ipam::StateMachine& state, const ipam::Network& network,
                             const transfer::Range& gap) {
  for (ipam::Address address = gap.first;;) {
    const auto last = end_of_exclusion(state, network, address);
    if (!last || gap.last <= *last) return last.has_value();
    address.value = last->value + 1;
  }
}

// Returns the stored pool of which the row is only a part, or nullptr.
const ipam::Reservation* pool_around(const transfer::Row& row, const ipam::StateMachine& state,
                                     const Caller& caller) {
  const auto* const part = std::get_if<transfer::ReservationRow>(&row.object);
  if (part == nullptr || ipam::parse_export_stamp(part->revision) ||
      !std::ranges::contains(part->tags, ipam::dhcp_pool_tag))
    return nullptr;
  const ipam::Vrf* const vrf = state.vrf(import_vrf_of(part->vrf));
  if (vrf == nullptr || !caller.may_see(vrf->id)) return nullptr;
  const ipam::Reservation* const pool = state.reservation_of(part->first, vrf->id);
  const bool is_inside = pool != nullptr && ipam::is_dhcp_pool(*pool) &&
                         part->first <= part->last && part->last <= pool->last;
  return is_inside && (pool->first < part->first || part->last < pool->last) ? pool : nullptr;
}

}  // namespace

void join_split_pools(ImportPlan& plan, const ipam::StateMachine& state, const Caller& caller) {
  std::map<ipam::ReservationId, std::vector<std::size_t>> rows_by_pool;
  for (std::size_t index = 0; index < plan.rows.size(); ++index)
    if (const ipam::Reservation* const pool = pool_around(plan.rows[index], state, caller))
      rows_by_pool[pool->id].push_back(index);
  const auto part_at = [&plan](std::size_t index) -> transfer::ReservationRow& {
    return std::get<transfer::ReservationRow>(plan.rows[index].object);
  };
  std::set<std::size_t> joined;
  for (const auto& [id, indexes] : rows_by_pool) {
    const ipam::Reservation& pool = *state.reservation(id);
    const ipam::Network& network = *state.network(pool.network_id);
    transfer::RangeSet listed;
    for (const std::size_t index : indexes) listed.add({part_at(index).first, part_at(index).last});
    const auto is_excluded = [&](const transfer::Range& gap) {
      return is_excluded_from_leases(state, network, gap);
    };
    if (!std::ranges::all_of(listed.parts_outside({pool.first, pool.last}), is_excluded)) continue;
    part_at(indexes.front()).first = pool.first;
    part_at(indexes.front()).last = pool.last;
    joined.insert(indexes.begin() + 1, indexes.end());
  }
  if (joined.empty()) return;
  std::vector<transfer::Row> rows;
  for (std::size_t index = 0; index < plan.rows.size(); ++index)
    if (!joined.contains(index)) rows.push_back(std::move(plan.rows[index]));
  plan.rows = std::move(rows);
  plan.ignored.push_back({"further part of an existing DHCP pool", joined.size()});
}

}  // namespace api
