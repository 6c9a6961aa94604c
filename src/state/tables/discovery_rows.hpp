// Writes and reads the tables `departures` and `pool_uses`, which format 18 adds, and `whole_peaks`
// of format 23. They have no history. Days count from 1970, and an unknown MAC address is all
// zeros. Database owns this object.
#pragma once

#include <functional>
#include <optional>

#include "ipam/model/change.hpp"
#include "sqlite/sqlite.hpp"
#include "state/tables/row.hpp"

namespace state {

class DiscoveryRows {
 public:
  // The connection must outlive this object.
  DiscoveryRows(sqlite::Connection& connection, std::int32_t format);

  void write(const ipam::Departure& departure);
  void erase(const ipam::Departure& departure);
  void write(const ipam::PoolUse& use);
  void erase(ipam::NetworkId network);

 private:
  sqlite::Statement put_departure_, delete_departure_, put_pool_use_, delete_pool_use_;
  std::optional<sqlite::Statement> put_whole_peaks_, delete_whole_peaks_;
};

// These throw Damage if a value or the checksum is wrong.
ipam::Departure read_departure(const Row& row);
ipam::PoolUse read_pool_use(const Row& row);
void for_each_pool_use(sqlite::Connection& connection, std::int32_t format,
                       const std::function<void(const ipam::PoolUse&)>& take);

}  // namespace state
