#include "scan/command.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <set>

#include "base/try.hpp"
#include "cli/support/lookup.hpp"
#include "cli/support/observation_report.hpp"
#include "cli/support/service_options.hpp"
#include "cli/support/where_option.hpp"
#include "ipam/model/address.hpp"
#include "scan/networks.hpp"
#include "scan/prober.hpp"
#include "scan/resolver.hpp"
#include "scan/routers.hpp"
#include "syncer/follow/service_reporter.hpp"

namespace scan {
namespace {

struct ScanRequest {
  std::string vrf;
  // The scan options. Their `networks` member is filled in later, because the address ranges come
  // from the server.
  Options options;
  std::optional<client::Endpoint> name_server;
  std::vector<std::string> routers;
};

// Replaces the line of progress on a terminal. An empty string removes it.
void show_progress(cli::Io& io, const std::string& line) {
  if (io.has_user && io.takes_notes) io.err << "\r\x1b[K" << line << std::flush;
}

bool is_default_vrf(const std::string& vrf) { return vrf == "default" || vrf == "vrf-1"; }

cli::CommandResult read_name_server(const cli::Arguments& arguments, ScanRequest& request) {
  const auto text = arguments.get("dns-server");
  if (text && !arguments.has("resolve"))
    return std::unexpected(cli::usage("--dns-server requires --resolve"));
  if (!text && arguments.has("resolve") && !is_default_vrf(request.vrf))
    return std::unexpected(cli::usage(fmt::format(
        "--resolve requires --dns-server with --vrf {}, because the system's name servers would "
        "return the names of hosts in another VRF",
        request.vrf)));
  if (!text) return {};
  request.name_server = parse_name_server(*text);
  if (!request.name_server)
    return std::unexpected(cli::usage(fmt::format(
        "--dns-server must be an IP address with an optional port, such as 192.0.2.53 or "
        "[2001:db8::53]:5353, not '{}'",
        *text)));
  return {};
}

std::expected<ScanRequest, cli::CommandError> read_request(const cli::Arguments& arguments) {
  ScanRequest request;
  for (const std::string& text : arguments.positionals()) {
    const auto prefix = parse_network(text);
    if (!prefix && !cli::is_network_id(text)) return std::unexpected(cli::usage(prefix.error()));
  }
  const auto rate = cli::parse_number(
      "--rate", arguments.get("rate").value_or(std::to_string(rate_default)), 1, rate_max);
  if (!rate) return std::unexpected(cli::usage(rate.error()));
  request.options.rate = static_cast<int>(*rate);
  request.options.interface = arguments.get("interface").value_or("");
  request.vrf = arguments.get("vrf").value_or("default");
  if (!is_default_vrf(request.vrf) && request.options.interface.empty())
    return std::unexpected(cli::usage(fmt::format(
        "--vrf {} requires --interface, because other VRFs can contain the same addresses. Name "
        "the interface that is connected to this VRF",
        request.vrf)));
  request.routers = arguments.all("router");
  // The value is not repeated, because a mistaken one may contain a community.
  for (const std::string& router : request.routers)
    if (router.empty() || router.starts_with('-') || router.find_first_of(" ,@") != router.npos)
      return std::unexpected(cli::usage(
          "--router must be one hostname or IP address with an optional port. Repeat the option "
          "for each router, and put the SNMP settings into snmp.conf"));
  TRY_VOID(read_name_server(arguments, request));
  return request;
}

// Checks with a dry run that the server will accept the scan's report. A scan can take minutes, so
// a missing permission must be found before the scan starts.
cli::CommandResult check_permission(cli::Client& client, const std::string& vrf) {
  boost::json::object report;
  report["vrf"] = vrf;
  report["dry_run"] = true;
  report["hosts"] = boost::json::array();
  TRY_VOID(client.post("/observations", report));
  return {};
}

transfer::SeenHost to_seen_host(const Host& host, const Names& names, const RangeSet& partial) {
  transfer::SeenHost seen;
  seen.ip = host.ip;
  seen.is_partial = partial.contains(host.ip);
  if (host.is_cached) seen.evidence = transfer::SeenHost::Evidence::cache;
  if (host.mac) seen.mac = fmt::format("{:02x}", fmt::join(*host.mac, ":"));
  if (const auto name = names.found.find(host.ip); name != names.found.end())
    seen.hostname = name->second;
  return seen;
}

cli::CommandResult check_scan(const cli::Arguments& arguments) {
  TRY_VOID(read_request(arguments));
  return {};
}

std::expected<Findings, cli::CommandError> probe_networks(cli::Io& io, const ScanRequest& request,
                                                          const Selection& selection) {
  auto findings = probe(request.options, [&io](const Progress& progress) {
    show_progress(io, fmt::format("Scanning: pass {} of 2, {} of {} addresses, {} answered",
                                  progress.pass, progress.position, progress.total,
                                  progress.answered));
  });
  show_progress(io, "");
  if (!findings) return std::unexpected(cli::failed("nothing was recorded: " + findings.error()));
  std::ranges::copy(selection.failures, std::back_inserter(findings->failures));
  std::ranges::copy(selection.warnings, std::back_inserter(findings->warnings));
  if (!request.routers.empty()) return *std::move(findings);
  if (!findings->has_probed && !findings->failures.empty())
    return std::unexpected(
        cli::failed(fmt::format("nothing was recorded: {}", fmt::join(findings->failures, "; "))));
  for (const Network& network : request.options.networks)
    if (network.candidates.empty() && std::ranges::none_of(findings->hosts, [&](const Host& host) {
          return network.range.contains(host.ip);
        }))
      findings->warnings.push_back(fmt::format(
          "{} has no gateway, allocation or observation to probe. Add --router to find its hosts",
          network.cidr));
  if (findings->lacked_arp)
    io.err << "Note: the scan used ping, so it found no MAC addresses and no hosts that ignore "
              "ping. To use ARP, run it with `sudo -E` or with the capability CAP_NET_RAW.\n";
  return *std::move(findings);
}

Names find_names(cli::Io& io, const ScanRequest& request, Findings& findings) {
  std::set<Address> addresses;
  for (const Host& host : findings.hosts) addresses.insert(host.ip);
  show_progress(io, "Looking up names");
  Names names = resolve_names({addresses.begin(), addresses.end()},
                              request.name_server ? std::vector{*request.name_server}
                                                  : system_name_servers());
  show_progress(io, "");
  if (names.failed > 0)
    findings.warnings.push_back(
        fmt::format("{} of {} name lookups failed, so these hosts keep their stored names; {}",
                    names.failed, addresses.size(), names.failure));
  return names;
}

// What the command prints after the server's counts, in both output formats.
struct ScanSummary {
  boost::json::object json;
  std::string text;

