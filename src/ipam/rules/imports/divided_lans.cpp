#include "ipam/rules/imports/divided_lans.hpp"

#include <fmt/format.h>

#include <map>
#include <set>

#include "ipam/model/imports/row_hints.hpp"
#include "ipam/rules/addresses/selection.hpp"
#include "ipam/rules/limits.hpp"
#include "ipam/rules/networks/nesting.hpp"

namespace ipam {

bool repeats_hierarchy(const Rules& rules, const RowTerms& terms) {
  return terms.stamp || terms.netbox_id ||
         (rules.nesting_is_decided && hints_of(terms).is_from_other_ipam);
}

DividedLans::DividedLans(const Decision& decision, const Import& command) : plan_(decision.plan) {
  if (!decision.rules.imports_respect_hosts_and_lans) return;
  std::map<NetworkId, bool> are_lans;           // is_lan() may read all reservations of a network.
  std::set<std::pair<VrfId, Prefix>> searched;  // A file may repeat a large block many times.
  for (std::uint32_t row = 0; row < command.rows.size(); ++row) {
    const CommandBody& body = command.rows[row].body;
    const auto* const subnet = std::get_if<CreateNetwork>(&body);
    if (subnet == nullptr || !check_limits(body, decision.version)) continue;
    if (!command.terms.empty() && repeats_hierarchy(decision.rules, command.terms[row])) continue;
    const VrfState* const vrf = plan_.vrf(subnet->vrf);
    if (vrf == nullptr || plan_.network(vrf->vrf.id, subnet->prefix) != nullptr) continue;
    if (decision.rules.nesting_is_decided && subnet->extras &&
        searched.emplace(vrf->vrf.id, subnet->prefix).second) {
      Network outer;
      outer.prefix = subnet->prefix;
      outer.vrf = vrf->vrf.id;
      outer.extras = subnet->extras;
      if (const Network* const lan = contradicted_lan_in(plan_, outer))
        enclosures_.push_back({row, subnet->prefix, lan->id});
    }
    const NetworkState* const parent = plan_.parent_of(vrf->vrf.id, subnet->prefix);
    if (parent == nullptr) continue;
    const auto [known, is_new] = are_lans.try_emplace(parent->network.id);
    if (is_new) known->second = is_lan(*parent);
    if (known->second) divisions_.push_back({row, subnet->prefix, parent->network.id});
  }
}

void DividedLans::warn(ImportReport& report) const {
  for (const auto& [row, subnet, id] : divisions_) {
    const NetworkState* const lan = plan_.network(id);
    const Network& network = lan->network;
    // The row may have been refused, lie in another new subnet, or follow a change of the status.
    if (plan_.network(network.vrf, subnet) == nullptr ||
        plan_.parent_of(network.vrf, subnet) != lan || network.status() == NetworkStatus::container)
      continue;
    report.warnings.push_back(
        {.row = row,
         .detail = fmt::format("{0} divides the LAN {1} and takes over its hosts in that range: "
                               "import the row into another VRF, or give {1} the status container "
                               "if it is meant to be divided",
                               to_string(subnet), to_string(network.prefix)),
         .concern = RowConcern::replaces});
  }
  for (const auto& [row, prefix, id] : enclosures_) {
    const Network& lan = plan_.network(id)->network;
    const NetworkState* const outer = plan_.network(lan.vrf, prefix);
    if (outer == nullptr || outer->network.status() == NetworkStatus::container) continue;
    report.warnings.push_back(
        {.row = row,
         .detail = fmt::format("{0} covers the LAN {1}, which has another gateway, VLAN or tenant: "
                               "correct the CIDR, or give {0} the status container if it only "
                               "groups subnets",
                               to_string(prefix), to_string(lan.prefix)),
         .concern = RowConcern::replaces});
  }
}

}  // namespace ipam
