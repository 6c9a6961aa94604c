// Remembers the ranges that a sheet or a document has reserved so far, so that each range is
// imported only once. A summary table, a title and merged cells can all repeat the same DHCP range.
// This code does no I/O.
#pragma once

#include <set>
#include <string>
#include <tuple>

#include "transfer/rows/row.hpp"

namespace transfer {

class KnownRanges {
 public:
  // Returns whether the range is new.
  bool add(const ReservationRow& row) {
    return ranges_.emplace(row.vrf, row.first, row.last).second;
  }

 private:
  std::set<std::tuple<std::string, ipam::Address, ipam::Address>> ranges_;
};

}  // namespace transfer
