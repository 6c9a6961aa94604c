#include "api/query/network_name.hpp"

#include <fmt/format.h>

#include "api/core/problems.hpp"

namespace api {

std::expected<NetworkName, http::Response> NetworkName::read(const Call& call) {
  NetworkName name;
  name.caller_ = call.caller;
  name.id_ = ipam::parse_network_id(call.id);
  if (!name.id_) return std::unexpected(network_not_found(call.id));
  return name;
}

std::expected<const ipam::Network*, http::Response> NetworkName::find(
    const ipam::StateMachine& plan, std::string_view vrf_source,
    std::optional<std::uint32_t> operation) const {
  if (id_) {
    if (const ipam::Network* const network = caller_.network(plan, *id_)) return network;
    return std::unexpected(network_not_found(ipam::to_string(*id_)));
  }
  std::vector<const ipam::Network*> found;
  const auto look_in = [&](const ipam::Vrf& vrf) {
    const ipam::Network* const network = plan.network(prefix_, vrf.id);
    if (network != nullptr && caller_.may_see(vrf.id)) found.push_back(network);
  };
  if (vrf_) {
    const ipam::Vrf* const vrf = plan.vrf(*vrf_);
    const bool is_known = vrf != nullptr && caller_.may_see(vrf->id);
    if (!is_known && !operation) return std::unexpected(vrf_not_found(*vrf_));
    if (is_known) look_in(*vrf);
  } else {
    plan.for_each_vrf(look_in);
  }
  if (found.size() == 1) return found.front();
  const std::string cidr = ipam::to_string(prefix_);
  if (found.empty())
    return std::unexpected(
        problem(Problem::network_not_found, "network not found: " + cidr, operation));
  const std::string detail = fmt::format(
      "{} VRFs have the network {}. Two of these VRFs are {} and {}: choose one with {}",
      found.size(), cidr, quoted(plan.vrf(found[0]->vrf)->name),
      quoted(plan.vrf(found[1]->vrf)->name), vrf_source);
  return std::unexpected(problem(Problem::invalid_parameter, detail, operation));
}

}  // namespace api
