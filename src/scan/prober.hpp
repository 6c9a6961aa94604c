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
  Range range;  // the usable addresses
};

struct Options {
  std::vector<Network> networks;
  std::string interface;  // If it is empty, all interfaces are used.
  int rate = rate_default;
};

struct Findings {
  std::vector<Host> hosts;
  bool lacked_arp = false;  // An attached network was probed with ICMP for lack of privileges.
  // Each of these messages names addresses about which the scan can say nothing.
  std::vector<std::string> failures = {};
  // Each of these messages names a network that was silent, but that may not be empty.
  std::vector<std::string> warnings = {};
};

// Calls `show` about ten times per second. The error is a message for the user, and it means that
// there is no result at all.
base::Result<Findings, std::string> probe(const Options& options,
                                          const std::function<void(const Progress&)>& show);

}  // namespace scan
