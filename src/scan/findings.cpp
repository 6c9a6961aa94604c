#include "scan/findings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

namespace scan {
namespace {

void add_table_messages(const RouterTable& table, Findings& findings) {
  for (const std::string& warning : table.warnings)
    findings.warnings.push_back(fmt::format("on the router {}, {}", table.router, warning));
  if (!table.failure.empty())
    findings.failures.push_back(
        fmt::format("cannot read the router {}: {}", table.router, table.failure));
  else if (table.hosts.empty())
    findings.warnings.push_back(fmt::format(
        "the router {} shows no ARP or neighbor entries. Check its SNMP view and context",
        table.router));
}

// REQUIRES: `listed` is sorted.
void count_listed(const std::vector<Host>& listed, const RangeSet& plan, RouterSummary& summary) {
  std::optional<Address> previous, previous_subnet;
  for (const Host& host : listed) {
    if (std::exchange(previous, host.ip) == host.ip) continue;
    ++summary.hosts;
    if (plan.contains(host.ip)) continue;
    ++summary.outside;
    const Address subnet{host.ip.family, host.ip.value >> (is_ipv6(host.ip) ? 64 : 8)};
    if (std::exchange(previous_subnet, subnet) != subnet &&
        summary.examples.size() < outside_examples_max)
      summary.examples.push_back(ipam::to_string(host.ip));
  }
}

// The router that delivered the pings has their entries. A standby router has only a few.
bool lists_most_replies(const std::vector<Host>& table, const std::vector<Host>& hosts,
                        const Range& range) {
  std::ptrdiff_t balance = 0;
  for (const Host& host : entries_in(hosts, range))
    if (!host.is_cached && !host.mac)
      balance += entries_in(table, {host.ip, host.ip}).empty() ? -1 : 1;
  return balance >= 0;
}

bool looks_random(const Address& ip) {
  const auto identifier = static_cast<std::uint64_t>(ip.value);
  const bool is_eui64 = (identifier >> 24 & 0xffff) == 0xfffe;
  return is_ipv6(ip) && identifier >> 32 != 0 && !is_eui64;
}

}  // namespace

void sort_unique(std::vector<Host>& hosts) {
  std::ranges::sort(hosts);
  hosts.erase(std::unique(hosts.begin(), hosts.end()), hosts.end());
}

RouterSummary merge_tables(const std::vector<RouterTable>& tables,
                           const std::vector<Network>& networks, const RangeSet& plan,
                           Findings& findings) {
  RouterSummary summary;
  std::vector<Host> listed;
  std::vector<Host> covered;  // These entries come from the routers that were read completely.
  for (const RouterTable& table : tables) {
    add_table_messages(table, findings);
    ++(table.failure.empty() ? summary.read : summary.failed);
    for (const auto& [reason, count] : table.skipped) summary.skipped[reason] += count;
    listed.append_range(table.hosts);
    if (table.failure.empty()) covered.append_range(table.hosts);
  }
  sort_unique(covered);
  sort_unique(listed);
  count_listed(listed, plan, summary);

  for (const Network& network : networks)
    for (const Host& entry : entries_in(listed, network.range))
      findings.hosts.push_back({.ip = entry.ip, .mac = entry.mac, .is_cached = true});
  sort_unique(findings.hosts);
  for (const Network& network : networks) {
    const auto examine = [&](const std::string& cidr, const Range& range) {
      if (!entries_in(covered, range).empty() &&
          (summary.failed == 0 || lists_most_replies(covered, findings.hosts, range)))
        return;
      // An attached network needs no router, but a part of a table must not pass for all of it.
      if (!findings.attached.contains(network.cidr) || !entries_in(listed, range).empty())
        findings.partial.push_back(range);
      if (summary.failed > 0) return;
      findings.warnings.push_back(fmt::format(
          "no router has an entry in {}. Check that --router names its router, and that the SNMP "
          "context selects its VRF", cidr));
    };
    examine(network.cidr, network.range);
    if (entries_in(covered, network.range).empty()) continue;
    for (const ipam::Prefix& subnet : network.subnets) {
      const Range range{subnet.base, subnet.last()};
      if (!entries_in(findings.hosts, range).empty()) examine(ipam::to_string(subnet), range);
    }
  }
  return summary;
}

std::size_t drop_temporary(const std::vector<Network>& networks, std::vector<Host>& hosts) {
  RangeSet known;
  for (const Network& network : networks)
    for (const Range& range : network.known) known.add(range);
  std::set<Address> dropped;
  for (const Host& host : hosts)
    if (looks_random(host.ip) && !known.contains(host.ip)) dropped.insert(host.ip);
  std::erase_if(hosts, [&dropped](const Host& host) { return dropped.contains(host.ip); });
  return dropped.size();
}

}  // namespace scan
