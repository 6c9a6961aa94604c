// Decides whether a list of subnets endangers the leases of Kea. This code does no I/O.
#pragma once

#include <boost/json/array.hpp>
#include <expected>
#include <optional>
#include <string>

#include "syncer/dhcp/kea_config.hpp"

namespace syncer::dhcp {

// Refuses a pool from which both members of a load-balancing pair lease.
// ipam does not divide pools itself, because the boundary would move with every resize, and the
// members learn of a change at different times.
std::expected<void, std::string> check_pools(const boost::json::array& wanted,
                                             const KeaSettings& settings);

// Describes the first subnet with pools or hosts whose addresses get another subnet ID. Kea stores
// that ID with each lease, and does not renew a lease that has another one.
//
// Keeping the former ID would not help with splits and merges. It would also make the ID depend on
// which changes a process has seen, so the members of a pair could disagree.
std::optional<std::string> changed_subnet_id(const boost::json::array& present,
                                             const boost::json::array& wanted);

// Refuses such a change, unless a reload keeps the leases valid.
std::expected<void, std::string> check_subnet_ids(const boost::json::array& present,
                                                  const boost::json::array& wanted,
                                                  const KeaSettings& settings);

// Refuses a change after which one member of a pair would reject the
// other's leases until its own reload, if that can end the partnership.
std::expected<void, std::string> check_partnership(const boost::json::array& present,
                                                   const boost::json::array& wanted,
                                                   const KeaSettings& settings);

}  // namespace syncer::dhcp
