// Runs a scan with the real clock and sockets. It blocks the calling thread until the scan ends.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "scan/sweep.hpp"

namespace scan {

struct Options {
  std::vector<Range> ranges;
  std::string interface;  // If it is empty, all interfaces are used.
  int rate = rate_default;
};

struct Findings {
  std::vector<Host> hosts;
  bool lacked_arp = false;  // An attached network was probed with ICMP for lack of privileges.
};

// Calls `show` about ten times per second. The error is a message for the user.
base::Result<Findings, std::string> probe(const Options& options,
                                          const std::function<void(const Progress&)>& show);

}  // namespace scan
