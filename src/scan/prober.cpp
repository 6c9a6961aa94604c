#include "scan/prober.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <random>

#include "ipam/model/address.hpp"
#include "scan/interfaces.hpp"
#include "scan/sockets.hpp"

namespace scan {
namespace {

constexpr Time progress_interval = std::chrono::milliseconds(100);

// Older kernels report a full neighbor table as EINVAL.
bool is_temporary(int error) {
  return error == EAGAIN || error == ENOBUFS || error == ENOMEM || error == EINTR ||
         error == EINVAL;
}

std::string send_failure(const Target& target, int error) {
  return fmt::format("cannot send a probe to {}: {}. {}",
                     ipam::to_string(ipam::Address{ipam::Family::ipv4, target.ip}),
                     std::strerror(error),
                     is_temporary(error) ? "Try a lower --rate"
                                         : "Check the routes and the firewall of this machine");
}

base::Result<base::Ok, std::string> run_sweep(Sweep& sweep, Sockets& sockets,
                                              const std::function<void(const Progress&)>& show) {
  const auto start = std::chrono::steady_clock::now();
  Time next_progress = {};
  for (;;) {
    const auto now = std::chrono::duration_cast<Time>(std::chrono::steady_clock::now() - start);
    // The sockets are read after the clock, so that a stalled process loses no reply at the end.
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
  const auto locals = local_addresses(options.interface);
  if (!locals) return base::fail(locals.error());
  Sockets sockets(std::random_device{}());
  Targets targets = choose_targets(options.ranges, *locals, sockets.open_arp());
  Findings findings{std::move(targets.own)};
  bool needs_echo = false;
  for (const Target& target : targets.probed) {
    // The kernel would discard the probes without an error, and the network would look empty.
    if (target.source != nullptr && !target.source->has_carrier)
      return base::fail(fmt::format("the interface '{}' has no carrier. Check its link",
                                    target.source->interface));
    needs_echo = needs_echo || target.method != Method::arp;
    findings.lacked_arp = findings.lacked_arp || target.method == Method::attached_echo;
  }
  if (needs_echo) {
    const auto opened = sockets.open_echo(options.interface);
    if (!opened) return base::fail(opened.error());
  }
  Sweep sweep(std::move(targets.probed), options.rate);
  if (const auto done = run_sweep(sweep, sockets, show); !done) return base::fail(done.error());
  const std::vector<Host> hosts = sweep.hosts();
  findings.hosts.insert(findings.hosts.end(), hosts.begin(), hosts.end());
  return findings;
}

}  // namespace scan
