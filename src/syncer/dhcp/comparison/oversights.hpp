// Finds what an administrator has probably overlooked in the DHCP server's own files. The warnings
// contain no values of settings, because status reports repeat them. A file that cannot be parsed
// gives no warning. This code does no I/O.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "syncer/dhcp/comparison/declarations.hpp"

namespace syncer::dhcp {

// Warns of each host in `wanted` whose MAC address has another address on the same link in dhcpd's
// main configuration, which is called `configuration_file`.
std::vector<std::string> rival_address_warnings(std::string_view wanted,
                                                std::string_view configuration_file,
                                                const Surroundings& around);

// The texts of four lists of Kea's subnets.
struct KeaFiles {
  std::string_view present;
  std::string_view wanted;
  std::string_view exported;
  std::string_view base;
};

// Warns of new subnets without an entry in the base file, if they lack settings of its entries.
std::vector<std::string> missing_entries_warnings(const KeaFiles& files, std::string_view base_file,
                                                  const Surroundings& around);

}  // namespace syncer::dhcp
