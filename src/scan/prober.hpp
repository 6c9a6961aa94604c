// Runs a scan with the real clock and sockets. It blocks the calling thread until the scan ends.
#pragma once

#include <expected>
#include <functional>
#include <string>
#include <vector>

#include "scan/findings.hpp"
#include "scan/sweep.hpp"

namespace scan {

struct Options {
  std::vector<Network> networks;
  std::string interface;  // If empty, all interfaces are used.
  int rate = rate_default;
};

using ShowProgress = std::function<void(const Progress&)>;

// Runs the scan, and calls `show` about ten times per second. An error is a message for the user,
// and means that the scan has no result at all.
std::expected<Findings, std::string> probe(const Options& options, const ShowProgress& show);

}  // namespace scan
