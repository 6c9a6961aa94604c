// Reads the ARP and neighbor tables of routers by running net-snmp's snmpbulkwalk. The secrets stay
// in that program's snmp.conf, which ipam never opens.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <future>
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
// A long scan reads the routers repeatedly, with this pause. Linux drops an unused entry of a large
// table after a minute, so one reading at the end would miss the hosts that were probed first.
inline constexpr std::chrono::seconds router_reading_pause{30};

// Create this object before the probes. It reads the routers on threads of its own.
class RouterReader {
 public:
  // REQUIRES: no router begins with a hyphen.
  explicit RouterReader(const std::vector<std::string>& routers);

  // Waits for router_settle_time, reads the routers a last time, and returns all that they have
  // listed. It passes a line of progress to `show` at least once per second. Call it only once.
  std::vector<RouterTable> finish(const std::function<void(const std::string&)>& show);

 private:
  std::vector<RouterTable> tables_;
  std::future<void> early_readings_;
  std::promise<void> end_of_probes_;  // It is destroyed first, which also ends those readings.
};

}  // namespace scan
