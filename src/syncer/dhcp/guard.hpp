// Decides whether a new file takes so much from the DHCP clients that a person must confirm it.
// Pure.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "ipam/model/address.hpp"
#include "syncer/dhcp/config_text.hpp"

namespace syncer::dhcp {

// Up to this many hosts can always be removed at once, so that small networks need no --force.
inline constexpr std::size_t unguarded_removals_max = 10;
// More subnets than this never lose their service unconfirmed, however many others there are.
inline constexpr std::size_t unguarded_subnets_max = 10;

// The files alone do not show why something changed. The guard asks these questions only if it
// would otherwise refuse the file. An error is the reason why the address plan cannot be read.
struct PlanQuestions {
  // Returns those of the hosts whose allocation had an expiry time and has ended.
  std::function<base::Result<std::set<FileHost>, std::string>(const std::vector<FileHost>&)>
      ended_leases;
  // Returns the networks inside the prefix, including the prefix itself.
  std::function<base::Result<std::set<ipam::Prefix>, std::string>(const ipam::Prefix&)>
      networks_within;
};

// Each check returns the reason for a refusal, with the next step.

// Refuses a file that lacks more than half of the present hosts, apart from leases that have ended.
// A host is identified by its MAC address, so a new IP address is not a removal.
std::optional<std::string> check_hosts(std::string_view present, std::string_view wanted,
                                       const PlanQuestions& plan);

// Refuses a file for Kea in which a tag replaces subnets with their parent or with children that
// have no router, or in which many subnets disappear or lose their router or all their pools. A
// network that was resized, split or merged no longer exists, so such an edit passes.
std::optional<std::string> check_subnets(std::string_view present, std::string_view wanted,
                                         const PlanQuestions& plan);

// Completes the reason for a refusal with the way to confirm the change.
std::string with_force_advice(std::string_view reason);

}  // namespace syncer::dhcp
