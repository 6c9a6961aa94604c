// Decides whether a new DHCP file removes so many hosts, subnets or pools that a person must
// confirm the change. This code does no I/O.
#pragma once

#include <cstddef>
#include <expected>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "ipam/model/address.hpp"
#include "syncer/dhcp/comparison/differences.hpp"
#include "syncer/dhcp/config_text.hpp"
#include "transfer/export/writer.hpp"
#include "transfer/rows/range_set.hpp"

namespace syncer::dhcp {

// Up to this many hosts can always be removed at once, so that small networks need no --force.
inline constexpr std::size_t unguarded_removals_max = 10;
// If more than this many subnets would lose DHCP service, the change always needs confirmation,
// regardless of the total number of subnets.
inline constexpr std::size_t unguarded_subnets_max = 10;

struct PlannedPool {
  std::string network_id;
  transfer::Range range;
};

// Callbacks that query the address plan to find out why the DHCP file changed. The checks below
// call them only if the new file takes something away. A callback returns an error if the address
// plan cannot be read.
struct PlanQuestions {
  // Returns the subset of the given hosts whose leases have ended. A lease is an allocation with an
  // expiry time.
  std::function<std::expected<std::set<FileHost>, std::string>(const std::vector<FileHost>&)>
      ended_leases;
  // Returns the networks inside the prefix, including the prefix itself.
  std::function<std::expected<std::set<ipam::Prefix>, std::string>(const ipam::Prefix&)>
      networks_within;
  // Returns the pools that contain any of the addresses.
  std::function<std::expected<std::vector<PlannedPool>, std::string>(const transfer::RangeSet&)>
      pools_with = {};
  // Returns the allocated parts of the pool.
  std::function<std::expected<std::vector<transfer::Range>, std::string>(const PlannedPool&)>
      allocated_in = {};
};

// Each check below compares the `present` file with the `wanted` file. It returns nullopt to accept
// the change, or else the reason for refusing it and what the user can do.

// Refuses the change if it removes more than half of the hosts. Hosts whose lease has ended are not
// counted. A host that keeps its identifier and changes its IP address is not removed.
std::expected<void, std::string> check_hosts(std::string_view present, std::string_view wanted,
                                             const PlanQuestions& plan);

// Refuses a new Kea file in these cases:
// - A change of tags replaces subnets with their parent network.
// - A change of tags replaces a subnet with child networks that have no router.
// - Many subnets disappear, or lose their router or all their pools.
// Resizing, splitting or merging a network is accepted. These changes are recognized because the
// old network no longer exists in the address plan.
std::expected<void, std::string> check_subnets(std::string_view present, std::string_view wanted,
                                               const PlanQuestions& plan);

// Refuses the change if hosts without MAC addresses take the last addresses of a pool that is still
// planned. The file for dhcpd cannot take addresses out of a pool, so it always passes.
std::expected<void, std::string> check_emptied_pools(transfer::ExportFormat format,
                                                     std::string_view present,
                                                     std::string_view wanted,
                                                     const PlanQuestions& plan);

// Refuses to replace a file that ipam did not write if any difference is a loss. The reason only
// counts the losses, because viewers can read it in the status report and options can hold secrets.
std::expected<void, std::string> check_takeover(transfer::ExportFormat format,
                                                const std::vector<Difference>& differences);
// Says how to avoid such losses.
std::string takeover_advice(transfer::ExportFormat format);

// Appends advice on using --force to the reason for a refusal.
std::string with_force_advice(std::string_view reason);

}  // namespace syncer::dhcp
