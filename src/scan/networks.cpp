#include "scan/networks.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdint>
#include <set>
#include <string_view>
#include <utility>

#include "base/text.hpp"
#include "base/try.hpp"
#include "cli/lists/row_parser.hpp"
#include "cli/support/lookup.hpp"
#include "cli/support/where_option.hpp"
#include "transfer/sightings/sighting.hpp"

namespace scan {
namespace {

// An ID must belong to `vrf`, because another VRF needs its own --interface.
std::expected<ipam::Prefix, cli::CommandError> find_prefix(cli::Context& context, std::string name,
                                                           const std::string& vrf) {
  if (cli::is_network_id(name)) {
    TRY(const auto id, cli::find_network_in(context, name, vrf, "vrf"));
    TRY(const auto network, cli::get_object(context, "/networks/" + id));
    name = cli::text_of(network, "cidr");
  }
  const auto prefix = parse_network(name);
  if (!prefix) return std::unexpected(cli::failed(prefix.error()));
  return *prefix;
}

// Returns the usable addresses of a network, which must exist in the address plan.
std::expected<Range, cli::CommandError> find_range(cli::Context& context,
                                                   const ipam::Prefix& prefix,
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
    return std::unexpected(
        cli::failed(fmt::format("{} is in the VRF {}; give --vrf and --interface", cidr,
                                cli::printable(others.networks.begin()->first))));
  return std::unexpected(cli::failed(fmt::format(
      "the network {0} is not in the address plan. If it was resized or deleted, correct the "
      "scan's list of networks. If it is new, add it with `ipam network add {0}`",
      cidr)));
}

cli::CommandResult visit_rows(cli::Client& client, const cli::ListRequest& request,
                              const cli::RowParser::TakeRow& take) {
  cli::RowParser parser(take);
  TRY_VOID(client.read_list(
      request, [&parser](std::string_view bytes) { return parser.feed(bytes); },
      [] { return false; }));
  if (!parser.is_complete()) return std::unexpected(client.not_ipam());
  return {};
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
  if (!is_ipv6(network.range.first)) return {};
  for (const char* const path : {"/addresses", "/observations"}) {
    TRY_VOID(visit_rows(client, {path, query, candidates_max + 1}, add_host));
    if (addresses.size() > candidates_max || client.has_more_rows())
      return std::unexpected(cli::failed(fmt::format(
          "{} has more than {} allocations, gateways and observations to probe. Name its subnets "
          "instead",
          network.cidr, candidates_max)));
  }
  for (const Address& ip : addresses) network.candidates.push_back({ip, ip});
  return {};
}

std::expected<Network, cli::CommandError> read_network(cli::Context& context,
                                                       const std::string& name,
                                                       const std::string& vrf) {
  TRY(const auto prefix, find_prefix(context, name, vrf));
  TRY(const auto range, find_range(context, prefix, vrf));
  Network network{ipam::to_string(prefix), range};
  if (!is_ipv6(prefix.base)) network.candidates.push_back(range);
  TRY_VOID(add_known_addresses(context.client, vrf, network));
  return network;
}

// Returns the networks that match --where, except those with subnets. A scan of such a network
// would also probe its unused space and the subnets that the filter excludes.
std::expected<std::vector<std::string>, cli::CommandError> matching_cidrs(
    cli::Context& context, const std::string& vrf, std::vector<std::string>& warnings) {
  cli::Query query;
  TRY_VOID(cli::add_where(context, "/networks", query));
  // A second value of this parameter would widen the selection.
  if (std::ranges::any_of(query, [](const auto& one) { return one.first == "vrf"; }))
    return std::unexpected(
        cli::usage("a scan covers one VRF, so name it with --vrf, not with --where"));
  query.emplace_back("vrf", vrf);
  std::vector<std::string> cidrs;
  std::vector<std::pair<std::string, std::string>> parents;  // Each is an ID and its CIDR.
  std::set<std::string> all_parents, parents_of_matches;
  const auto note_parent = [&all_parents](const boost::json::object& row) {
    all_parents.insert(cli::text_of(row, "parent_id"));
  };
  const cli::Query all = {{"vrf", vrf}};
  TRY_VOID(visit_rows(context.client, {"/networks", all, UINT64_MAX}, note_parent));
  const auto add = [&](const boost::json::object& row) {
    parents_of_matches.insert(cli::text_of(row, "parent_id"));
    if (!all_parents.contains(cli::text_of(row, "id")))
      cidrs.push_back(cli::text_of(row, "cidr"));
    else
      parents.emplace_back(cli::text_of(row, "id"), cli::text_of(row, "cidr"));
  };
  TRY_VOID(visit_rows(context.client, {"/networks", query, UINT64_MAX}, add));
  if (cidrs.empty() && parents.empty())
    warnings.push_back(fmt::format("no network in the VRF {} matches --where", vrf));
  for (const auto& [id, cidr] : parents) {
    const cli::Query own = {{"network_id", id}, {"limit", "1"}};
    TRY(const auto body, context.client.get("/allocations", own));
    TRY(const auto allocations, context.client.list(body));
    if (!allocations.empty() || !parents_of_matches.contains(id))
      warnings.push_back(fmt::format(
          "--where skips {} because it has subnets. To probe all of it, name it in another scan",
          cidr));
  }
  return cidrs;
}

}  // namespace

std::expected<ipam::Prefix, std::string> parse_network(const std::string& text) {
  auto prefix = ipam::parse_prefix(text);
  if (!prefix) return prefix;
  const Address first = prefix->base;
  if (!is_ipv6(first) && prefix->length < prefix_length_min)
    return std::unexpected(
        fmt::format("cannot scan {} because it is larger than a /{}. Name its "
                    "subnets instead",
                    text, prefix_length_min));
  const bool is_multicast = is_ipv6(first) ? first.value >> 120 == 0xff : first.value >> 28 == 0xe;
  if (is_multicast)
    return std::unexpected(fmt::format("cannot scan the multicast network {}", text));
  if (is_ipv6(first) && transfer::is_link_local(first))
    return std::unexpected(fmt::format("cannot scan the link-local network {}", text));
  return prefix;
}

std::expected<Selection, cli::CommandError> select_networks(cli::Context& context,
                                                            const std::string& vrf) {
  Selection selection;
  const cli::Query first = {{"limit", "1"}};
  const auto discard = [](std::string_view) { return true; };
  TRY(const auto response, context.client.stream("/networks", first, discard));
  if (const std::string* const header = response.header("X-Ipam-Revision"))
    selection.revision = base::parse_integer<std::uint64_t>(*header);
  std::vector<std::string> names = context.arguments.positionals();
  if (context.arguments.has("where")) {
    TRY(names, matching_cidrs(context, vrf, selection.warnings));
  }
  for (const std::string& name : names) {
    auto network = read_network(context, name, vrf);
    if (network)
      selection.networks.push_back(*std::move(network));
    else if (network.error().code == cli::ExitCode::failed && !context.client.lacks_leader())
      selection.failures.push_back(network.error().message);
    else
      return std::unexpected(network.error());
  }
  if (!selection.networks.empty()) return selection;
  const auto& reasons = selection.failures.empty() ? selection.warnings : selection.failures;
  return std::unexpected(
      cli::failed(fmt::format("nothing was scanned: {}", fmt::join(reasons, "; "))));
}

std::expected<std::vector<Range>, cli::CommandError> read_planned_ranges(cli::Client& client,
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
