// Reads the network interfaces of this machine.
#pragma once

#include <string>
#include <vector>

#include "base/result.hpp"
#include "scan/targets.hpp"

namespace scan {

// Returns the IPv4 addresses of the named interface, or of all interfaces that are up if the name
// is empty, and one entry 0.0.0.0 for each of them. The error is a message for the user.
base::Result<std::vector<LocalAddress>, std::string> local_addresses(const std::string& interface);

}  // namespace scan
