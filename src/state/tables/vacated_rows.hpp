// Writes and reads the table `vacated_ranges`, which format 22 adds. It has no history. Its days
// count from 1970, and its causes are the values of ipam::VacatedBy. Database owns this object.
#pragma once

#include "ipam/model/change.hpp"
#include "sqlite/sqlite.hpp"
#include "state/tables/row.hpp"

namespace state {

class VacatedRows {
 public:
  // The connection must outlive this object.
  explicit VacatedRows(sqlite::Connection& connection);

  void write(const ipam::VacatedRange& range);
  void erase(const ipam::VacatedEnded& ended);
  void erase(ipam::VrfId vrf) { delete_of_vrf_.run(vrf.value()); }

 private:
  sqlite::Statement put_, delete_, delete_of_vrf_;
};

// Throws Damage if a value or the checksum is wrong.
ipam::VacatedRange read_vacated(const Row& row);

}  // namespace state
