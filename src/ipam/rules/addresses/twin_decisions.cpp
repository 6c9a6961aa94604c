#include "ipam/rules/addresses/twin_decisions.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <expected>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/ascii.hpp"
#include "base/try.hpp"
#include "ipam/rules/addresses/host_moves.hpp"
#include "ipam/rules/addresses/live_hosts.hpp"
#include "ipam/rules/addresses/placement.hpp"
#include "ipam/rules/addresses/twins.hpp"

namespace ipam {
namespace {

using TwinNetworks = std::vector<const Network*>;

std::string listed_prefixes(const TwinNetworks& networks) {
  std::vector<std::string> names;
  names.reserve(networks.size());
  for (const Network* const network : networks) names.push_back(to_string(network->prefix));
  return fmt::format("{}", fmt::join(names, ", "));
}

// Returns the twin network that the command names by an id, a CIDR or an address, or nullptr.
std::expected<const Network*, Error> named_twin_network(const AddressPlan& plan,
                                                        const Allocate& command,
                                                        const Network& home,
                                                        const TwinNetworks& twins) {
  const NetworkState* named = nullptr;
  std::string name;
  if (const auto* const prefix = std::get_if<Prefix>(&command.network)) {
    named = plan.network(home.vrf, *prefix);
    name = to_string(*prefix);
  } else if (const NetworkId id = std::get<NetworkId>(command.network)) {
    named = plan.network(id);
    name = named != nullptr ? to_string(named->network.prefix) : to_string(id);
  } else if (const std::optional<Address>& ip = command.options->ip) {
    named = plan.network_of(home.vrf, *ip);
    name = "the network of " + to_string(*ip);
  } else {
    return nullptr;
  }
  if (named != nullptr && std::ranges::contains(twins, &named->network)) return &named->network;
  return std::unexpected(
      Error{ErrorCode::no_twin_network,
            fmt::format("{} is not a twin network of {}: {}", name, to_string(home.prefix),
                        twins.empty() ? "put an IPv4 and an IPv6 network into one VLAN"
                                      : "choose " + listed_prefixes(twins))});
}

// `former` is the twin's old allocation if it moves. A local address then stays a local one.
std::expected<const Network*, Error> active_twin_network(const Network& home,
                                                         const TwinNetworks& twins,
                                                         PackedAllocation former) {
  TwinNetworks active = twins;
  std::erase_if(active, [](const Network* one) { return !hands_out_addresses(one->status()); });
  TwinNetworks fitting = active;
  std::erase_if(fitting, [former](const Network* one) {
    return former && is_unique_local(one->prefix.base) != is_unique_local(former.first());
  });
  if (fitting.size() == 1) return fitting.front();
  if (active.size() == 1) return active.front();
  const int version = home.prefix.base.family == Family::ipv4 ? 6 : 4;
  std::string detail = to_string(home.prefix);
  if (twins.empty())
    detail += fmt::format(
        " has no twin network: put it and an IPv{} network of its site and "
        "tenant into one VLAN",
        version);
  else if (active.empty())
    detail += " has no active twin network: make one of these active: " + listed_prefixes(twins);
  else
    detail += fmt::format(" has several active twin networks ({}): {}", listed_prefixes(active),
                          former ? "deprecate all but one, or move each address separately"
                                 : "choose one with the field twin");
  return std::unexpected(Error{ErrorCode::no_twin_network, std::move(detail)});
}

bool leaves_choice(const AllocateOptions& options) {
  return !options.ip && !options.reservation && !options.range_start && !options.range_end &&
         options.exclude.empty() && options.align == 1;
}

void add_omitted_values(const Allocation& half, Allocate& command, AllocateOptions& options) {
  if (command.hostname.empty()) command.hostname = half.hostname;
  if (command.description.empty()) command.description = half.description;
  if (command.tags.empty()) command.tags = half.tags;
  const AllocationExtras extras = half.extras.value_or_default();
  for (const Attribute& one : attributes)
    if ((options.*one.member).empty()) options.*one.member = extras.*one.member;
  for (const auto& entry : extras.metadata)
    if (!is_key_of_address(entry.first)) options.metadata.insert(entry);
}

// Returns the twin that a repeated request has already allocated, if there is one.
std::expected<std::optional<Allocation>, Error> existing_twin(TwinSearch& search,
                                                              const Allocation& half,
                                                              const Network* named) {
  std::vector<Allocation> namesakes = search.namesakes_of(half);
  std::erase_if(namesakes, [named](const Allocation& one) {
    return named != nullptr && one.network_id != named->id;
  });
  for (const Allocation& one : namesakes)
    if (are_twins(half, one)) return one;
  if (namesakes.empty()) return std::nullopt;
  return std::unexpected(Error{
      ErrorCode::hostname_in_use,
      fmt::format("nothing was allocated, because {} ({}) has the hostname {} but another MAC "
                  "address, owner or tenant: correct or release that allocation",
                  to_string(namesakes.front().first), to_string(namesakes.front().id),
                  half.hostname)});
}

// Returns the ordinary command, which names its network.
std::expected<Allocate, Error> command_for_twin(Decision& decision, TwinSearch& search,
                                                Allocate command, const Allocation& half) {
  const Network& home = decision.plan.network(half.network_id)->network;
  const TwinNetworks& twins = search.networks_of(home);
  TRY(const Network* network, named_twin_network(decision.plan, command, home, twins));
  AllocateOptions options = *command.options;
  options.twin_of = {};
  const PackedAllocation former = moving_host(decision);
  if (!former && !command.ttl_seconds && !options.expires_at) options.expires_at = half.expires_at;
  std::optional<Allocation> existing;
  if (options.reuses) {
    TRY(existing, existing_twin(search, half, network));
  }
  if (existing) {
    network = &decision.plan.network(existing->network_id)->network;
  } else if (network == nullptr) {
    TRY(network, active_twin_network(home, twins, former));
  }
  if (!former && !existing) {
    add_omitted_values(half, command, options);
    Allocation wanted;
    wanted.extras.set(options);
    if (!base::equal_ignoring_case(command.hostname, half.hostname) || !are_twins(half, wanted))
      return std::unexpected(
          Error{ErrorCode::invalid_argument,
                fmt::format(
                    "a twin of {} needs its hostname, and its MAC address or its owner and tenant",
                    to_string(half.first))});
    if (options.metadata.size() > metadata_entries_max)
      return std::unexpected(
          Error{ErrorCode::invalid_argument, "the twin would have too many metadata entries"});
    options.reuses = false;
  }
  command.network = network->id;
  command.options.set(std::move(options));
  return command;
}

}  // namespace

Outcome allocate_twin(Decision& decision, const Allocate& command) {
  AddressPlan& plan = decision.plan;
  const AllocationId id = command.options->twin_of;
  if (!plan.allocation(id))
    return Error{ErrorCode::allocation_not_found, "allocation not found: " + to_string(id)};
  const Allocation half = plan.allocation(id).unpacked();
  if (half.hostname.empty() || half.first != half.last)
    return Error{ErrorCode::invalid_argument,
                 "only a single address with a hostname can have a twin"};
  TwinSearch search(plan);
  auto plain = command_for_twin(decision, search, command, half);
  plan.note_steps(search.steps());
  if (!plain) return plain.error();

  const NetworkState& state = *plan.network(std::get<NetworkId>(plain->network));
  AllocateOptions options = plain->options.value_or_default();
  if (half.first.family != Family::ipv4 || options.reuses || !leaves_choice(options) ||
      strategy_of(state.network, options) != Strategy::first)
    return decision.decide(*plain);
  const Prefix& prefix = state.network.prefix;
  const Address mirror =
      mirror_of(half.first, plan.network(half.network_id)->network.prefix.length, prefix);
  const bool is_free =
      prefix.contains(mirror) && choosable(decision, state).is_free(mirror.value, mirror.value);
  if (is_free) {
    options.ip = mirror;
    options.strategy.reset();
    plain->options.set(std::move(options));
  }
  Outcome outcome = decision.decide(*plain);
  if (const auto* const twin = std::get_if<Allocation>(&outcome); twin != nullptr && !is_free)
    decision.warn(
        {fmt::format("{} is not available in {}, so the twin of {} gets {}.", to_string(mirror),
                     to_string(prefix), to_string(half.first), to_string(twin->first)),
         "TWIN_NOT_MIRRORED"});
  return outcome;
}

}  // namespace ipam
