// Turns the difference between two lists of subnets into the commands of Kea's hooks
// libdhcp_host_cmds and libdhcp_subnet_cmds. This code does no I/O.
#pragma once

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <expected>
#include <string>
#include <vector>

namespace syncer::dhcp {

struct KeaCommand {
  std::string name;
  boost::json::object arguments = {};
};

// Returns the commands in an order in which Kea never leases a reserved address to another client:
// 1. Subnets are deleted, and new subnets are added without pools.
// 2. Hosts are deleted if they have ended, or if another host takes their address.
// 3. Resized subnets are updated. Deleting and adding one would briefly refuse its renewals.
// 4. Hosts are updated and then added. Deleting and adding a host would briefly give it a pool
//    address, and an update to an address that is still taken would drop the host.
// 5. Other subnets that differ are updated, which keeps their hosts.
// The error says why only a reload can make the change.
std::expected<std::vector<KeaCommand>, std::string> commands_between(
    const boost::json::array& present, const boost::json::array& wanted);

}  // namespace syncer::dhcp
