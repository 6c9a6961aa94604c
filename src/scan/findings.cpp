#include "scan/findings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

namespace scan {
namespace {

// The server never treats fewer replies than this as false.
constexpr std::size_t suspect_addresses_min = 4;
// If this share of a network answers ping, the server must check it for false replies.
constexpr std::size_t suspect_percent_min = 80;

// Returns false if the table may lack hosts that it usually has.
bool judge_table(const RouterTable& table, Findings& findings) {
  for (const std::string& warning : table.warnings)
    findings.warnings.push_back(fmt::format("on the router {}, {}", table.router, warning));
  if (!table.failure.empty())
    findings.failures.push_back(
        fmt::format("cannot read the router {}: {}", table.router, table.failure));
  else if (table.hosts.empty())
    findings.warnings.push_back(fmt::format(
        "the router {} shows no ARP or neighbor entries. Check its SNMP view and context",
        table.router));
  return table.failure.empty() && !table.hosts.empty();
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

// Adds to `kept` the addresses of one network whose echo replies the server needs besides their
// entries. It may drop the entries of an ARP proxy, and it recognizes a firewall that answers every
// ping only by the number of replies without a MAC address.
void keep_telling_replies(const Range& range, const std::vector<Host>& listed,
                          const std::vector<Host>& all_replies, std::set<Address>& kept) {
  const auto entries = entries_in(listed, range), replies = entries_in(all_replies, range);
  const bool may_be_firewall =
      replies.size() >= entries.size() + suspect_addresses_min &&
      range.last.value - range.first.value < replies.size() * 100 / suspect_percent_min;
  std::map<std::optional<Mac>, std::size_t> unanswered;
  for (const Host& entry : entries)
    if (entries_in(all_replies, {entry.ip, entry.ip}).empty()) ++unanswered[entry.mac];
  for (const Host& entry : entries) {
    const auto count = unanswered.find(entry.mac);
    if (may_be_firewall || (count != unanswered.end() && count->second >= suspect_addresses_min))
      kept.insert(entry.ip);
  }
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

RangeSet::RangeSet(std::vector<Range> ranges) : ranges_(std::move(ranges)) {
  std::ranges::sort(ranges_, {}, &Range::first);
  for (std::size_t i = 1; i < ranges_.size(); ++i)
    ranges_[i].last = std::max(ranges_[i].last, ranges_[i - 1].last);
}

bool RangeSet::contains(const Address& ip) const {
  const auto after = std::ranges::upper_bound(ranges_, ip, {}, &Range::first);
  return after != ranges_.begin() && ip <= std::prev(after)->last;
}

RouterSummary merge_tables(const std::vector<RouterTable>& tables,
                           const std::vector<Network>& networks, const RangeSet& plan,
                           Findings& findings) {
  RouterSummary summary;
  std::vector<Host> listed;
  bool are_complete = true;
  for (const RouterTable& table : tables) {
    if (!judge_table(table, findings)) are_complete = false;
    ++(table.failure.empty() ? summary.read : summary.failed);
    for (const auto& [reason, count] : table.skipped) summary.skipped[reason] += count;
    listed.insert(listed.end(), table.hosts.begin(), table.hosts.end());
  }
  sort_unique(listed);
  count_listed(listed, plan, summary);

  sort_unique(findings.hosts);
  std::vector<Host> all = findings.hosts;
  std::set<Address> kept;
  for (const Network& network : networks) {
    const auto entries = entries_in(listed, network.range);
    all.insert(all.end(), entries.begin(), entries.end());
    const bool needs_router = !findings.attached.contains(network.cidr);
    // Nothing shows which networks an unread router serves, so it affects all of them.
    if (summary.failed > 0 || (needs_router && !are_complete))
      findings.partial.push_back(network.range);
    const auto examine = [&](const std::string& cidr, const Range& range) {
      keep_telling_replies(range, listed, findings.hosts, kept);
      if (summary.failed > 0 || !entries_in(listed, range).empty()) return;
      if (needs_router) findings.partial.push_back(range);
      findings.warnings.push_back(fmt::format(
          "no router has an entry in {}. Check that --router names its router, and that the SNMP "
          "context selects its VRF", cidr));
    };
    examine(network.cidr, network.range);
    for (const ipam::Prefix& subnet : network.subnets) {
      const Range range{subnet.base, subnet.last()};
      if (!entries.empty() && !entries_in(findings.hosts, range).empty())
        examine(ipam::to_string(subnet), range);
    }
  }
  sort_unique(all);
  // An entry with a MAC address replaces the echo reply, which sorts before it.
  findings.hosts.clear();
  for (const Host& host : all) {
    if (!kept.contains(host.ip) && !findings.hosts.empty() &&
        findings.hosts.back() == Host{host.ip})
      findings.hosts.pop_back();
    findings.hosts.push_back(host);
  }
  return summary;
}

std::size_t drop_temporary(const std::vector<Network>& networks, std::vector<Host>& hosts) {
  std::vector<Range> ranges;
  for (const Network& network : networks)
    ranges.insert(ranges.end(), network.known.begin(), network.known.end());
  const RangeSet known(std::move(ranges));
  return std::erase_if(hosts, [&known](const Host& host) {
    return looks_random(host.ip) && !known.contains(host.ip);
  });
}

}  // namespace scan
