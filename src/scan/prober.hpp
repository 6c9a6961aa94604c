// Runs a scan with the real clock and sockets. It blocks the calling thread until the scan ends.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "scan/sweep.hpp"

namespace scan {

struct Network {
  std::string cidr;
  Range range;  // The usable addresses of the network.
};

struct Options {
  std::vector<Network> networks;
  std::string interface;  // If empty, all interfaces are used.
  int rate = rate_default;
};

struct Findings {
  std::vector<Host> hosts;
  // True if a directly attached network was probed with ICMP, because the process lacks the
  // privileges for ARP.
  bool lacked_arp = false;
  // Messages about addresses that could not be scanned.
  std::vector<std::string> failures = {};
  // Messages about networks that sent no reply but may still have hosts.
  std::vector<std::string> warnings = {};
};

// Runs the scan, and calls `show` about ten times per second. An error is a message for the user,
// and means that the scan has no result at all.
base::Result<Findings, std::string> probe(const Options& options,
                                          const std::function<void(const Progress&)>& show);

}  // namespace scan
