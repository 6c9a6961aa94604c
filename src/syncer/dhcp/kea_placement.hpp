// Decides which subnets belong in the file, given where Kea's configuration includes it. A subnet
// that the file already has always stays. This code does no I/O.
#pragma once

#include <boost/json/array.hpp>
#include <string>
#include <vector>

#include "syncer/dhcp/kea_config.hpp"

namespace syncer::dhcp {

struct PlacedSubnets {
  std::string text;
  std::vector<std::string> warnings = {};
  std::string unserved = {};  // Why Kea does not get a planned subnet at all, or an empty string.
};

// Leaves out the subnets that Kea defines elsewhere, and those that would join a shared network
// although the base file does not list them. REQUIRES: `wanted` is an export or a result of
// merge_with_base().
PlacedSubnets place_subnets(const std::string& wanted, const boost::json::array& present,
                            const boost::json::array& base_entries, const KeaSettings& settings);

}  // namespace syncer::dhcp
