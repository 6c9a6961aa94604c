#include "cli/support/observation_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "base/stable_sort.hpp"
#include "base/try.hpp"
#include "ipam/model/timestamp.hpp"

namespace cli {
namespace {

constexpr std::size_t report_hosts_max = 65'536;  // in one request
constexpr std::size_t report_bytes_max = 7u << 20;  // The server accepts 8 MiB by default.
// The maximum size of one host in the JSON request, not counting the characters of its hostname.
constexpr std::size_t report_ipv4_bytes = 104, report_ipv6_bytes = 128, report_partial_bytes = 15;
constexpr std::size_t report_hostname_bytes_max = 254;  // A longer name is invalid anyway.

using SeenHosts = std::span<const transfer::SeenHost>;

struct ReportTotals {
  std::uint64_t recorded = 0, unchanged = 0, outside = 0;
  std::uint64_t withheld = 0;  // The server could not accept these partial sightings.
  std::string refusal = {};
  boost::json::array suspects = {};
};

std::uint64_t reported_count(const boost::json::object& response, std::string_view key) {
  const auto number = parse_number(key, text_of(response, key), 0, UINT64_MAX);
  return number ? *number : 0;
}

// Returns how many of the sorted hosts go into the next request. The request ends at the largest
// prefix boundary near the size limit, to keep the hosts of a network together. This matters
// because the server detects false replies, such as proxy ARP, only within one request.
std::size_t next_report_size(SeenHosts hosts) {
  std::size_t limit = 0;
  for (std::size_t bytes = 0; limit < std::min(hosts.size(), report_hosts_max) &&
                              bytes < report_bytes_max; ++limit)
    bytes += std::min(hosts[limit].hostname.size(), report_hostname_bytes_max) +
             (hosts[limit].is_partial ? report_partial_bytes : 0) +
             (hosts[limit].ip.family == ipam::Family::ipv4 ? report_ipv4_bytes : report_ipv6_bytes);
  if (limit == hosts.size()) return limit;
  const auto gap = [hosts](std::size_t at) { return hosts[at - 1].ip.value ^ hosts[at].ip.value; };
  std::size_t best = limit;
  for (std::size_t at = limit; at > limit / 2; --at)
    if (gap(at) > gap(best)) best = at;
  return best;
}

boost::json::object report_body(const Arguments& arguments, SeenHosts hosts) {
  boost::json::array entries;
  for (const transfer::SeenHost& host : hosts) {
    boost::json::object entry;
    entry["ip"] = ipam::to_string(host.ip);
    if (!host.mac.empty()) entry["mac"] = host.mac;
    if (!host.hostname.empty() && host.hostname.size() <= report_hostname_bytes_max)
      entry["hostname"] = host.hostname;
    if (host.seen_at) entry["seen_at"] = ipam::to_rfc3339(*host.seen_at);
    if (host.is_partial) entry["partial"] = true;
    entries.emplace_back(std::move(entry));
  }
  boost::json::object body;
  if (const auto vrf = arguments.get("vrf")) body["vrf"] = *vrf;
  if (arguments.has("trust")) body["trust"] = true;
  if (arguments.has("dry-run")) body["dry_run"] = true;
  body["hosts"] = std::move(entries);
  return body;
}

CommandResult send_report(Context& context, SeenHosts hosts, ReportTotals& totals) {
  const auto body = context.client.post("/observations", report_body(context.arguments, hosts));
  // An older server refuses `partial` with 400, and a mixed cluster with NOT_READY. Without
  // that mark, the hosts would make others silent, so they are left out. A plain IPv4 scan is still
  // recorded, because the clients of those versions recorded it too.
  if (!body && (body.error().status == 400 || body.error().reason == "NOT_READY") &&
      std::ranges::any_of(hosts, &transfer::SeenHost::is_partial)) {
    const bool is_plain = !context.arguments.has("router") && !context.arguments.has("partial");
    std::vector<transfer::SeenHost> others(hosts.begin(), hosts.end());
    for (transfer::SeenHost& host : others)
      if (is_plain && host.ip.family == ipam::Family::ipv4) host.is_partial = false;
    totals.withheld += std::erase_if(others, [](const auto& host) { return host.is_partial; });
    totals.refusal = body.error().message;
    return send_report(context, others, totals);
  }
  if (!body) return base::fail(body.error());
  TRY(const auto response, context.client.object(*body));
  totals.recorded += reported_count(response, "recorded");
  totals.unchanged += reported_count(response, "unchanged");
  totals.outside += reported_count(response, "outside");
  if (const auto* list = response.if_contains("suspect"); list != nullptr && list->is_array())
    for (const boost::json::value& suspect : list->as_array())
      if (suspect.is_object()) totals.suspects.push_back(suspect);
  return base::Ok{};
}

void print_report_totals(Context& context, std::size_t found, const ReportTotals& totals,
                         const boost::json::object& more_json) {
  if (context.format == OutputFormat::json) {
    boost::json::object result;
    result["recorded"] = totals.recorded;
    result["unchanged"] = totals.unchanged;
    result["outside"] = totals.outside;
    result["suspect"] = totals.suspects;
    result.insert(more_json.begin(), more_json.end());
    return print_json(context.io, boost::json::serialize(result));
  }
  if (context.format == OutputFormat::csv) {
    context.io.out << fmt::format("Recorded,Unchanged,Outside\r\n{},{},{}\r\n", totals.recorded,
                                  totals.unchanged, totals.outside);
    return;
  }
  context.io.out << fmt::format(
      "Found {} host{}: {} {}, {} unchanged, {} outside the address plan\n", found,
      found == 1 ? "" : "s", totals.recorded,
      context.arguments.has("dry-run") ? "would be recorded" : "recorded", totals.unchanged,
      totals.outside);
  if (found > 0 && totals.outside == found)
    context.io.err << "Note: no network contains these hosts. Create their networks with `ipam "
                      "network add`, or name their VRF with --vrf.\n";
}

CommandResult judge_suspects(Context& context, const boost::json::array& suspects) {
  std::string dropped;
  for (const boost::json::value& entry : suspects) {
    const boost::json::object& suspect = entry.as_object();
    const std::string mac = printable(text_of(suspect, "mac"));
    const std::string addresses = printable(
        fmt::format("{} addresses in {}", text_of(suspect, "count"), text_of(suspect, "cidr")));
    if (mac.empty())
      dropped += (dropped.empty() ? "" : " and ") + addresses;
    else
      context.io.err << fmt::format(
          "Warning: {} responded for {}, so it is probably an ARP proxy. These responses were not "
          "recorded. If the addresses are really in use, repeat the command with --trust.\n",
          mac, addresses);
  }
  if (dropped.empty()) return base::Ok{};
  return base::fail(failed(fmt::format(
      "{} were not recorded, because almost every address responded, as happens behind some "
      "firewalls. If these hosts are real, repeat the command with --trust", dropped)));
}

}  // namespace

std::vector<OptionSpec> report_options() {
  return {
      {"vrf", 0, "VRF", "VRF that the hosts belong to", {}, "default"},
      {"trust", 0, "",
       "record every address that replied. By default, ipam ignores replies that seem to come from "
       "proxy ARP or a firewall instead of a real host"},
      {"partial", 0, "",
       "record the hosts without making any other host silent or stale; use it if the source "
       "shows only some hosts of a network"},
      {"dry-run", 0, "", "report what would be recorded, without changing anything"},
  };
}

CommandResult report_hosts(Context& context, std::vector<transfer::SeenHost> hosts,
                           const boost::json::object& more_json) {
  if (context.arguments.has("partial"))
    for (transfer::SeenHost& host : hosts) host.is_partial = true;
  base::stable_sort(hosts, [](const transfer::SeenHost& a, const transfer::SeenHost& b) {
    return a.ip < b.ip;
  });
  ReportTotals totals;
  SeenHosts rest = hosts;
  do {  // An empty report is sent too, so that a wrong VRF or token is noticed.
    const std::size_t size = next_report_size(rest);
    if (auto sent = send_report(context, rest.first(size), totals); !sent) {
      CommandError error = sent.error();
      if (totals.recorded > 0 && !context.arguments.has("dry-run"))
        error.message += fmt::format(" ({} hosts were already recorded)", totals.recorded);
      return base::fail(std::move(error));
    }
    rest = rest.subspan(size);
  } while (!rest.empty());
  print_report_totals(context, hosts.size(), totals, more_json);
  TRY_VOID(judge_suspects(context, totals.suspects));
  if (totals.withheld == 0) return base::Ok{};
  const std::string message = fmt::format(
      "{} of the hosts could not be recorded. They come from a partial scan, which needs ipam "
      "1.4.0 on all nodes. The server's error was: {}", totals.withheld, totals.refusal);
  if (context.arguments.has("partial")) return base::fail(failed(message));
  context.io.err << "Warning: " << message << '\n';
  return base::Ok{};
}

}  // namespace cli
