#include "cli/support/lookup.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

#include "base/shell_quoting.hpp"
#include "base/text.hpp"
#include "base/try.hpp"
#include "cli/support/address_argument.hpp"
#include "cli/support/allocation_options.hpp"
#include "ipam/model/address.hpp"
#include "ipam/model/addresses/mac.hpp"

namespace cli {
namespace {

using FoundList = std::expected<boost::json::array, CommandError>;

// Callers check the objects again, because a server that lacks a filter might return all of them.
FoundList get_candidates(Context& context, const std::string& path, Query query,
                         const std::optional<std::string>& vrf) {
  if (vrf) query.emplace_back("vrf", *vrf);
  add_at(context.arguments, query);
  TRY(const auto body, context.client.get(path, query));
  return context.client.list(body);
}

std::string in_vrf_text(const std::optional<std::string>& vrf) {
  return vrf ? " in the VRF " + printable(*vrf) : "";
}

std::expected<ipam::Address, CommandError> read_address_argument(const std::string& text) {
  const auto address = ipam::parse_address(text);
  if (!address) return std::unexpected(failed(fmt::format("invalid IP address '{}'", text)));
  return *address;
}

// Returns `id` if that network is in `vrf`, which is a name or an ID.
FoundId confirm_network_vrf(Context& context, const std::string& id, const std::string& vrf,
                            const std::string& vrf_option) {
  TRY(const auto network, known_network(context, id));
  const std::string cidr = text_of(network, "cidr");
  TRY(const auto candidates, get_candidates(context, "/networks", {{"cidr", cidr}}, vrf));
  for (const boost::json::value& candidate : candidates)
    if (text_of(candidate.as_object(), "id") == id) return id;
  return std::unexpected(
      failed(printable(fmt::format("the network {} ({}) is in the VRF {}, not in {}; check --{}",
                                   cidr, id, text_of(network, "vrf"), vrf, vrf_option))));
}

bool holds_address(const boost::json::object& allocation, const ipam::Address& address) {
  if (text_of(allocation, "status") != "allocated") return false;
  const auto first = ipam::parse_address(text_of(allocation, "ip"));
  const std::string end = text_of(allocation, "end_ip");
  const auto last = end.empty() ? first : ipam::parse_address(end);
  return first && last && first->family == address.family && *first <= address &&
         address <= *last;
}

// The allocation that the user means may have ended, and another VRF may have the same address.
CommandResult check_vrf_of_holder(Context& context, const std::string& ip,
                                  const boost::json::object& holder, bool is_release) {
  TRY(const VrfMatch match, find_vrf(context, ip));
  if (!match.is_ambiguous()) return {};
  for (const auto& [vrf, network] : match.networks) {
    if (text_of(network, "id") != text_of(holder, "network_id")) continue;
    if (vrf == match.vrf) return {};
    if (is_release) break;
    context.client.warn(fmt::format("this is the allocation in the VRF {}, but {}", printable(vrf),
                                    match.ambiguity()));
    return {};
  }
  return std::unexpected(failed(match.ambiguity()));
}

// REQUIRES: a network matches.
FoundId sole_network(Context& context, const VrfMatch& match, const std::string& vrf_option) {
  if (match.is_ambiguous()) return std::unexpected(failed(match.ambiguity(vrf_option)));
  const boost::json::object& network = match.networks.begin()->second;
  context.client.remember_network(text_of(network, "id"), text_of(network, "cidr"));
  return text_of(network, "id");
}

// Returns true if the caller is known to be an editor in the whole VRF, which is a name or an ID.
bool may_add_networks(Context& context, const std::string& vrf) {
  const auto caller = get_object(context, "/whoami");
  if (!caller) return false;
  const std::string role = text_of(*caller, "role");
  if (role != "editor" && role != "admin") return false;
  const boost::json::array& own = client::elements_of(client::member(*caller, "vrfs"));
  if (own.empty()) return true;
  const auto vrfs = get_candidates(context, "/vrfs", {}, std::nullopt);
  return vrfs && std::ranges::any_of(*vrfs, [&](const boost::json::value& one) {
           return (text_of(one, "name") == vrf || text_of(one, "id") == vrf) &&
                  std::ranges::contains(own, client::member(one, "id"));
         });
}

bool narrows_allocation(const Arguments& arguments) {
  return arguments.has("network-id") || arguments.has("vrf");
}

FoundObject find_holder(Context& context, const std::string& name, bool is_release) {
  const auto address = ipam::parse_address(name);
  if (is_release && ipam::parse_prefix(name))
    if (const auto id = find_network(context, name))
      return std::unexpected(failed(fmt::format(
          "{} is a network; to release all its addresses, run `ipam network release {}`", name,
          *id)));
  if (!address)
    return std::unexpected(
        failed(fmt::format("invalid IP address '{}'{}", printable(name), search_advice(name))));
  const std::string ip = ipam::to_string(*address);
  Query query = {{"ip", ip}};
  std::optional<std::string> vrf = context.arguments.get("vrf");
  if (const auto network = context.arguments.get("network-id")) {
    TRY(const auto id, find_network(context, *network));
    query.emplace_back("network_id", id);
    vrf.reset();  // The network implies it.
  }
  TRY(const auto allocations, get_candidates(context, "/allocations", query, vrf));
  const boost::json::object* holder = nullptr;
  std::vector<std::string> networks;
  for (const boost::json::value& allocation : allocations) {
    if (!holds_address(allocation.as_object(), *address)) continue;
    holder = &allocation.as_object();
    networks.push_back(text_of(*holder, "network_id"));
  }
  if (holder == nullptr)
    return std::unexpected(failed("no active allocation holds IP " + ip + in_vrf_text(vrf)));
  if (networks.size() > 1)
    return std::unexpected(
        failed(fmt::format("IP {} is allocated in several networks ({}); choose one with --vrf", ip,
                           fmt::join(networks, ", "))));
  if (narrows_allocation(context.arguments)) return *holder;
  TRY_VOID(check_vrf_of_holder(context, ip, *holder, is_release));
  return *holder;
}

}  // namespace

std::string VrfMatch::ambiguity(const std::string& vrf_option) const {
  std::string names;
  for (const auto& entry : networks) names += (names.empty() ? "" : ", ") + entry.first;
  return printable(fmt::format("{} exists in several VRFs ({}); choose one with --{}", subject,
                               names, vrf_option));
}

std::expected<VrfMatch, CommandError> find_vrf(Context& context, const std::string& subject,
                                               const std::optional<std::string>& only) {
  const auto address = ipam::parse_address(subject);
  const auto prefix = ipam::parse_prefix(subject);
  if (!address && !prefix) return VrfMatch{subject};
  VrfMatch match{address ? ipam::to_string(*address) : ipam::to_string(*prefix)};
  const Query query = {{address ? "contains" : "cidr", match.subject}};
  TRY(const auto candidates, get_candidates(context, "/networks", query, only));
  const auto length_of = [](const boost::json::object& network) {
    const auto own = ipam::parse_prefix(text_of(network, "cidr"));
    return own ? static_cast<int>(own->length) : -1;
  };
  for (const boost::json::value& candidate : candidates) {
    const boost::json::object& network = candidate.as_object();
    if (!address && text_of(network, "cidr") != match.subject) continue;
    context.client.known_networks()[text_of(network, "id")] = network;
    const std::string vrf = text_of(network, "vrf");
    boost::json::object& best = match.networks[vrf.empty() ? "default" : vrf];
    if (length_of(network) >= length_of(best)) best = network;
  }
  if (match.networks.contains("default")) match.vrf = "default";
  else if (match.networks.size() == 1) match.vrf = match.networks.begin()->first;
  return match;
}

std::expected<std::optional<std::string>, CommandError> vrf_or_default(Context& context,
                                                                       const std::string& subject) {
  if (context.arguments.has("vrf")) return context.arguments.get("vrf");
  TRY(const VrfMatch match, find_vrf(context, subject));
  if (!match.vrf && match.is_ambiguous()) return std::unexpected(failed(match.ambiguity()));
  return match.is_elsewhere() ? match.vrf : std::optional<std::string>();
}

FoundObject get_object(Context& context, const std::string& path, Query query) {
  add_at(context.arguments, query);
  TRY(const auto body, context.client.get(path, query));
  return context.client.object(body);
}

FoundObject known_network(Context& context, const std::string& id) {
  boost::json::object& known = context.client.known_networks();
  if (const auto* const network = known.if_contains(id)) return network->as_object();
  TRY(const auto network, get_object(context, "/networks/" + id));
  known[id] = network;
  return network;
}

FoundId find_network(Context& context, const std::string& name, const std::string& vrf_option) {
  return find_network_in(context, name, context.arguments.get(vrf_option), vrf_option);
}

FoundId find_network_in(Context& context, const std::string& name,
                        const std::optional<std::string>& vrf, const std::string& vrf_option) {
  if (!name.contains('/')) {
    if (vrf) return confirm_network_vrf(context, name, *vrf, vrf_option);
    return name;  // The command's own request reports an unknown ID.
  }
  const auto prefix = ipam::parse_prefix(name);
  if (!prefix) return std::unexpected(failed(prefix.error()));
  const std::string cidr = ipam::to_string(*prefix);
  TRY(const VrfMatch match, find_vrf(context, cidr, vrf));
  if (!match.networks.empty()) return sole_network(context, match, vrf_option);
  if (vrf && !context.arguments.has(vrf_option))
    return std::unexpected(
        failed(fmt::format("network not found: {} in the VRF {}; for another VRF, "
                           "give --{}",
                           cidr, printable(*vrf), vrf_option)));
  return std::unexpected(failed("network not found: " + cidr + in_vrf_text(vrf)));
}

std::string search_advice(const std::string& name) {
  const bool is_numeric = name.find_first_not_of("0123456789.-") == name.npos;
  const bool is_mistyped_address = name.contains('/') || (is_numeric && !ipam::parse_mac(name));
  if (is_mistyped_address) return "";
  // Unlike `ipam search`, this command also finds a released host.
  return fmt::format("; to find the address of a host, run `ipam list --all --query {}`",
                     base::shell_quoted(printable(name)));
}

CommandError with_search_advice(CommandError error, const std::string& subject) {
  if (error.status == 400 && !ipam::parse_address(subject)) error.message += search_advice(subject);
  return error;
}

FoundId find_network_of_address(Context& context, const std::string& ip) {
  TRY_VOID(read_address_argument(ip));
  const auto vrf = context.arguments.get("vrf");
  TRY(const VrfMatch match, find_vrf(context, ip, vrf));
  if (!match.networks.empty()) return sole_network(context, match, "vrf");
  std::string message = fmt::format("no network contains {}{}", ip, in_vrf_text(vrf));
  TRY(const VrfMatch anywhere, vrf ? find_vrf(context, ip) : match);
  for (const auto& [name, network] : anywhere.networks)
    message += fmt::format("; the VRF {} has {}", printable(name), text_of(network, "cidr"));
  if (anywhere.networks.empty() && may_add_networks(context, vrf.value_or("default")))
    message += "; create one with `ipam network add CIDR`";
  return std::unexpected(failed(message));
}

CommandResult add_block_of_network(Context& context, const std::string& id, Query& query) {
  TRY(const auto body, context.client.get("/networks/" + id));
  TRY(const auto network, context.client.object(body));
  query.emplace_back("within", text_of(network, "cidr"));
  query.emplace_back("vrf", text_of(network, "vrf"));
  return {};
}

CommandResult add_block(Context& context, const std::string& name, Query& query) {
  if (is_network_id(name)) {
    TRY(const auto id, find_network(context, name));
    return add_block_of_network(context, id, query);
  }
  query.emplace_back("within", name);
  if (const auto vrf = context.arguments.get("vrf")) query.emplace_back("vrf", *vrf);
  return {};
}

FoundObject find_allocation(Context& context, const std::string& name, bool is_release) {
  if (!is_allocation_id(name)) {
    const AddressScope scope{context.arguments.get("network-id").value_or("")};
    // Somebody who releases 10.0.0.0/24 means the network, for which find_holder() has advice.
    if (is_release && !is_host_with_length(name)) return find_holder(context, name, is_release);
    TRY(const auto ip, plain_address(context, name, scope));
    return find_holder(context, ip, is_release);
  }
  auto allocation = get_object(context, "/allocations/" + name);
  if (!allocation || !narrows_allocation(context.arguments)) return allocation;
  const std::string actual = text_of(*allocation, "network_id");
  const std::string expected = context.arguments.get("network-id").value_or(actual);
  TRY(const auto id, find_network(context, expected));
  if (id == actual) return allocation;
  return std::unexpected(failed(printable(fmt::format(
      "{} is in the network {}, not in {}; check --network-id", name, actual, expected))));
}

FoundId find_allocation_id(Context& context, const std::string& name) {
  if (is_allocation_id(name) && !narrows_allocation(context.arguments)) return name;
  TRY(const auto allocation, find_allocation(context, name));
  return text_of(allocation, "id");
}

FoundId find_reservation(Context& context, const std::string& network_id, const std::string& name) {
  if (name.starts_with("res-") && name.find_first_not_of("0123456789", 4) == std::string::npos)
    return name;
  TRY(const auto reservations,
      get_candidates(context, "/networks/" + network_id + "/reservations", {}, std::nullopt));
  std::vector<std::string> ids;
  for (const boost::json::value& reservation : reservations)
    if (base::lower_case(text_of(reservation.as_object(), "reason")) == base::lower_case(name))
      ids.push_back(text_of(reservation.as_object(), "id"));
  if (ids.size() == 1) return ids.front();
  if (ids.empty())
    return std::unexpected(failed(printable(fmt::format(
        "reservation not found: {}; see `ipam reservation list {}`", name, network_id))));
  return std::unexpected(failed(
      printable(fmt::format("several reservations have the reason '{}'; give the ID of one ({})",
                            name, fmt::join(ids, ", ")))));
}

FoundId find_vlan_by_name(Context& context, const std::string& name, Query query) {
  TRY(const auto vlans, get_candidates(context, "/vlans", std::move(query), std::nullopt));
  std::string id;
  std::vector<std::string> choices;
  for (const boost::json::value& vlan : vlans) {
    if (base::lower_case(text_of(vlan.as_object(), "name")) != base::lower_case(name)) continue;
    id = text_of(vlan.as_object(), "id");
    const std::string group = text_of(vlan.as_object(), "group");
    choices.push_back(group.empty() ? id : fmt::format("{} in {}", id, group));
  }
  if (choices.size() == 1) return id;
  if (choices.empty())
    return std::unexpected(failed("VLAN not found: " + printable(name) + "; see `ipam vlan list`"));
  return std::unexpected(
      failed(printable(fmt::format("several VLANs have the name '{}'; give the ID of one ({})",
                                   name, fmt::join(choices, ", ")))));
}

}  // namespace cli
