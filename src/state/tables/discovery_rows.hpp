// Writes and reads the tables `departures` and `pool_uses`, which format 18 adds. They have no
// history. Days count from 1970, and an unknown MAC address is all zeros. Database owns this
// object.
#pragma once

#include "ipam/model/change.hpp"
#include "sqlite/sqlite.hpp"
#include "state/tables/row.hpp"

namespace state {

class DiscoveryRows {
 public:
  // The connection must outlive this object.
  explicit DiscoveryRows(sqlite::Connection& connection);

  void write(const ipam::Departure& departure);
  void erase(const ipam::Departure& departure);
  void write(const ipam::PoolUse& use);
  void erase(ipam::NetworkId network) { delete_pool_use_.run(network.value()); }

 private:
  sqlite::Statement put_departure_, delete_departure_, put_pool_use_, delete_pool_use_;
};

// These throw Damage if a value or the checksum is wrong.
ipam::Departure read_departure(const Row& row);
ipam::PoolUse read_pool_use(const Row& row);

}  // namespace state
