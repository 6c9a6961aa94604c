// Compares Kea's running configuration with a list of subnets. This code does no I/O.
//
// Kea reports its configuration with defaults and in its own notation, so only the values that ipam
// understands are compared: IDs, prefixes, pools, hosts, their classes, options, lease times and
// boot settings. A change of any other setting, which can only come from --base, is found by
// comparing outlines. The outline of a subnet consists of its prefix and those other settings.
#pragma once

#include <boost/json/array.hpp>
#include <optional>
#include <set>
#include <string>

#include "syncer/dhcp/kea_config.hpp"

namespace syncer::dhcp {

// Adds the outlines of the subnets that `outlines` does not have yet.
void add_outlines(boost::json::array& outlines, const boost::json::array& subnets);

// Returns the running subnets that belong to the generated file. Every part that matches `wanted`
// is returned in the notation of `wanted`, so the two lists can be compared with ==.
//
// `running` is the value of "Dhcp4" or "Dhcp6" from config-get. `former` has the outlines of the
// earlier files that Kea may still have. A subnet belongs to the file if it overlaps `wanted` or is
// in `former`, unless it is one of `others`.
boost::json::array served_subnets(const boost::json::value& running,
                                  const boost::json::array& wanted,
                                  const boost::json::array& former,
                                  const std::set<ipam::Prefix>& others);

// Returns the prefix of a subnet that is not equal in both lists.
std::optional<std::string> first_difference(const boost::json::array& served,
                                            const boost::json::array& wanted);

}  // namespace syncer::dhcp
