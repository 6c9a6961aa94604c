// Reserves the addresses in the columns that the user has mapped to `reserve`. They belong to other
// devices than the row's, such as DNS servers. This code does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "transfer/tables/table_columns.hpp"

namespace transfer {

class ReservedColumns {
 public:
  void note(const CsvRecord& row, const TableColumns& columns, Findings& findings);
  // Adds the reservations. They follow the table's rows, so that the server knows its hosts and
  // subnets even if the file is sent in batches. It drops those that are not needed.
  void finish(Findings& findings);

 private:
  struct Cell {
    std::uint64_t line = 0;
    std::string heading;
  };
  // The first cell with each address, by VRF and address.
  std::map<std::pair<std::string, ipam::Address>, Cell> cells_;
};

}  // namespace transfer
