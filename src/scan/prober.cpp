#include "scan/prober.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <random>
#include <span>

#include "base/try.hpp"
#include "ipam/model/address.hpp"
#include "scan/interfaces.hpp"
#include "scan/routes.hpp"
#include "scan/sockets.hpp"

namespace scan {
namespace {

constexpr Time progress_interval = std::chrono::milliseconds(100);

// Returns whether a send that failed with this errno value is worth retrying. EINVAL is included
// because older kernels use it to report a full neighbor table.
bool is_temporary(int error) {
  return error == EAGAIN || error == ENOBUFS || error == ENOMEM || error == EINTR ||
         error == EINVAL;
}

std::string ipv4_text(Ipv4 ip) { return ipam::to_string(ipam::Address{ipam::Family::ipv4, ip}); }

std::string send_failure(const Target& target, int error) {
  return fmt::format("cannot send a probe to {}: {}. {}", ipv4_text(target.ip),
                     std::strerror(error),
                     is_temporary(error) ? "Try a lower --rate"
                                         : "Check the routes and the firewall of this machine");
}

std::string unreachable_reason(const Unreachable& address) {
  if (address.cause == Unreachable::Cause::no_carrier)
    return fmt::format("the interface '{}' has no carrier. Check its link",
                       address.link->interface);
  if (address.cause == Unreachable::Cause::no_source_address)
    return fmt::format("the interface '{}' has no IPv4 address from which to send a ping. To use "
                       "ARP, run the command as root or with the capability CAP_NET_RAW",
                       address.link->interface);
  return fmt::format("{}. Check `ip route get {}`",
                     address.error == EINVAL ? "the route is a blackhole"
                                             : std::strerror(address.error),
                     ipv4_text(address.ip));
}

// Returns the entries whose addresses are in the range. REQUIRES: `entries` is sorted by address.
template <typename Entry>
std::span<const Entry> entries_in(const std::vector<Entry>& entries, const Range& range) {
  return {std::ranges::lower_bound(entries, range.first, {}, &Entry::ip),
          std::ranges::upper_bound(entries, range.last, {}, &Entry::ip)};
}

void explain_unreachable(const Network& network, const Targets& targets, Findings& findings) {
  const auto missed = entries_in(targets.unreachable, network.range);
  if (missed.empty()) return;
  findings.failures.push_back(fmt::format("cannot send a probe to {} address{} of {}: {}",
                                          missed.size(), missed.size() == 1 ? "" : "es",
                                          network.cidr, unreachable_reason(missed.front())));
}

// Adds a message to `findings` if no host in the network replied and this machine has no address in
// the network. In that case, it is unknown whether the probes reached the network.
void explain_silence(const Network& network, const Targets& targets,
                     const std::vector<Host>& replies, Findings& findings) {
  const auto probed = entries_in(targets.probed, network.range);
  if (probed.empty() || !entries_in(replies, network.range).empty() ||
      !entries_in(targets.own, network.range).empty())
    return;
  const Target& first = probed.front();
  if (first.source == nullptr)
    findings.warnings.push_back(fmt::format(
        "no address of {} answered ping. Either the network is empty, or the probes or their "
        "replies are dropped on the way", network.cidr));
  else if (first.source->ip == 0)
    findings.failures.push_back(fmt::format(
        "no address of {} answered on the interface '{}', which has no address in that network. "
        "Check that the interface is connected to it and is not a port of a bridge or bond",
        network.cidr, first.source->interface));
}

// Returns whether the reply comes from this machine. That happens if a second interface of this
// machine is on the same link.
bool is_own_reply(const Host& reply, const Targets& targets,
                  const std::vector<LocalAddress>& locals) {
  return !entries_in(targets.own, {reply.ip, reply.ip}).empty() &&
         std::ranges::count(locals, reply.mac, &LocalAddress::mac) > 0;
}

base::Result<base::Ok, std::string> run_sweep(Sweep& sweep, Sockets& sockets,
                                              const std::function<void(const Progress&)>& show) {
  const auto start = std::chrono::steady_clock::now();
  Time next_progress = {};
  for (;;) {
    const auto now = std::chrono::duration_cast<Time>(std::chrono::steady_clock::now() - start);
    // Read the sockets only after taking `now`. Waiting replies are then still received, even if
    // the process was stalled until the scan's deadline.
    sockets.receive(Time(0), sweep);
    const Sweep::Step step = sweep.next(now);
    if (step.is_done) return base::Ok{};
    if (now >= next_progress) {
      show(sweep.progress());
      next_progress = now + progress_interval;
    }
    if (step.probe == nullptr) {
      sockets.receive(std::min(step.wait_until, next_progress) - now, sweep);
      continue;
    }
    const int error = sockets.send(*step.probe);
    if (error == 0)
      sweep.sent(now);
    else if (!is_temporary(error) || !sweep.retry(now))
      return base::fail(send_failure(*step.probe, error));
  }
}

}  // namespace

base::Result<Findings, std::string> probe(const Options& options,
                                          const std::function<void(const Progress&)>& show) {
  TRY(const auto locals, local_addresses(options.interface));
  const auto routes = RoutingTable::open(options.interface);
  if (!routes) return base::fail(routes.error());
  Sockets sockets(std::random_device{}());
  std::vector<Range> ranges;
  ranges.reserve(options.networks.size());
  for (const Network& network : options.networks) ranges.push_back(network.range);
  const Targets targets = choose_targets(ranges, locals, sockets.open_arp(),
                                         [&routes](Ipv4 ip) { return routes->find(ip); });
  Findings findings{targets.own};
  for (const Network& network : options.networks) explain_unreachable(network, targets, findings);
  if (targets.probed.empty() && !findings.failures.empty())
    return base::fail(fmt::format("{}", fmt::join(findings.failures, "; ")));
  bool needs_echo = false;
  for (const Target& target : targets.probed) {
    needs_echo = needs_echo || target.method != Method::arp || target.retries_with_echo;
    findings.lacked_arp = findings.lacked_arp || target.method == Method::attached_echo;
  }
  if (needs_echo) {
    TRY_VOID(sockets.open_echo(options.interface));
  }
  Sweep sweep(targets.probed, options.rate);
  TRY_VOID(run_sweep(sweep, sockets, show));
  const std::vector<Host> replies = sweep.hosts();
  for (const Host& reply : replies)
    if (!is_own_reply(reply, targets, locals)) findings.hosts.push_back(reply);
  for (const Network& network : options.networks)
    explain_silence(network, targets, replies, findings);
  return findings;
}

}  // namespace scan
