#include "ipam/rules/imports/divided_lans.hpp"

#include <fmt/format.h>

#include <map>

#include "ipam/rules/addresses/selection.hpp"
#include "ipam/rules/limits.hpp"

namespace ipam {

DividedLans::DividedLans(const Decision& decision, const Import& command) : plan_(decision.plan) {
  if (!decision.rules.imports_respect_hosts_and_lans) return;
  std::map<NetworkId, bool> are_lans;  // is_lan() may read all reservations of a network.
  for (std::uint32_t row = 0; row < command.rows.size(); ++row) {
    const CommandBody& body = command.rows[row].body;
    const auto* const subnet = std::get_if<CreateNetwork>(&body);
    if (subnet == nullptr || check_limits(body, decision.version)) continue;
    if (!command.terms.empty() && (command.terms[row].stamp || command.terms[row].netbox_id))
      continue;
    const VrfState* const vrf = plan_.vrf(subnet->vrf);
    if (vrf == nullptr || plan_.network(vrf->vrf.id, subnet->prefix) != nullptr) continue;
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
}

}  // namespace ipam