  void add(const RouterSummary& routers) {
    text += fmt::format("Routers: {} read, {} failed, {} host{} in their tables\n", routers.read,
                        routers.failed, routers.hosts, routers.hosts == 1 ? "" : "s");
    if (routers.outside > 0)
      text += fmt::format("The routers list {} host{} outside every network of the VRF, such as "
                          "{}\n", routers.outside, routers.outside == 1 ? "" : "s",
                          fmt::join(routers.examples, ", "));
    std::uint64_t skipped = 0;
    for (const auto& [reason, count] : routers.skipped) {
      text += fmt::format("Skipped: {} ({})\n", reason, count);
      skipped += count;
    }
    boost::json::array examples;
    for (const std::string& example : routers.examples) examples.emplace_back(example);
    json["routers"] = {{"read", routers.read},       {"failed", routers.failed},
                       {"hosts", routers.hosts},     {"skipped", skipped},
                       {"outside", routers.outside}, {"outside_examples", examples}};
  }

  void add_temporary(std::size_t count) {
    json["temporary"] = count;
    if (count > 0) text += fmt::format("Skipped: random or temporary IPv6 address ({})\n", count);
  }

  void add_partial(bool is_partial) {
    json["partial"] = is_partial;
    if (is_partial) text += "The scan was partial, so the hosts that it missed keep their status\n";
  }

