#include "ipam/rules/addresses/pool_warnings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "ipam/index/usage/shortage.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/model/records/audit_actions.hpp"

namespace ipam {
namespace {

constexpr std::size_t pool_hosts_named_max = 10;
// A warning is not counted against the cost of a command, so its search needs a limit of its own.
constexpr std::size_t pool_observations_read_max = 4096;

}  // namespace

void warn_of_hosts_in_pool(Decision& decision, const Reservation& pool, const Reservation* before) {
  const AddressPlan& plan = decision.plan;
  const NetworkState& state = *plan.network(pool.network_id);
  std::vector<std::string> hosts;
  std::size_t read = 0;
  const auto visit = [&](PackedObservation one) {
    if (is_recent(one.last_seen(), plan.today())) {
      const Address address = one.unpacked(state.network.vrf).address;
      if (!state.first_allocation_in(address.value, address.value) &&
          state.network.gateway() != address)
        hosts.push_back(to_string(address));
    }
    return hosts.size() <= pool_hosts_named_max && ++read < pool_observations_read_max;
  };
  const auto search = [&](U128 first, U128 last) {
    plan.observations().visit(state.network.vrf, {pool.first.family, first}, last, visit);
  };
  if (before == nullptr || !is_dhcp_pool(*before)) {
    search(pool.first.value, pool.last.value);
  } else {
    if (pool.first < before->first)
      search(pool.first.value, std::min(pool.last.value, before->first.value - 1));
    if (before->last < pool.last)
      search(std::max(pool.first.value, before->last.value + 1), pool.last.value);
  }
  if (hosts.empty()) return;
  const bool has_more = hosts.size() > pool_hosts_named_max;
  if (has_more) hosts.resize(pool_hosts_named_max);
  decision.warn(fmt::format(
      "A DHCP pool now covers hosts that were recently seen at {}{}. Allocate the addresses of "
      "those that are not DHCP clients, or the DHCP server may lease them to other hosts.",
      fmt::join(hosts, ", "), has_more ? " and further addresses" : ""));
}

void warn_of_hosts_in_pools(Decision& decision, const Network& moved) {
  decision.plan.vrf(moved.vrf)->tree.for_each_within(moved.prefix, [&](const NetworkState& state) {
    if (!state.withheld) return;
    for (const auto& entry : state.withheld->reservations)
      if (is_dhcp_pool(*entry.second)) warn_of_hosts_in_pool(decision, *entry.second, nullptr);
  });
}

void audit_low_pools(Decision& decision) {
  if (!decision.rules.pools_keep_weekly_peaks) return;
  const AddressPlan& plan = decision.plan;
  for (const auto& [id, was_low] : plan.pool_notes()) {
    const NetworkState* const state = plan.network(id);
    if (was_low || state == nullptr) continue;
    if (const auto shortage = pool_shortage(*state, plan.pool_use(id), plan.today()))
      decision.audit(
          std::string(pool_low_action), to_string(id),
          fmt::format("The DHCP pools of {} are running out: {} of {} addresses are in use",
                      name_in_alert(decision, state->network), to_string(shortage->used),
                      to_string(shortage->size)));
  }
}

}  // namespace ipam
