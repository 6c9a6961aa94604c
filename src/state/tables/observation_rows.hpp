// Writes the table `observations`, which format 10 adds (migrations.cpp). The table has no history.
// `sort_key` is the address family followed by the address in network byte order, so one statement
// can delete an address range. Dates are stored as days since 1970, and an unknown MAC address as
// NULL. The tables `partial_observations` and `observation_evidence` have the same key, and hold
// the fields of later formats unless they are 0. Database owns this object.
#pragma once

#include <optional>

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
  std::optional<sqlite::Statement> put_partial_, put_evidence_;  // Older formats lack these tables.
};

// Decodes a row of `observations`. Throws Damage if a value or the checksum is wrong.
ipam::Observation read_observation(const Row& row);

}  // namespace state