  void add(const Names& names) {
    json["names"] = {
        {"found", names.found.size()}, {"unnamed", names.unnamed}, {"failed", names.failed}};
    text += fmt::format("Name lookups: {} found, {} without a name, {} failed\n",
                        names.found.size(), names.unnamed, names.failed);
  }
};

std::expected<Findings, cli::CommandError> find_hosts(cli::Context& context, ScanRequest request,
                                                      const Selection& selection,
                                                      ScanSummary& summary) {
  const std::vector<Network>& networks = selection.networks;
  request.options.networks = networks;
  TRY_VOID(check_permission(context.client, request.vrf));
  RouterReader routers(request.routers);
  TRY(auto findings, probe_networks(context.io, request, selection));
  if (!request.routers.empty()) {
    TRY(const auto planned, read_planned_ranges(context.client, request.vrf));
    const std::vector<RouterTable> tables =
        routers.finish([&context](const std::string& line) { show_progress(context.io, line); });
    show_progress(context.io, "");
    summary.add(merge_tables(tables, networks, RangeSet(planned), findings));
  }
  summary.add_temporary(drop_temporary(networks, findings.hosts));
  return findings;
}

// Scans the networks and reports the hosts to the server. Adds the counts and warnings to `status`.
cli::CommandResult scan_and_record(cli::Context& context, const ScanRequest& request,
                                   syncer::ServiceStatus& status) {
  ScanSummary summary;
  TRY(const auto selection, select_networks(context, request.vrf));
  TRY(auto findings, find_hosts(context, request, selection, summary));
  Names names;
  if (context.arguments.has("resolve")) {
    names = find_names(context.io, request, findings);
    summary.add(names);
  }
  const RangeSet partial(findings.partial);
  std::vector<transfer::SeenHost> hosts;
  hosts.reserve(findings.hosts.size());
  for (const Host& host : findings.hosts) hosts.push_back(to_seen_host(host, names, partial));
  summary.add_partial(std::ranges::any_of(hosts, &transfer::SeenHost::is_partial) ||
                      context.arguments.has("partial"));
  const cli::ReportedHosts sent =
      cli::report_hosts(context, {std::move(hosts), selection.revision, summary.json});
  const cli::CommandResult& reported = sent.result;
  status.counts = {{"hosts", sent.count}};
  // The error of the command also has these failures, but the server shortens a long message.
  if (findings.failures.size() > 1) status.messages = findings.failures;
  std::ranges::copy(sent.warnings, std::back_inserter(status.messages));
  std::ranges::copy(findings.warnings, std::back_inserter(status.messages));
  if (reported && context.format == cli::OutputFormat::table) context.io.out << summary.text;
  for (const std::string& warning : findings.warnings)
    context.io.err << "Warning: " << warning << ".\n";
  if (findings.failures.empty()) return reported;
  cli::CommandError error = reported ? cli::failed("") : reported.error();
  error.message += fmt::format("{}the scan is incomplete: {}", reported ? "" : "; ",
                               fmt::join(findings.failures, "; "));
  return std::unexpected(std::move(error));
}

cli::CommandResult perform_scan(cli::Context& context) {
  const ScanRequest request = *read_request(context.arguments);
  const std::vector<std::string> targets = context.arguments.has("where")
                                               ? context.arguments.all("where")
                                               : context.arguments.positionals();
  syncer::ServiceReporter reporter(
      cli::service_settings(context),
      {.kind = "scan",
       .vrf = context.arguments.get("vrf").value_or(""),
       .target = fmt::format("{}", fmt::join(targets, " ")),
       .is_single_run = true});
  syncer::ServiceStatus status{};
  cli::CommandResult result = scan_and_record(context, request, status);
  status.state = result ? syncer::ServiceState::ok : syncer::ServiceState::failing;
  if (!result) status.messages.insert(status.messages.begin(), result.error().message);
  reporter.update(std::move(status));
  return result;
}

cli::CommandSpec scan_spec() {
  cli::OptionSpec where =
      cli::where_option("instead of naming the networks, scan all networks without subnets");
  where.replaces_positionals = true;
  std::vector<cli::OptionSpec> options = {
      where,
      {.name = "router",
       .value_name = "HOST",
       .help = "also read this router's ARP and IPv6 neighbor tables with snmpbulkwalk, which "
               "takes the SNMP version and secrets from snmp.conf in the directory $SNMPCONFPATH",
       .repeats = true},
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
          "Discover hosts with ARP, ping or SNMP. The hosts are recorded as observations.",
          {{.name = "NETWORK",
            .help = "CIDR or id of a network in ipam; an IPv4 network must be no larger than a /16",
            .repeats = true}},
          std::move(options),
          {"ipam scan 192.168.1.0/24", "ipam scan 10.1.0.0/24 10.2.0.0/20 --rate 1000 --dry-run",
           "ipam scan 10.1.0.0/24 2001:db8:1::/64 --router 10.0.0.1",
           "ipam scan --where site=London --router 10.0.0.1",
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
