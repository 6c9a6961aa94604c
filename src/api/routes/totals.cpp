// GET /stats/totals adds up the networks of each site, tenant or role.
#include <fmt/format.h>

#include <map>
#include <set>
#include <utility>

#include "api/capacity/host_network.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/core/steps/step_work.hpp"
#include "api/filter/candidates.hpp"
#include "api/filter/filter_parameters.hpp"
#include "api/query/pages.hpp"
#include "ipam/index/usage/usage_index.hpp"

namespace api {
namespace {

struct GroupTotals {
  std::uint64_t networks = 0;
  std::set<ipam::VlanId> vlans;
  ipam::U128 ipv4_total = 0;
  ipam::U128 ipv4_allocated = 0;
  ipam::U128 ipv4_available = 0;
  ipam::U128 ipv4_unassigned = 0;
  std::uint64_t ipv6_networks = 0;
  ipam::U128 ipv6_allocated = 0;

  void add(const ipam::StateMachine& state, const ipam::Network& network) {
    const ipam::NetworkStats stats = state.stats(network.id);
    ++networks;
    if (const ipam::Vlan* const vlan = state.catalog().vlan_of(network)) vlans.insert(vlan->id);
    if (network.prefix.base.family == ipam::Family::ipv6) {
      ++ipv6_networks;
      ipv6_allocated += stats.allocated;
      return;
    }
    const bool has_capacity = is_for_hosts(network, stats);
    ipv4_total += has_capacity ? stats.total : stats.allocated;
    ipv4_allocated += stats.allocated;
    if (has_capacity) ipv4_available += stats.available;
    if (network.status() != ipam::NetworkStatus::container) return;
    const ipam::SupplyUse subnets = state.usage().measure(network.id).subnets;
    ipv4_unassigned += subnets.size - subnets.used;
  }

  std::string text(std::string_view name) const {
    std::string item;
    JsonWriter json(item);
    json.begin_object();
    json.text("name", name);
    json.count("networks", networks);
    json.count("vlans", vlans.size());
    json.count("ipv4_total", ipv4_total);
    json.count("ipv4_allocated", ipv4_allocated);
    json.count("ipv4_available", ipv4_available);
    json.key("ipv4_used_percent");
    json.raw(ipv4_total == 0 ? "0" : utilization_percent(ipv4_total - ipv4_available, ipv4_total));
    json.count("ipv4_unassigned", ipv4_unassigned);
    json.count("ipv6_networks", ipv6_networks);
    json.count("ipv6_allocated", ipv6_allocated);
    json.end_object();
    return item;
  }
};

// Computes the totals. It reads the set of networks at one revision but uses their current
// statistics, like a network list with `stats=true`.
Task<http::Response> read_totals(Steps& steps, const std::string& key, Filter filter,
                                 const Caller& caller) {
  const PinnedPlan plan(steps);
  filter.resolve(plan.current());
  Candidates candidates(ipam::Table::networks, filter, caller.vrfs);
  // The key is (has no value, value), so the networks without a value come last.
  std::map<std::pair<bool, std::string>, GroupTotals> groups;
  for (std::uint64_t position = 1;;) {
    const ipam::StateMachine& state = plan.current();
    std::size_t visits = 0;
    bool is_paused = false;
    candidates.gather(state, state);
    candidates.visit<ipam::Network>(state, plan, position, [&](const ipam::Network& network) {
      position = network.id.value();
      is_paused = is_step_over(visits++, list_visits_max);
      if (is_paused) return false;
      if (!caller.may_see(network.vrf) || !filter.admits(network)) return true;
      const std::string* const value = ipam::find_value(ipam::metadata_of(network), key);
      const std::string name = value != nullptr ? *value : "";
      if (state.network(network.id) != nullptr) groups[{name.empty(), name}].add(state, network);
      return true;
    });
    if (!is_paused) break;
    co_await steps.yield();
  }
  ListBody body(plan.revision());
  for (std::size_t shown = 0; !groups.empty(); ++shown) {
    if (shown > 0 && shown % list_objects_max == 0) co_await body.end_step(steps);
    const auto group = groups.extract(groups.begin());
    body.add({}, group.mapped().text(group.key().second));
  }
  co_return body.finish();
}

Body list_totals(const Call& call) {
  const std::string key = call.query.text("by").value_or(std::string(ipam::site_key));
  if (key != ipam::site_key && key != ipam::tenant_key && key != ipam::role_key)
    return Answer{invalid_parameter(
        "by",
        fmt::format("the by parameter must be site, tenant or role, not {}", api::quoted(key)))};
  auto filter = read_filter(call.query.pairs(), call.catalog, ipam::Table::networks);
  if (!filter) return Answer{filter.error()};
  return Run{call.consistency, [key, filter = *filter, caller = call.caller](Steps& steps) {
               return read_totals(steps, key, filter, caller);
             }};
}

}  // namespace

Routes totals_routes() {
  using enum Problem;
  return {filtered({.method = http::Method::get,
                    .pattern = "/stats/totals",
                    .handler = list_totals,
                    .access = for_viewers,
                    .traits = Trait::reads_data,
                    .parameters = {"by"},
                    .group = "networks",
                    .summary = "Add up the networks and addresses of each site, tenant or role",
                    .returns = "[]Totals",
                    .problems = {invalid_parameter, invalid_cidr}},
                   {"vrf", "within", "tag", "description"})};
}

}  // namespace api
