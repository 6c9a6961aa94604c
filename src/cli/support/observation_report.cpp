#include "cli/support/observation_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <utility>

#include "base/try.hpp"
#include "cli/view.hpp"
#include "ipam/model/timestamp.hpp"

namespace cli {
namespace {

constexpr std::size_t report_hosts_max = 65'536;  // in one request
constexpr std::size_t report_bytes_max = 7u << 20;  // The server accepts 8 MiB by default.
constexpr std::size_t report_hostname_bytes_max = 254;  // A longer name is invalid anyway.

using SeenHosts = std::span<const transfer::SeenHost>;

struct ReportTotals {
  std::uint64_t recorded = 0, unchanged = 0, outside = 0;
  boost::json::array suspects = {};
};

std::uint64_t reported_count(const boost::json::object& response, std::string_view key) {
  return client::whole_number_of(client::member(response, key)).value_or(0);
}

boost::json::object report_entry(const transfer::SeenHost& host) {
  boost::json::object entry;
  entry["ip"] = ipam::to_string(host.ip);
  if (!host.mac.empty()) entry["mac"] = host.mac;
  if (!host.duid.empty()) entry["duid"] = host.duid;
  if (!host.hostname.empty() && host.hostname.size() <= report_hostname_bytes_max)
    entry["hostname"] = host.hostname;
  if (host.seen_at) entry["seen_at"] = ipam::to_rfc3339(*host.seen_at);
  if (host.is_partial) entry["partial"] = true;
  constexpr const char* evidence_names[] = {"reply", "cache", "lease"};
  entry["evidence"] = evidence_names[static_cast<std::size_t>(host.evidence)];
  return entry;
}

// Returns the most that report_entry() takes in a request, if its hostname needs no escapes.
std::size_t report_entry_bytes(const transfer::SeenHost& host) {
  std::size_t bytes = sizeof R"({"ip":"","evidence":"reply"})";
  bytes += host.ip.family == ipam::Family::ipv4 ? 15U : 39U;
  if (!host.mac.empty()) bytes += sizeof R"("mac":"")" + host.mac.size();
  if (!host.duid.empty()) bytes += sizeof R"("duid":"")" + host.duid.size();
  if (!host.hostname.empty())
    bytes += sizeof R"("hostname":"")" + std::min(host.hostname.size(), report_hostname_bytes_max);
  if (host.seen_at) bytes += sizeof R"("seen_at":"2030-01-31T12:00:00.000Z")";
  if (host.is_partial) bytes += sizeof R"("partial":true)";
  return bytes;
}

// Returns how many of the sorted hosts go into the next request. The server judges a network by one
// request, so it ends at the largest prefix boundary within the limits. A network that spans this
// boundary is too large for any request.
std::size_t next_report_size(SeenHosts hosts) {
  std::size_t limit = 0;
  for (std::size_t bytes = 0; limit < std::min(hosts.size(), report_hosts_max) &&
                              bytes < report_bytes_max; ++limit)
    bytes += report_entry_bytes(hosts[limit]);
  if (limit == hosts.size()) return limit;
  const auto gap = [hosts](std::size_t at) {
    const ipam::Address &before = hosts[at - 1].ip, &after = hosts[at].ip;
    return std::pair(before.family != after.family, before.value ^ after.value);
  };
  std::size_t best = limit;
  for (std::size_t at = limit; at > 0; --at)
    if (gap(at) > gap(best)) best = at;
  return best;
}

// Returns whether hosts[at] is a reply, and the next one is a router's entry for the same host.
bool is_confirmed_reply(SeenHosts hosts, std::size_t at) {
  if (at + 1 == hosts.size()) return false;
  const transfer::SeenHost &host = hosts[at], &next = hosts[at + 1];
  return host.ip == next.ip && host.evidence != next.evidence &&
         (host.mac.empty() || host.mac == next.mac);
}

// `hosts` is the part of the report that goes into this request.
boost::json::object report_body(const Arguments& arguments, const HostReport& report,
                                SeenHosts hosts) {
  boost::json::array entries;
  for (const transfer::SeenHost& host : hosts) entries.emplace_back(report_entry(host));
  boost::json::object body;
  if (const auto vrf = arguments.get("vrf")) body["vrf"] = *vrf;
  if (arguments.has("trust")) body["trust"] = true;
  if (arguments.has("dry-run")) body["dry_run"] = true;
  if (hosts.size() < report.hosts.size()) body["split"] = true;
  if (report.is_damaged) body["damaged"] = true;
  if (report.began_at_revision) body["began_at_revision"] = *report.began_at_revision;
  body["hosts"] = std::move(entries);
  return body;
}

CommandResult send_report(Context& context, const HostReport& report, SeenHosts hosts,
                          ReportTotals& totals) {
  boost::json::object request = report_body(context.arguments, report, hosts);
  auto posted = context.client.post("/observations", request);
  // During a rolling upgrade, a node of the previous release does not know DUIDs.
  if (!posted && posted.error().reason == "UNKNOWN_FIELD") {
    for (boost::json::value& entry : request["hosts"].as_array()) entry.as_object().erase("duid");
    posted = context.client.post("/observations", request);
  }
  TRY(const auto body, std::move(posted));
  TRY(const auto response, context.client.object(body));
  totals.recorded += reported_count(response, "recorded");
  totals.unchanged += reported_count(response, "unchanged");
  totals.outside += reported_count(response, "outside");
  for (const boost::json::value& suspect : client::objects_of(client::member(response, "suspect")))
    totals.suspects.push_back(suspect);
  return {};
}

View report_view(Context& context, std::size_t found, const ReportTotals& totals,
                 const boost::json::object& more_json) {
  boost::json::object result{{"recorded", totals.recorded},
                             {"unchanged", totals.unchanged},
                             {"outside", totals.outside},
                             {"suspect", totals.suspects}};
  result.insert(more_json.begin(), more_json.end());
  const auto advise = [&context, is_outside = found > 0 && totals.outside == found] {
    if (is_outside)
      print_message(context,
                    "Note: no network contains these hosts. Create their networks with "
                    "`ipam network add CIDR`, or name their VRF with --vrf.");
  };
  return {
      .message = fmt::format("Found {} host{}: {} {}, {} unchanged, {} outside the address plan",
                             found, found == 1 ? "" : "s", totals.recorded,
                             context.arguments.has("dry-run") ? "would be recorded" : "recorded",
                             totals.unchanged, totals.outside),
      .json = boost::json::serialize(result),
      .csv = fmt::format("Recorded,Unchanged,Outside\r\n{},{},{}\r\n", totals.recorded,
                         totals.unchanged, totals.outside),
      .notes = advise};
}

CommandResult judge_suspects(const Arguments& arguments, const boost::json::array& suspects,
                             std::vector<std::string>& warnings) {
  std::string dropped;
  for (const boost::json::value& entry : suspects) {
    const boost::json::object& suspect = entry.as_object();
    const std::string mac = printable(text_of(suspect, "mac"));
    const std::string addresses = printable(
        fmt::format("{} addresses in {}", text_of(suspect, "count"), text_of(suspect, "cidr")));
    if (mac.empty())
      dropped += (dropped.empty() ? "" : " and ") + addresses;
    else
      warnings.push_back(fmt::format(
          "{} responded for {}, so it is probably an ARP proxy. These responses were not "
          "recorded{}. If the addresses are really in use, repeat the command with --trust.",
          mac, addresses, arguments.has("router") ? ", but replies to ping still count" : ""));
  }
  if (dropped.empty()) return {};
  return std::unexpected(failed(fmt::format(
      "{} were not recorded, because almost every address responded, as happens behind some "
      "firewalls. If these hosts are real, repeat the command with --trust",
      dropped)));
}

std::expected<ReportTotals, CommandError> send_reports(Context& context, const HostReport& report) {
  ReportTotals totals;
  SeenHosts rest = report.hosts;
  do {  // An empty report is sent too, so that a wrong VRF or token is noticed.
    const std::size_t size = next_report_size(rest);
    if (auto sent = send_report(context, report, rest.first(size), totals); !sent) {
      CommandError error = sent.error();
      if (totals.recorded > 0 && !context.arguments.has("dry-run"))
        error.message += fmt::format(" ({} hosts were already recorded)", totals.recorded);
      return std::unexpected(std::move(error));
    }
    rest = rest.subspan(size);
  } while (!rest.empty());
  return totals;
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

ReportedHosts report_hosts(Context& context, HostReport report) {
  std::vector<transfer::SeenHost>& hosts = report.hosts;
  if (context.arguments.has("partial"))
    for (transfer::SeenHost& host : hosts) host.is_partial = true;
  std::ranges::stable_sort(hosts, [](const transfer::SeenHost& a, const transfer::SeenHost& b) {
    return a.ip < b.ip;
  });
  ReportedHosts reported;
  for (std::size_t at = 0; at < hosts.size(); ++at)
    if (!is_confirmed_reply(hosts, at)) ++reported.count;
  const auto totals = send_reports(context, report);
  if (!totals) return {.result = std::unexpected(totals.error()), .count = reported.count};
  reported.result = print(context, report_view(context, reported.count, *totals, report.more_json));
  if (reported.result)
    reported.result = judge_suspects(context.arguments, totals->suspects, reported.warnings);
  for (const std::string& warning : reported.warnings) context.io.print_note("Warning: " + warning);
  return reported;
}

}  // namespace cli
