// The table `observations`, which format 10 adds (migrations.cpp). It has no history. `sort_key` is
// the family and the address in network byte order, so that one statement deletes a range. Days
// count from 1970, and an absent MAC address is NULL. Database owns this from that format on.
#pragma once

#include "ipam/model/change.hpp"
#include "sqlite/sqlite.hpp"
#include "state/tables/row.hpp"

namespace state {

class ObservationRows {
 public:
  // The connection must outlive this object.
  explicit ObservationRows(sqlite::Connection& connection);

  void write(const ipam::Observation& observation);
  void erase(const ipam::ObservationsDeleted& range);
  void erase(ipam::VrfId vrf) { delete_vrf_.run(vrf.value()); }

 private:
  sqlite::Statement put_, delete_range_, delete_vrf_;
};

// Throws Damage if a value or the checksum is wrong.
ipam::Observation read_observation(const Row& row);

}  // namespace state
