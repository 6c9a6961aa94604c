// Handles the reads that finish in one step, which return a single object or the free space in a
// prefix.
#include <fmt/format.h>

#include "api/core/render.hpp"
#include "netbox/core/handlers.hpp"
#include "netbox/core/page.hpp"

namespace netbox {
namespace {

using FindFree = std::vector<std::string>(const ipam::StateMachine&, const ipam::Network&,
                                          std::size_t limit);

std::vector<std::string> free_ips(const ipam::StateMachine& state, const ipam::Network& network,
                                  std::size_t limit) {
  std::vector<std::string> texts;
  if (!ipam::hands_out_addresses(network.status())) return texts;
  for (const ipam::Address& address : state.free_addresses(network.id, limit))
    texts.push_back(fmt::format("{}/{}", ipam::to_string(address), network.prefix.length));
  return texts;
}

std::vector<std::string> free_prefixes(const ipam::StateMachine& state,
                                       const ipam::Network& network, std::size_t limit) {
  std::vector<std::string> texts;
  if (!ipam::hands_out_blocks(network.status())) return texts;
  for (const ipam::Prefix& block : state.free_blocks(network.id, std::nullopt, limit))
    texts.push_back(ipam::to_string(block));
  return texts;
}

api::Body list_free(const api::Call& call, FindFree* find, const char* field,
                    std::uint64_t limit_otherwise) {
  const auto limit = read_limit(call.query, limit_otherwise);
  if (!limit) return api::Answer{limit.error()};
  auto render = [find, field, limit = *limit, id = id_of(call), caller = call.caller,
                 display = Display(call)](const ipam::StateMachine& state) {
    const ipam::Network* const network = caller.network(state, ipam::NetworkId(id));
    if (network == nullptr) return not_found("prefix", id);
    const json::value vrf = display.nested_vrf(state, network->vrf);
    const int family = static_cast<int>(network->prefix.base.family);
    json::array all;
    for (const std::string& text : find(state, *network, limit))
      all.push_back(json::object{{"family", family}, {field, text}, {"vrf", vrf}});
    return answer(200, std::move(all));
  };
  return api::Read{call.consistency, std::move(render)};
}

}  // namespace

api::Body list_available_ips(const api::Call& call) {
  return list_free(call, free_ips, "address", results_default);
}

api::Body list_available_prefixes(const api::Call& call) {
  return list_free(call, free_prefixes, "prefix", results_max);
}

api::Body get_prefix(const api::Call& call) {
  auto render = [id = id_of(call), caller = call.caller,
                 display = Display(call)](const ipam::StateMachine& state) {
    const ipam::Network* const network = caller.network(state, ipam::NetworkId(id));
    if (network == nullptr) return not_found("prefix", id);
    return api::with_entity_tag(answer(200, display.prefix(state, *network)), network->revision);
  };
  return api::Read{call.consistency, std::move(render)};
}

api::Body get_address(const api::Call& call) {
  auto render = [id = id_of(call), caller = call.caller,
                 display = Display(call)](const ipam::StateMachine& state) {
    const auto held = find_address(state, caller, id);
    if (!held) return not_found("IP address", id);
    return api::with_entity_tag(answer(200, display.address(state, *held)), held->revision);
  };
  return api::Read{call.consistency, std::move(render)};
}

api::Body get_vrf(const api::Call& call) {
  auto render = [id = ipam::VrfId(id_of(call)), caller = call.caller,
                 display = Display(call)](const ipam::StateMachine& state) {
    const ipam::Vrf* const vrf = state.vrf(id);
    if (!vrf || id == ipam::vrf_default || !caller.may_see(id)) return not_found("VRF", id.value());
    return api::with_entity_tag(answer(200, display.vrf(state, *vrf)), vrf->revision);
  };
  return api::Read{call.consistency, std::move(render)};
}

}  // namespace netbox
