// Reads the network interfaces of this machine.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "scan/targets.hpp"

namespace scan {

// Returns the IP addresses of the named interface, or of all interfaces that are up if the name
// is empty. Each interface also gets an entry with the address 0.0.0.0. The error is a message for
// the user.
std::expected<std::vector<LocalAddress>, std::string> local_addresses(const std::string& interface);

}  // namespace scan
