#include "scan/prober.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <random>

#include "base/try.hpp"
#include "ipam/model/address.hpp"
#include "scan/interfaces.hpp"
#include "scan/routes.hpp"
#include "scan/sockets.hpp"
#include "transfer/sightings/sighting.hpp"

namespace scan {
namespace {

constexpr Time progress_interval = std::chrono::milliseconds(100);

// Returns whether a send that failed with this errno value is worth retrying. EINVAL is included
// because older kernels use it to report a full neighbor table. EADDRNOTAVAIL occurs while a new
// IPv6 address is checked for duplicates.
bool is_temporary(int error) {
  return error == EAGAIN || error == ENOBUFS || error == ENOMEM || error == EINTR ||
         error == EINVAL || error == EADDRNOTAVAIL;
}

std::string send_failure(const Target& target, int error) {
  return fmt::format("cannot send a probe to {}: {}. {}", ipam::to_string(target.ip),
                     std::strerror(error),
                     is_temporary(error) ? "Try a lower --rate"
                                         : "Check the routes and the firewall of this machine");
}

std::string unreachable_reason(const Unreachable& address) {
  if (address.cause == Unreachable::Cause::no_carrier)
    return fmt::format("the interface '{}' has no carrier. Check its link",
                       address.link->interface);
  if (address.cause == Unreachable::Cause::no_source_address && is_ipv6(address.ip))
    return fmt::format("the interface '{}' has no IPv6 address. Enable IPv6 on it",
                       address.link->interface);
  if (address.cause == Unreachable::Cause::no_source_address)
    return fmt::format("the interface '{}' has no IPv4 address from which to send a ping. To use "
                       "ARP, run the command with `sudo -E` or with the capability CAP_NET_RAW",
                       address.link->interface);
  return fmt::format("{}. Check `ip route get {}`",
                     address.error == EINVAL ? "the route is a blackhole"
                                             : std::strerror(address.error),
                     ipam::to_string(address.ip));
}

void explain_unreachable(const Network& network, const Targets& targets, Findings& findings) {
  const auto missed = entries_in(targets.unreachable, network.range);
  if (missed.empty()) return;
  findings.partial.push_back(network.range);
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
  findings.partial.push_back(network.range);
  const Target& first = probed.front();
  if (first.source == nullptr)
    findings.warnings.push_back(fmt::format(
        "no address of {} answered ping. Either the network is empty, or the probes or their "
        "replies are dropped on the way", network.cidr));
  else if (!first.source->has_ip())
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
         std::ranges::contains(locals, reply.mac, &LocalAddress::mac);
}

std::expected<void, std::string> run_sweep(Sweep& sweep, Sockets& sockets,
                                           const ShowProgress& show) {
  const auto start = std::chrono::steady_clock::now();
  Time next_progress = {};
  for (;;) {
    const auto now = std::chrono::duration_cast<Time>(std::chrono::steady_clock::now() - start);
    // Read the sockets only after taking `now`. Waiting replies are then still received, even if
    // the process was stalled until the scan's deadline.
    sockets.receive(Time(0), sweep);
    const Sweep::Step step = sweep.next(now);
    if (step.is_done) return {};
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
      return std::unexpected(send_failure(*step.probe, error));
  }
}

// Sends the probes, and returns the hosts that replied.
std::expected<std::vector<Host>, std::string> send_probes(const std::vector<Target>& targets,
                                                          const Options& options, Sockets& sockets,
                                                          const ShowProgress& show) {
  for (const Target& target : targets) {
    if (target.method == Method::neighbor && !target.retries_with_echo) continue;
    TRY_VOID(sockets.open_echo(target.ip.family, options.interface));
  }
  Sweep sweep(targets, options.rate);
  TRY_VOID(run_sweep(sweep, sockets, show));
  return sweep.hosts();
}

// Returns the candidates of the networks, and the IPv6 addresses that are known to be on the link.
std::vector<Range> ranges_to_probe(const std::vector<Network>& networks, std::vector<Host> on_link,
                                   const std::vector<LocalAddress>& locals) {
  for (const LocalAddress& local : locals)
    if (is_ipv6(local.ip)) on_link.push_back({local.ip});
  std::vector<Range> ranges;
  for (const Network& network : networks) {
    ranges.append_range(network.candidates);
    for (const Host& host : on_link)
      if (network.range.contains(host.ip) && !transfer::is_link_local(host.ip))
        ranges.push_back({host.ip, host.ip});
  }
  return ranges;
}

}  // namespace

std::expected<Findings, std::string> probe(const Options& options, const ShowProgress& show) {
  TRY(const auto locals, local_addresses(options.interface));
  const auto routes = RoutingTable::open(options.interface);
  if (!routes) return std::unexpected(routes.error());
  Sockets sockets(std::random_device{}());
  const bool is_privileged = sockets.open_neighbor();
  TRY(const auto on_link, send_probes(choose_groups(options.networks, locals), options, sockets,
                                      [](const Progress&) {}));
  const Targets targets =
      choose_targets(ranges_to_probe(options.networks, on_link, locals), locals,
                     is_privileged, [&](const Address& ip) { return routes->find(ip); });
  Findings findings{.hosts = targets.own, .has_probed = !targets.probed.empty()};
  findings.lacked_arp =
      std::ranges::contains(targets.probed, Method::attached_echo, &Target::method);
  for (const Network& network : options.networks) {
    explain_unreachable(network, targets, findings);
    const auto probed = entries_in(targets.probed, network.range);
    const auto is_direct = [](const Target& one) { return one.method == Method::neighbor; };
    if (!probed.empty() && std::ranges::all_of(probed, is_direct))
      findings.attached.insert(network.cidr);
  }
  TRY(const auto replies, send_probes(targets.probed, options, sockets, show));
  for (const Host& reply : replies)
    if (!is_own_reply(reply, targets, locals)) findings.hosts.push_back(reply);
  for (const Network& network : options.networks)
    explain_silence(network, targets, replies, findings);
  return findings;
}

}  // namespace scan
