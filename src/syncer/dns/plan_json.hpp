// Parses the networks, allocations and events in the API's JSON. Each function returns nothing for
// malformed input. This code does no I/O.
#pragma once

#include <boost/json.hpp>
#include <cstdint>
#include <optional>
#include <string_view>

#include "syncer/dns/plan.hpp"

namespace syncer::dns {

// Returns the numeric part of an ID such as "net-7".
std::optional<std::uint64_t> read_id(const boost::json::value& object, std::string_view key);
// Parses a network. Network::vrf is 0 if the JSON object has no vrf_id, which list responses omit.
std::optional<Network> read_network(const boost::json::value& object);
std::optional<Allocation> read_allocation(const boost::json::value& object);
std::optional<Event> read_event(std::string_view json);

}  // namespace syncer::dns
