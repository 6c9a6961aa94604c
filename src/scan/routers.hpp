// Reads the ARP and neighbor tables of routers by running net-snmp's snmpbulkwalk. The secrets stay
// in that program's snmp.conf, which ipam never opens. It blocks the calling thread.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "scan/findings.hpp"

namespace scan {

// After the probes, a router needs this long to drop the entries of hosts that have gone.
inline constexpr std::chrono::seconds router_settle_time{10};
inline constexpr std::chrono::seconds walk_time_max{600};  // This applies to each table.
// This is enough for about a million IPv4 entries of one router.
inline constexpr std::size_t walk_bytes_max = 64 << 20;
inline constexpr std::size_t routers_in_flight_max = 8;

// Waits for router_settle_time, and then returns one table for each router. The calling thread
// passes a line of progress to `show` several times per second.
// REQUIRES: no router begins with a hyphen.
std::vector<RouterTable> read_routers(const std::vector<std::string>& routers,
                                      const std::function<void(const std::string&)>& show);

}  // namespace scan
