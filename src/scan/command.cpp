#include "scan/command.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>

#include "base/try.hpp"
#include "cli/support/lookup.hpp"
#include "cli/support/observation_report.hpp"
#include "cli/support/service_options.hpp"
#include "ipam/model/address.hpp"
#include "scan/prober.hpp"
#include "scan/resolver.hpp"
#include "syncer/follow/service_reporter.hpp"

namespace scan {
namespace {

constexpr int prefix_length_min = 16;
constexpr std::string_view clear_line = "\r\x1b[K";

struct ScanRequest {
  std::string vrf;
  // The scan options. Their `networks` member is filled in later, because the address ranges come
  // from the server.
  Options options;
  std::optional<client::Endpoint> name_server;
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

bool is_default_vrf(const std::string& vrf) { return vrf == "default" || vrf == "vrf-1"; }

cli::CommandResult read_name_server(const cli::Arguments& arguments, ScanRequest& request) {
  const auto text = arguments.get("dns-server");
  if (text && !arguments.has("resolve"))
    return base::fail(cli::usage("--dns-server requires --resolve"));
  if (!text && arguments.has("resolve") && !is_default_vrf(request.vrf))
    return base::fail(cli::usage(fmt::format(
        "--resolve requires --dns-server with --vrf {}, because the system's name servers would "
        "return the names of hosts in another VRF", request.vrf)));
  if (!text) return base::Ok{};
  request.name_server = parse_name_server(*text);
  if (!request.name_server)
    return base::fail(cli::usage(fmt::format(
        "--dns-server must be an IP address with an optional port, such as 192.0.2.53 or "
        "[2001:db8::53]:5353, not '{}'", *text)));
  return base::Ok{};
}

base::Result<ScanRequest, cli::CommandError> read_request(const cli::Arguments& arguments) {
  ScanRequest request;
  for (const std::string& text : arguments.positionals()) {
    const auto prefix = parse_network(text);
    if (!prefix && !cli::is_network_id(text)) return base::fail(cli::usage(prefix.error()));
  }
  const auto rate = cli::parse_number(
      "--rate", arguments.get("rate").value_or(std::to_string(rate_default)), 1, rate_max);
  if (!rate) return base::fail(cli::usage(rate.error()));
  request.options.rate = static_cast<int>(*rate);
  request.options.interface = arguments.get("interface").value_or("");
  request.vrf = arguments.get("vrf").value_or("default");
  if (!is_default_vrf(request.vrf) && request.options.interface.empty())
    return base::fail(cli::usage(fmt::format(
        "--vrf {} requires --interface, because other VRFs can contain the same addresses. Name "
        "the interface that is connected to this VRF", request.vrf)));
  TRY_VOID(read_name_server(arguments, request));
  return request;
}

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
    return Range{static_cast<Ipv4>(usable.first.value), static_cast<Ipv4>(usable.last.value)};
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

// Checks with a dry run that the server will accept the scan's report. A scan can take minutes, so
// a missing permission must be found before the scan starts.
cli::CommandResult check_permission(cli::Client& client, const std::string& vrf) {
  boost::json::object report;
  report["vrf"] = vrf;
  report["dry_run"] = true;
  report["hosts"] = boost::json::array();
  TRY_VOID(client.post("/observations", report));
  return base::Ok{};
}

transfer::SeenHost to_seen_host(const Host& host, const Names& names) {
  transfer::SeenHost seen;
  seen.ip = {ipam::Family::ipv4, host.ip};
  if (host.mac) seen.mac = fmt::format("{:02x}", fmt::join(*host.mac, ":"));
  if (const auto name = names.found.find(host.ip); name != names.found.end())
    seen.hostname = name->second;
  return seen;
}

cli::CommandResult check_scan(const cli::Arguments& arguments) {
  TRY_VOID(read_request(arguments));
  return base::Ok{};
}

base::Result<Findings, cli::CommandError> find_hosts(cli::Context& context, ScanRequest request) {
  for (const std::string& name : context.arguments.positionals()) {
    TRY(const auto prefix, find_prefix(context, name, request.vrf));
    TRY(const auto range, find_range(context, prefix, request.vrf));
    request.options.networks.push_back({ipam::to_string(prefix), range});
  }
  TRY_VOID(check_permission(context.client, request.vrf));
  cli::Io& io = context.io;
  auto findings = probe(request.options, [&io](const Progress& progress) {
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
  return *std::move(findings);
}

Names find_names(cli::Io& io, const ScanRequest& request, Findings& findings) {
  std::set<Ipv4> addresses;
  for (const Host& host : findings.hosts) addresses.insert(host.ip);
  if (io.has_user) io.err << "Looking up names" << std::flush;
  Names names = resolve_names({addresses.begin(), addresses.end()},
                              request.name_server ? std::vector{*request.name_server}
                                                  : system_name_servers());
  if (io.has_user) io.err << clear_line << std::flush;
  if (names.failed > 0)
    findings.warnings.push_back(
        fmt::format("{} of {} name lookups failed, so these hosts keep their stored names; {}",
                    names.failed, addresses.size(), names.failure));
  return names;
}

// Scans the networks and reports the hosts to the server. Adds the counts and warnings to `status`.
cli::CommandResult scan_and_record(cli::Context& context, const ScanRequest& request,
                                   syncer::ServiceStatus& status) {
  TRY(auto findings, find_hosts(context, request));
  const bool resolves = context.arguments.has("resolve");
  const Names names = resolves ? find_names(context.io, request, findings) : Names();
  std::vector<transfer::SeenHost> hosts;
  hosts.reserve(findings.hosts.size());
  for (const Host& host : findings.hosts) hosts.push_back(to_seen_host(host, names));
  status.counts = {{"hosts", hosts.size()}};
  status.messages = findings.warnings;
  boost::json::object more_json;
  if (resolves)
    more_json["names"] = {
        {"found", names.found.size()}, {"unnamed", names.unnamed}, {"failed", names.failed}};
  cli::CommandResult reported = cli::report_hosts(context, hosts, more_json);
  if (reported && resolves && context.format == cli::OutputFormat::table)
    context.io.out << fmt::format("Name lookups: {} found, {} without a name, {} failed\n",
                                  names.found.size(), names.unnamed, names.failed);
  for (const std::string& warning : findings.warnings)
    context.io.err << "Warning: " << warning << ".\n";
  if (findings.failures.empty()) return reported;
  cli::CommandError error = reported ? cli::failed("") : reported.error();
  error.message += fmt::format("{}the scan is incomplete: {}", reported ? "" : "; ",
                               fmt::join(findings.failures, "; "));
  return base::fail(std::move(error));
}

cli::CommandResult perform_scan(cli::Context& context) {
  const ScanRequest request = *read_request(context.arguments);
  syncer::ServiceReporter reporter(
      cli::service_settings(context),
      {.kind = "scan",
       .vrf = context.arguments.get("vrf").value_or(""),
       .target = fmt::format("{}", fmt::join(context.arguments.positionals(), " ")),
       .is_single_run = true});
  syncer::ServiceStatus status{};
  cli::CommandResult result = scan_and_record(context, request, status);
  status.state = result ? syncer::ServiceState::ok : syncer::ServiceState::failing;
  if (!result) status.messages.insert(status.messages.begin(), result.error().message);
  reporter.update(std::move(status));
  return result;
}

cli::CommandSpec scan_spec() {
  std::vector<cli::OptionSpec> options = {
      {"rate", 0, "N", fmt::format("probes per second, at most {}", rate_max), {},
       std::to_string(rate_default)},
      {"interface", 0, "NAME",
       "network interface to send the probes through, such as eth1; required if --vrf names a VRF "
       "other than 'default'"},
      {"resolve", 0, "",
       "look up each host's name in reverse DNS; the lookups stop after a total of 30 seconds"},
      {"dns-server", 0, "ADDRESS[:PORT]",
       "name server to use for --resolve (default: the system's name servers); required if you use "
       "--resolve in a VRF other than 'default'"}};
  for (cli::OptionSpec& option : cli::report_options()) options.push_back(std::move(option));
  return {"scan",
          "Discover hosts with ARP or ping. The hosts that answer are recorded as observations.",
          {{.name = "NETWORK",
            .help = "CIDR or id of an IPv4 network in ipam that is no larger than a /16",
            .repeats = true}},
          std::move(options),
          {"ipam scan 192.168.1.0/24", "ipam scan 10.1.0.0/24 10.2.0.0/20 --rate 1000 --dry-run",
           "ipam scan 10.1.0.0/24 --vrf blue --interface eth1",
           "ipam scan 192.168.1.0/24 --resolve"}};
}

}  // namespace

std::vector<cli::Command> commands() {
  return {
      {.spec = cli::with_service_options(scan_spec()), .check = check_scan,
       .perform = perform_scan}};
}

}  // namespace scan
