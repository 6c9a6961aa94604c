// Distinguishes networks that hold hosts from networks that only hold other networks. This code
// does no I/O.
#pragma once

#include "ipam/index/usage/shortage.hpp"
#include "ipam/model/model.hpp"

namespace api {

// Returns false for a container and for a network that has subnets. Such a network is meant to be
// divided completely, and its remaining addresses are not capacity for hosts.
inline bool is_for_hosts(const ipam::Network& network, const ipam::NetworkStats& stats) {
  return network.status() != ipam::NetworkStatus::container && stats.delegated == 0;
}

using ipam::is_link;

}  // namespace api
