#include "cni/operations.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/try.hpp"
#include "cni/attachment.hpp"
#include "cni/output.hpp"

namespace cni {
namespace {

const Allocation* allocation_in(const std::vector<Allocation>& held, const Network& network) {
  const auto found = std::ranges::find(held, network.id, &Allocation::network_id);
  return found != held.end() ? &*found : nullptr;
}

// ---- ADD ----

// Looks up the configured network. If the configured CIDR no longer exists, the network may have
// been resized. A repeated ADD then uses the network of the address that the attachment already
// holds in that CIDR.
Result<Network> find_network(const Call& call, const NetworkConfig& config, PlanClient& client) {
  auto network = client.network(config);
  const auto prefix = ipam::parse_prefix(config.name);
  if (network || !is_missing(network.error()) || !prefix) return network;
  TRY(const auto held, client.allocations_of(call.config.owner_of(call.attachment)));
  for (const Allocation& one : held)
    if (prefix->contains(one.address)) return client.network({one.network_id, "", config.gateway});
  return network;
}

Done check_networks(const Call& call, const std::vector<Network>& networks) {
  std::set<std::string> ids;
  std::set<ipam::Family> families;
  for (const Network& network : networks) {
    const auto invalid = [&network](std::string_view problem, std::string details) {
      return std::unexpected(Error{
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
  return {};
}

// Assigns each requested address to a network that contains it. The result has one element for each
// network, which is nullopt if no address was requested in that network.
Result<std::vector<std::optional<ipam::Address>>> match_requested(
    const Call& call, const std::vector<Network>& networks) {
  std::vector<std::optional<ipam::Address>> matched(networks.size());
  for (const ipam::Address& address : call.requested) {
    std::size_t at = 0;
    while (at < networks.size() && (matched[at] || !networks[at].prefix.contains(address))) ++at;
    const std::string text = "the requested address " + ipam::to_string(address);
    if (at == networks.size())
      return std::unexpected(
          Error{Code::invalid_configuration, text + " matches no network",
                "Request at most one address from each network of ipam.networks."});
    if (networks[at].gateway == address)
      return std::unexpected(
          Error{Code::address_unavailable, text + " is the gateway", "Request another address."});
    matched[at] = address;
  }
  return matched;
}

// Returns the allocations that an earlier ADD made for this attachment, and updates them so that
// garbage collection does not release them. An allocation that has just been released or has just
// expired is omitted.
Result<std::vector<Allocation>> take_again(const Call& call, const std::vector<Network>& networks,
                                           PlanClient& client) {
  TRY(const auto found, client.allocations_in(networks, call.config.owner_of(call.attachment)));
  std::vector<Allocation> held;
  for (const Allocation& one : found) {
    Done done = client.mark_added(one);
    if (done) done = keep(one, call.config.ttl_seconds, client);
    if (done)
      held.push_back(one);
    else if (!has_ended(done.error()))
      return std::unexpected(done.error());
  }
  return held;
}

// Performs ADD and returns the CNI result. A repeated ADD returns the addresses that the attachment
// already has.
Result<std::string> add(const Call& call, PlanClient& client) {
  std::vector<Network> networks;
  for (const NetworkConfig& config : call.config.networks) {
    TRY(auto network, find_network(call, config, client));
    networks.push_back(std::move(network));
  }
  TRY_VOID(check_networks(call, networks));
  TRY(const auto requested, match_requested(call, networks));
  TRY(auto held, take_again(call, networks, client));
  json::array requests;
  for (std::size_t i = 0; i < networks.size(); ++i) {
    const std::optional<ipam::Address>& wanted = requested[i];
    const Allocation* const existing = allocation_in(held, networks[i]);
    if (existing == nullptr) {
      TRY(auto request, allocation_request(call, networks[i], wanted, client));
      requests.emplace_back(std::move(request));
    } else if (wanted && *wanted != existing->address) {
      return std::unexpected(
          Error{Code::address_unavailable,
                "the attachment already has " + ipam::to_string(existing->address),
                "Call DEL before you request another address."});
    }
  }
  if (!requests.empty()) {
    TRY(const auto made, allocate(std::move(requests), client));
    held.append_range(made);
  }
  std::vector<Assignment> assignments;
  for (const Network& network : networks) {
    const Allocation* const allocation = allocation_in(held, network);
    if (allocation == nullptr)
      return std::unexpected(Error{Code::internal, "ipam returned no address for " + network.id});
    assignments.push_back({allocation->address, network.prefix.length, network.gateway});
  }
  return result_json(call, assignments);
}

// ---- DEL and GC ----

// Calls `step` for every allocation, even after a failure, and returns the first error.
Done for_all(const std::vector<Allocation>& allocations, const auto& step) {
  Done result = {};
  for (const Allocation& allocation : allocations)
    if (Done done = step(allocation); !done && result) result = std::move(done);
  return result;
}

Done del(const Call& call, PlanClient& client) {
  TRY(const auto held, client.allocations_of(call.config.owner_of(call.attachment)));
  return for_all(held, [&client](const Allocation& one) { return client.release(one); });
}

Done collect_garbage(const Call& call, PlanClient& client) {
  if (!call.valid) return {};
  std::set<std::string> owners;
  for (const Attachment& attachment : *call.valid) owners.insert(call.config.owner_of(attachment));
  TRY(const auto held, client.allocations_with_prefix(call.config.owner_prefix()));
  const auto networks = look_up(call.config.networks, client);
  return for_all(held, [&](const Allocation& one) -> Done {
    if (owners.contains(one.owner)) return keep(one, call.config.ttl_seconds, client);
    if (!networks) return std::unexpected(networks.error());
    TRY(const auto is_own, is_in_their_vrfs(*networks, one, client));
    return is_own ? client.release(one) : Done();
  });
}

// ---- CHECK and STATUS ----

Done check(const Call& call, PlanClient& client) {
  TRY(const auto held, client.allocations_of(call.config.owner_of(call.attachment)));
  const auto lost = [](const std::string& what) {
    return std::unexpected(
        Error{Code::check_failed, "the attachment does not hold " + what,
              "The address was released or has expired. Restart the container."});
  };
  for (const ipam::Address& address : call.previous) {
    if (std::ranges::contains(held, address, &Allocation::address)) continue;
    TRY(const auto is_own, is_from_plugin(call.config, call.previous.size(), address, client));
    if (is_own) return lost(ipam::to_string(address));
  }
  if (held.empty()) return lost("an address");
  return for_all(held,
                 [&](const Allocation& one) { return keep(one, call.config.ttl_seconds, client); });
}

Done status(const Call& call, PlanClient& client) {
  if (!call.config.status_asks_server) return {};
  for (const NetworkConfig& network : call.config.networks) {
    TRY(const auto is_full, client.is_full(network));
    const std::string range = network.reservation.empty()
                                  ? "the network "
                                  : "the reservation " + network.reservation + " of ";
    if (is_full)
      return std::unexpected(
          Error{Code::not_available, range + network.name + " is full",
                "Run `ipam cni gc` on the nodes, or enlarge the network or range."});
  }
  return {};
}

}  // namespace

Result<std::string> perform(const Call& call, PlanClient& client) {
  Done done = {};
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
  return std::unexpected(done.error());
}

}  // namespace cni
