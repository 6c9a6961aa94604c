// Reads the objects and events of the API. Each function returns nothing for malformed input. Pure.
#pragma once

#include <boost/json.hpp>
#include <cstdint>
#include <optional>
#include <string_view>

#include "syncer/dns/plan.hpp"

namespace syncer::dns {

// Returns the number of an id such as "net-7".
std::optional<std::uint64_t> read_id(const boost::json::value& object, std::string_view key);
// The result has the VRF 0 if the object has no vrf_id, as in a list.
std::optional<Network> read_network(const boost::json::value& object);
std::optional<Allocation> read_allocation(const boost::json::value& object);
std::optional<Event> read_event(std::string_view json);

}  // namespace syncer::dns
