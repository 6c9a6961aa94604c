#include "cni/attachment.hpp"

#include <algorithm>

#include "base/try.hpp"

namespace cni {
namespace {

constexpr std::int64_t fresh_lease_percent_min = 90;
// The server's time comes from the Date header, which has whole seconds and may be cached for
// another one. A lease can therefore seem this much longer than it is.
constexpr std::int64_t date_lag_ms_max = 2000;

// A lease that outlasts the TTL is not fresh, so that a reduced TTL takes effect.
bool is_fresh_lease(std::int64_t remaining_ms, std::uint64_t ttl_seconds) {
  const std::int64_t ttl_ms = static_cast<std::int64_t>(ttl_seconds) * 1000;
  const std::int64_t certain_ms = remaining_ms - date_lag_ms_max;
  return certain_ms >= ttl_ms / 100 * fresh_lease_percent_min && certain_ms <= ttl_ms;
}

bool is_quarantined(const Error& error) { return error.reason == "ADDRESS_IN_QUARANTINE"; }

// Rewrites a request for a specific address so that it uses the sticky strategy. That strategy
// takes an address out of quarantine only if the requesting owner was the address's last holder.
// The `force` flag is unsuitable, because it also takes addresses that another owner held last.
void ask_as_last_holder(json::object& request) {
  const std::string address = string_of(member(request, "ip"));
  // That strategy chooses no address of a reservation.
  if (address.empty() || request.contains("override")) return;
  request.erase("ip");
  request["strategy"] = "sticky";
  request["range_start"] = address;
  request["range_end"] = address;
}

Done limit_to_reservation(json::object& request, const Network& network,
                          const std::optional<ipam::Address>& requested, PlanClient& client) {
  TRY(const auto reservation, client.reservation_of(network));
  if (!requested)
    request["reservation_id"] = reservation.id;
  else if (reservation.contains(*requested))
    request["override"].emplace_array().emplace_back("reservation");
  else
    return std::unexpected(Error{Code::invalid_configuration,
                                 "the address " + ipam::to_string(*requested) +
                                     " lies outside the reservation " + reservation.id,
                                 "Request an address of that reservation."});
  return {};
}

}  // namespace

Result<json::object> allocation_request(const Call& call, const Network& network,
                                        const std::optional<ipam::Address>& requested,
                                        PlanClient& client) {
  json::object request{{"network_id", network.id},
                       {"owner", call.config.owner_of(call.attachment)}};
  if (!call.pod.empty()) request["hostname"] = call.pod;
  if (!call.metadata.empty()) request["metadata"] = call.metadata;
  if (call.config.ttl_seconds) request["ttl"] = *call.config.ttl_seconds;
  if (requested) request["ip"] = ipam::to_string(*requested);
  if (!network.reservation.empty())
    TRY_VOID(limit_to_reservation(request, network, requested, client));
  else if (!requested && network.gateway && network.prefix.contains(*network.gateway))
    request["exclude"].emplace_array().emplace_back(ipam::to_string(*network.gateway));
  return request;
}

Result<std::vector<Allocation>> allocate(json::array requests, PlanClient& client) {
  auto made = client.allocate(requests);
  if (made || !is_quarantined(made.error())) return made;
  for (json::value& request : requests) ask_as_last_holder(request.as_object());
  auto again = client.allocate(std::move(requests));
  if (!again && again.error().code == Code::network_full) return made;
  return again;
}

Done preview(json::object request, PlanClient& client) {
  Done done = client.preview(request);
  if (done || !is_quarantined(done.error())) return done;
  ask_as_last_holder(request);
  Done again = client.preview(std::move(request));
  if (!again && again.error().code == Code::network_full) return done;
  return again;
}

Done keep(const Allocation& allocation, std::optional<std::uint64_t> ttl_seconds,
          PlanClient& client) {
  if (!allocation.remaining_ms) return {};
  if (ttl_seconds && is_fresh_lease(*allocation.remaining_ms, *ttl_seconds)) return {};
  return client.renew(allocation, ttl_seconds);
}

Result<bool> is_from_plugin(const Config& config, std::size_t address_count,
                            const ipam::Address& address, PlanClient& client) {
  // This plugin returns one address for each configured network. If the CNI result has no more
  // addresses than there are networks, all of them came from this plugin.
  if (address_count <= config.networks.size()) return true;
  for (const NetworkConfig& one : config.networks) {
    if (const auto prefix = ipam::parse_prefix(one.name)) {
      if (prefix->contains(address)) return true;
      continue;
    }
    TRY(const auto network, client.network(one));
    if (network.prefix.contains(address)) return true;
  }
  return false;
}

Result<ConfiguredNetworks> look_up(const std::vector<NetworkConfig>& configs, PlanClient& client) {
  ConfiguredNetworks networks;
  for (const NetworkConfig& config : configs) {
    auto network = client.network(config);
    if (network)
      networks.found.push_back(*std::move(network));
    else if (is_missing(network.error()))
      networks.missing.push_back(config);
    else
      return std::unexpected(network.error());
  }
  return networks;
}

bool may_be_in_vrf_of(const std::vector<NetworkConfig>& configs, const Network& network) {
  return std::ranges::any_of(configs, [&network](const NetworkConfig& config) {
    return config.vrf.empty() || config.vrf == network.vrf || config.vrf == network.vrf_id;
  });
}

Result<bool> is_in_their_vrfs(const ConfiguredNetworks& networks, const Allocation& allocation,
                              PlanClient& client) {
  const std::vector<Network>& found = networks.found;
  if (std::ranges::contains(found, allocation.network_id, &Network::id)) return true;
  TRY(const auto own, client.network({allocation.network_id, "", std::nullopt}));
  return std::ranges::contains(found, own.vrf, &Network::vrf) ||
         may_be_in_vrf_of(networks.missing, own);
}

}  // namespace cni
