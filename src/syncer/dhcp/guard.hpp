// Decides whether a new DHCP file removes so many hosts or subnets that a person must confirm the
// change. This code does no I/O.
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
// If more than this many subnets would lose DHCP service, the change always needs confirmation,
// regardless of the total number of subnets.
inline constexpr std::size_t unguarded_subnets_max = 10;

// Queries to the address plan that show why the file changed. The checks call them only if they
// would otherwise refuse the file. An error says why the address plan cannot be read.
struct PlanQuestions {
  // Returns those of the hosts whose allocation had an expiry time and has ended.
  std::function<base::Result<std::set<FileHost>, std::string>(const std::vector<FileHost>&)>
      ended_leases;
  // Returns the networks inside the prefix, including the prefix itself.
  std::function<base::Result<std::set<ipam::Prefix>, std::string>(const ipam::Prefix&)>
      networks_within;
};

// Each check below compares the `present` file with the `wanted` file. It returns nullopt to accept
// the change, or else the reason for refusing it and what the user can do.

// Refuses a file that lacks more than half of the present hosts, apart from leases that have ended.
// A host is identified by its MAC address, so a new IP address is not a removal.
std::optional<std::string> check_hosts(std::string_view present, std::string_view wanted,
                                       const PlanQuestions& plan);

// Refuses a Kea file in which a change of tags replaces subnets with their parent, or with children
// that have no router. Also refuses a file in which many subnets disappear, or lose their router or
// all their pools. Resizing, splitting or merging a network is accepted, because the old network
// then no longer exists in the address plan.
std::optional<std::string> check_subnets(std::string_view present, std::string_view wanted,
                                         const PlanQuestions& plan);

// Appends advice on using --force to the reason for a refusal.
std::string with_force_advice(std::string_view reason);

}  // namespace syncer::dhcp
