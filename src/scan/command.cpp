#include "scan/command.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/support/observation_report.hpp"
#include "ipam/model/address.hpp"
#include "scan/prober.hpp"

namespace scan {
namespace {

constexpr int prefix_length_min = 16;
constexpr std::string_view clear_line = "\r\x1b[K";

struct ScanRequest {
  std::vector<ipam::Prefix> networks;
  std::string vrf;
  Options options;  // Its ranges are still empty, because they depend on the address plan.
};

base::Result<ipam::Prefix, std::string> parse_network(const std::string& text) {
  auto prefix = ipam::parse_prefix(text);
  if (!prefix) return prefix;
  if (prefix->base.family != ipam::Family::ipv4)
    return base::fail(fmt::format("cannot scan the IPv6 network {}. Import a neighbor table with "
                                  "`ip -6 neigh | ipam observation import -`", text));
  if (prefix->length < prefix_length_min)
    return base::fail(fmt::format("cannot scan {} because it is larger than a /{}. Name its "
                                  "subnets instead", text, prefix_length_min));
  const bool is_multicast = prefix->base.value >> 28 == 0xe;
  if (is_multicast) return base::fail(fmt::format("cannot scan the multicast network {}", text));
  return prefix;
}

base::Result<ScanRequest, cli::CommandError> read_request(const cli::Arguments& arguments) {
  ScanRequest request;
  for (const std::string& text : arguments.positionals()) {
    const auto prefix = parse_network(text);
    if (!prefix) return base::fail(cli::usage(prefix.error()));
    request.networks.push_back(*prefix);
  }
  const auto rate = cli::parse_number(
      "--rate", arguments.get("rate").value_or(std::to_string(rate_default)), 1, rate_max);
  if (!rate) return base::fail(cli::usage(rate.error()));
  request.options.rate = static_cast<int>(*rate);
  request.options.interface = arguments.get("interface").value_or("");
  request.vrf = arguments.get("vrf").value_or("default");
  if (request.vrf != "default" && request.vrf != "vrf-1" && request.options.interface.empty())
    return base::fail(cli::usage(fmt::format(
        "--vrf {} requires --interface, because other VRFs can contain the same addresses. Name "
        "the interface that is connected to this VRF", request.vrf)));
  return request;
}

// Returns the usable addresses of a network, which must exist in the address plan.
base::Result<Range, cli::CommandError> find_range(cli::Client& client, const ipam::Prefix& prefix,
                                                  const std::string& vrf) {
  const std::string cidr = ipam::to_string(prefix);
  const auto body = client.get("/networks", {{"cidr", cidr}, {"vrf", vrf}});
  if (!body) return base::fail(body.error());
  const auto networks = client.list(*body);
  if (!networks) return base::fail(networks.error());
  for (const boost::json::value& network : *networks) {
    if (cli::text_of(network.as_object(), "cidr") != cidr) continue;
    const boost::json::value* const is_pool = network.as_object().if_contains("pool");
    const auto usable = ipam::usable_range(prefix, is_pool != nullptr && *is_pool == true);
    return Range{static_cast<Ipv4>(usable.first.value), static_cast<Ipv4>(usable.last.value)};
  }
  return base::fail(cli::failed(fmt::format(
      "the network {0} is not in the address plan, so nothing was scanned. Add it with `ipam "
      "network add {0}{1}`", cidr, vrf == "default" ? "" : " --vrf " + vrf)));
}

// A scan can take minutes, so a server that would refuse its report must do so beforehand.
cli::CommandResult check_permission(cli::Client& client, const std::string& vrf) {
  boost::json::object report;
  report["vrf"] = vrf;
  report["dry_run"] = true;
  report["hosts"] = boost::json::array();
  const auto response = client.post("/observations", report);
  if (!response) return base::fail(response.error());
  return base::Ok{};
}

transfer::SeenHost to_seen_host(const Host& host) {
  transfer::SeenHost seen;
  seen.ip = {ipam::Family::ipv4, host.ip};
  if (host.mac) seen.mac = fmt::format("{:02x}", fmt::join(*host.mac, ":"));
  return seen;
}

cli::CommandResult check_scan(const cli::Arguments& arguments) {
  const auto request = read_request(arguments);
  if (!request) return base::fail(request.error());
  return base::Ok{};
}

cli::CommandResult perform_scan(cli::Context& context) {
  ScanRequest request = *read_request(context.arguments);
  for (const ipam::Prefix& prefix : request.networks) {
    const auto range = find_range(context.client, prefix, request.vrf);
    if (!range) return base::fail(range.error());
    request.options.ranges.push_back(*range);
  }
  if (auto allowed = check_permission(context.client, request.vrf); !allowed) return allowed;
  cli::Io& io = context.io;
  const auto findings = probe(request.options, [&io](const Progress& progress) {
    if (!io.has_user) return;
    io.err << fmt::format("{}Scanning: pass {} of 2, {} of {} addresses, {} answered", clear_line,
                          progress.pass, progress.position, progress.total, progress.answered)
           << std::flush;
  });
  if (io.has_user) io.err << clear_line << std::flush;
  if (!findings) return base::fail(cli::failed("nothing was recorded: " + findings.error()));
  if (findings->lacked_arp)
    io.err << "Note: the scan used ping, so it found no MAC addresses and no hosts that ignore "
              "ping. To use ARP, run it as root or with the capability CAP_NET_RAW.\n";
  std::vector<transfer::SeenHost> hosts;
  hosts.reserve(findings->hosts.size());
  for (const Host& host : findings->hosts) hosts.push_back(to_seen_host(host));
  return cli::report_hosts(context, hosts);
}

cli::CommandSpec scan_spec() {
  std::vector<cli::OptionSpec> options = {
      {"rate", 0, "N", fmt::format("probes per second, at most {}", rate_max), {},
       std::to_string(rate_default)},
      {"interface", 0, "NAME",
       "send probes only through this interface (required for a VRF other than the default)"}};
  for (cli::OptionSpec& option : cli::report_options()) options.push_back(std::move(option));
  return {"scan",
          "Probe networks with ARP or ping, and record the hosts that answer.",
          {{.name = "CIDR",
            .help = "an IPv4 network of the address plan, no larger than a /16",
            .repeats = true}},
          std::move(options),
          {"ipam scan 192.168.1.0/24", "ipam scan 10.1.0.0/24 10.2.0.0/20 --rate 1000 --dry-run",
           "ipam scan 10.1.0.0/24 --vrf blue --interface eth1"}};
}

}  // namespace

std::vector<cli::Command> commands() {
  return {{.spec = scan_spec(), .check = check_scan, .perform = perform_scan}};
}

}  // namespace scan
