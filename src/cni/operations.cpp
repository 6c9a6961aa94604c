#include "cni/operations.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "cni/output.hpp"

namespace cni {
namespace {

enum class IfMissing : std::uint8_t { fail, skip };

Result<std::vector<Network>> find_networks(const Config& config, PlanClient& client,
                                           IfMissing if_missing) {
  std::vector<Network> networks;
  for (const NetworkConfig& one : config.networks) {
    auto network = client.network(one);
    if (network)
      networks.push_back(*std::move(network));
    else if (if_missing == IfMissing::fail || !is_missing(network.error()))
      return base::fail(network.error());
  }
  return networks;
}

const Allocation* allocation_in(const std::vector<Allocation>& held, const Network& network) {
  const auto found = std::ranges::find(held, network.id, &Allocation::network_id);
  return found != held.end() ? &*found : nullptr;
}

// ---- ADD ----

Done check_networks(const Call& call, const std::vector<Network>& networks) {
  std::set<std::string> ids;
  std::set<ipam::Family> families;
  for (const Network& network : networks) {
    const auto invalid = [&network](std::string_view problem, std::string details) {
      return base::fail(Error{
          Code::invalid_configuration,
          fmt::format("the network {} {}", ipam::to_string(network.prefix), problem),
          std::move(details)});
    };
    const ipam::Family family = network.prefix.base.family;
    if (!ids.insert(network.id).second)
      return invalid("is listed twice", "Remove one entry from ipam.networks.");
    if (!families.insert(family).second && call.version < "0.3.0")
      return invalid("is the second one of its address family", "Use cniVersion 0.3.0 or later.");
    if (network.gateway && network.gateway->family != family)
      return invalid("has a gateway of the other address family", "Correct ipam.networks.");
    if (call.needs_gateway && !network.gateway)
      return invalid("has no gateway, but isGateway or isDefaultGateway is set",
                     "Set the gateway of the network in ipam, so that no container gets the "
                     "address of the bridge.");
  }
  return base::Ok{};
}

// Returns the requested address of each network.
Result<std::vector<std::optional<ipam::Address>>> match_requested(
    const Call& call, const std::vector<Network>& networks) {
  std::vector<std::optional<ipam::Address>> matched(networks.size());
  for (const ipam::Address& address : call.requested) {
    std::size_t at = 0;
    while (at < networks.size() && (matched[at] || !networks[at].prefix.contains(address))) ++at;
    const std::string text = "the requested address " + ipam::to_string(address);
    if (at == networks.size())
      return base::fail(Error{Code::invalid_configuration, text + " matches no network",
                              "Request at most one address from each network of ipam.networks."});
    if (networks[at].gateway == address)
      return base::fail(Error{Code::address_unavailable, text + " is the gateway",
                              "Request another address."});
    matched[at] = address;
  }
  return matched;
}

json::object allocation_request(const Call& call, const Network& network,
                                const std::optional<ipam::Address>& requested) {
  json::object request{{"op", "allocation.create"},
                       {"network_id", network.id},
                       {"owner", call.config.owner_of(call.attachment)}};
  if (!call.pod.empty()) request["hostname"] = call.pod;
  if (!call.metadata.empty()) request["metadata"] = call.metadata;
  if (call.config.ttl_seconds) request["ttl"] = *call.config.ttl_seconds;
  if (requested)
    request["ip"] = ipam::to_string(*requested);
  else if (network.gateway && network.prefix.contains(*network.gateway))
    request["exclude"].emplace_array().emplace_back(ipam::to_string(*network.gateway));
  return request;
}

// A repeated ADD gets the addresses that the attachment already has.
Result<std::string> add(const Call& call, PlanClient& client) {
  const auto networks = find_networks(call.config, client, IfMissing::fail);
  if (!networks) return base::fail(networks.error());
  if (auto done = check_networks(call, *networks); !done) return base::fail(done.error());
  const auto requested = match_requested(call, *networks);
  if (!requested) return base::fail(requested.error());
  auto held = client.allocations(*networks, "owner", call.config.owner_of(call.attachment));
  if (!held) return base::fail(held.error());
  json::array operations;
  for (std::size_t i = 0; i < networks->size(); ++i) {
    const std::optional<ipam::Address>& wanted = (*requested)[i];
    const Allocation* const existing = allocation_in(*held, (*networks)[i]);
    if (existing == nullptr)
      operations.emplace_back(allocation_request(call, (*networks)[i], wanted));
    else if (wanted && *wanted != existing->address)
      return base::fail(Error{Code::address_unavailable,
                              "the attachment already has " + ipam::to_string(existing->address),
                              "Call DEL before you request another address."});
    else if (auto kept = keep(call.config, *existing, client); !kept)
      return base::fail(kept.error());
  }
  if (!operations.empty()) {
    const auto made = client.allocate(std::move(operations));
    if (!made) return base::fail(made.error());
    held->insert(held->end(), made->begin(), made->end());
  }
  std::vector<Assignment> assignments;
  for (const Network& network : *networks) {
    const Allocation* const allocation = allocation_in(*held, network);
    if (allocation == nullptr)
      return base::fail(Error{Code::internal, "ipam returned no address for " + network.id});
    assignments.push_back({allocation->address, network.prefix.length, network.gateway});
  }
  return result_json(call, assignments);
}

// ---- DEL and GC ----

// Performs every step, and returns the first error.
Done for_all(const std::vector<Allocation>& allocations, const auto& step) {
  Done result = base::Ok{};
  for (const Allocation& allocation : allocations)
    if (Done done = step(allocation); !done && result) result = std::move(done);
  return result;
}

// prevResult also finds an address whose network has since been removed from the configuration.
Done del(const Call& call, PlanClient& client) {
  const auto networks = find_networks(call.config, client, IfMissing::skip);
  if (!networks) return base::fail(networks.error());
  const std::string owner = call.config.owner_of(call.attachment);
  auto held = client.allocations(*networks, "owner", owner);
  if (!held) return base::fail(held.error());
  std::set<std::string> vrfs;
  for (const Network& network : *networks) vrfs.insert(network.vrf);
  for (const ipam::Address& address : call.previous) {
    if (std::ranges::find(*held, address, &Allocation::address) != held->end()) continue;
    for (const std::string& vrf : vrfs) {
      const auto found = client.holder_of(address, vrf);
      if (!found) return base::fail(found.error());
      const std::optional<Allocation>& holder = *found;
      if (holder && holder->owner == owner) held->push_back(*holder);
    }
  }
  return for_all(*held, [&client](const Allocation& one) { return client.release(one); });
}

Done collect_garbage(const Call& call, PlanClient& client) {
  if (!call.valid) return base::Ok{};
  std::set<std::string> owners;
  for (const Attachment& attachment : *call.valid) owners.insert(call.config.owner_of(attachment));
  const auto held = allocations_of_node(call.config, client);
  if (!held) return base::fail(held.error());
  return for_all(*held, [&](const Allocation& one) {
    return owners.contains(one.owner) ? keep(call.config, one, client) : client.release(one);
  });
}

// ---- CHECK and STATUS ----

Done check(const Call& call, PlanClient& client) {
  const auto networks = find_networks(call.config, client, IfMissing::fail);
  if (!networks) return base::fail(networks.error());
  const auto held = client.allocations(*networks, "owner", call.config.owner_of(call.attachment));
  if (!held) return base::fail(held.error());
  const auto lost = [](const std::string& what) {
    return base::fail(Error{Code::check_failed, "the attachment does not hold " + what,
                            "The address was released or has expired. Restart the container."});
  };
  for (const Network& network : *networks) {
    // Other plugins of the chain may have added addresses from other networks.
    for (const ipam::Address& address : call.previous)
      if (network.prefix.contains(address) &&
          std::ranges::find(*held, address, &Allocation::address) == held->end())
        return lost(ipam::to_string(address));
    if (allocation_in(*held, network) == nullptr)
      return lost("an address in " + ipam::to_string(network.prefix));
  }
  return for_all(*held, [&](const Allocation& one) { return keep(call.config, one, client); });
}

Done status(const Call& call, PlanClient& client) {
  if (!call.config.status_asks_server) return base::Ok{};
  for (const NetworkConfig& network : call.config.networks) {
    const auto is_full = client.is_full(network);
    if (!is_full) return base::fail(is_full.error());
    if (*is_full)
      return base::fail(Error{Code::not_available, "the network " + network.name + " is full",
                              "Run `ipam cni gc` on the nodes, or enlarge the network."});
  }
  return base::Ok{};
}

}  // namespace

Result<std::vector<Allocation>> allocations_of_node(const Config& config, PlanClient& client) {
  const auto networks = find_networks(config, client, IfMissing::skip);
  if (!networks) return base::fail(networks.error());
  return client.allocations(*networks, "owner_prefix", config.owner_prefix());
}

Done keep(const Config& config, const Allocation& allocation, PlanClient& client) {
  if (!config.ttl_seconds) return base::Ok{};
  return client.renew(allocation, *config.ttl_seconds);
}

Result<std::string> perform(const Call& call, PlanClient& client) {
  Done done = base::Ok{};
  switch (call.verb) {
    case Verb::add: return add(call, client);
    case Verb::del: done = del(call, client); break;
    case Verb::check: done = check(call, client); break;
    case Verb::status: done = status(call, client); break;
    case Verb::gc: done = collect_garbage(call, client); break;
  }
  if (done || (call.verb == Verb::del && call.config.is_del_best_effort &&
               done.error().code == Code::try_again_later))
    return std::string();
  return base::fail(done.error());
}

}  // namespace cni
