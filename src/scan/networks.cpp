#include "scan/networks.hpp"

#include <fmt/format.h>

#include <cstdint>
#include <set>
#include <string_view>

#include "base/try.hpp"
#include "cli/lists/row_parser.hpp"
#include "cli/support/lookup.hpp"
#include "transfer/sightings/sighting.hpp"

namespace scan {
namespace {

// An ID must belong to `vrf`, because another VRF needs its own --interface.
base::Result<ipam::Prefix, cli::CommandError> find_prefix(cli::Context& context, std::string name,
                                                          const std::string& vrf) {
  if (cli::is_network_id(name)) {
    TRY(const auto id, cli::find_network_in(context, name, vrf, "vrf"));
    TRY(const auto network, cli::get_object(context, "/networks/" + id));
    name = cli::text_of(network, "cidr");
  }
  const auto prefix = parse_network(name);
  if (!prefix) return base::fail(cli::failed(prefix.error()));
  return *prefix;
}

// Returns the usable addresses of a network, which must exist in the address plan.
base::Result<Range, cli::CommandError> find_range(cli::Context& context, const ipam::Prefix& prefix,
                                                  const std::string& vrf) {
  const std::string cidr = ipam::to_string(prefix);
  TRY(const auto own, cli::find_vrf(context, cidr, vrf));
  if (!own.networks.empty()) {
    const boost::json::value* const is_pool = own.networks.begin()->second.if_contains("pool");
    const auto usable = ipam::usable_range(prefix, is_pool != nullptr && *is_pool == true);
    return Range{usable.first, usable.last};
  }
  TRY(const auto others, cli::find_vrf(context, cidr));
  if (!others.networks.empty() && !context.arguments.has("vrf"))
    return base::fail(cli::failed(fmt::format(
        "nothing was scanned, because {} is in the VRF {}; give --vrf and --interface", cidr,
        cli::printable(others.networks.begin()->first))));
  return base::fail(cli::failed(fmt::format(
      "the network {0} is not in the address plan, so nothing was scanned. Add it with `ipam "
      "network add {0}{1}`", cidr, vrf == "default" ? "" : " --vrf " + vrf)));
}

cli::CommandResult visit_rows(cli::Client& client, const cli::ListRequest& request,
                              const cli::RowParser::TakeRow& take) {
  cli::RowParser parser(take);
  TRY_VOID(client.read_list(
      request, [&parser](std::string_view bytes) { return parser.feed(bytes); },
      [] { return false; }));
  if (!parser.is_complete()) return base::fail(client.not_ipam());
  return base::Ok{};
}

// Adds the subnets, and for IPv6 the gateways, allocations and observations in all of them.
cli::CommandResult add_known_addresses(cli::Client& client, const std::string& vrf,
                                       Network& network) {
  std::set<Address> addresses;
  const auto add = [&](const boost::json::object& row, std::string_view key) {
    const auto ip = ipam::parse_address(cli::text_of(row, key));
    if (!ip || !network.range.contains(*ip)) return;
    addresses.insert(*ip);
    network.known.push_back({*ip, ipam::parse_address(cli::text_of(row, "end_ip")).value_or(*ip)});
  };
  const auto add_host = [&](const boost::json::object& row) { add(row, "ip"); };
  const auto add_subnet = [&](const boost::json::object& row) {
    add(row, "gateway");
    const auto prefix = ipam::parse_prefix(cli::text_of(row, "cidr"));
    if (prefix && ipam::to_string(*prefix) != network.cidr) network.subnets.push_back(*prefix);
    // Hosts cannot create temporary addresses in a network that is smaller than a /64.
    if (prefix && prefix->length > 64) network.known.push_back({prefix->base, prefix->last()});
  };
  const cli::Query query = {{"within", network.cidr}, {"vrf", vrf}};
  TRY_VOID(visit_rows(client, {"/networks", query, UINT64_MAX}, add_subnet));
  if (!is_ipv6(network.range.first)) return base::Ok{};
  for (const char* const path : {"/addresses", "/observations"}) {
    TRY_VOID(visit_rows(client, {path, query, candidates_max + 1}, add_host));
    if (addresses.size() > candidates_max || client.has_more_rows())
      return base::fail(cli::failed(fmt::format(
          "nothing was scanned, because {} has more than {} allocations, gateways and observations "
          "to probe. Name its subnets instead", network.cidr, candidates_max)));
  }
  for (const Address& ip : addresses) network.candidates.push_back({ip, ip});
  return base::Ok{};
}

}  // namespace

base::Result<ipam::Prefix, std::string> parse_network(const std::string& text) {
  auto prefix = ipam::parse_prefix(text);
  if (!prefix) return prefix;
  const Address first = prefix->base;
  if (!is_ipv6(first) && prefix->length < prefix_length_min)
    return base::fail(fmt::format("cannot scan {} because it is larger than a /{}. Name its "
                                  "subnets instead", text, prefix_length_min));
  const bool is_multicast = is_ipv6(first) ? first.value >> 120 == 0xff : first.value >> 28 == 0xe;
  if (is_multicast) return base::fail(fmt::format("cannot scan the multicast network {}", text));
  if (is_ipv6(first) && transfer::is_link_local(first))
    return base::fail(fmt::format("cannot scan the link-local network {}", text));
  return prefix;
}

base::Result<Network, cli::CommandError> read_network(cli::Context& context,
                                                      const std::string& name,
                                                      const std::string& vrf) {
  TRY(const auto prefix, find_prefix(context, name, vrf));
  TRY(const auto range, find_range(context, prefix, vrf));
  Network network{ipam::to_string(prefix), range};
  if (!is_ipv6(prefix.base)) network.candidates.push_back(range);
  TRY_VOID(add_known_addresses(context.client, vrf, network));
  return network;
}

base::Result<std::vector<Range>, cli::CommandError> read_planned_ranges(cli::Client& client,
                                                                        const std::string& vrf) {
  std::vector<Range> ranges;
  const auto add = [&ranges](const boost::json::object& row) {
    if (const auto prefix = ipam::parse_prefix(cli::text_of(row, "cidr")))
      ranges.push_back({prefix->base, prefix->last()});
  };
  const cli::Query query = {{"parent", "none"}, {"vrf", vrf}};
  TRY_VOID(visit_rows(client, {"/networks", query, UINT64_MAX}, add));
  return ranges;
}

}  // namespace scan
