// Recognizes the rows of a table that list an address without saying that it is in use. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "transfer/tables/table_columns.hpp"

namespace transfer {

enum class RowUse : std::uint8_t {
  used,
  disputed,  // A column such as "In Use" says no, but the row names a host.
  unclear,   // The row has only an address, but the table does not list every address.
  empty,     // The row has only an address, in a table that lists every address.
  free,      // A word says so.
  boundary,  // It is the network address or the broadcast address.
};

class FreeRows {
 public:
  FreeRows() = default;
  FreeRows(const TableColumns& columns, const std::vector<CsvRecord>& sample);

  // `networks` are those that the title of the table names.
  RowUse use_of(const CsvRecord& row, const std::vector<ipam::Prefix>& networks) const;

 private:
  enum class Role : std::uint8_t {
    address,
    network,
    context,  // It describes the network, or it numbers the rows.
    type,
    reason,
    status,
    name,
    used_flag,
    free_flag,
    detail,
  };
  struct Judged {
    Role role;
    std::string constant;  // A value that every sampled row has says nothing about one of them.
  };
  struct Evidence;

  static Judged judge(const TableColumn& column, std::size_t index,
                      const std::vector<CsvRecord>& sample);
  Evidence evidence_of(const CsvRecord& row) const;

  std::vector<Judged> columns_;
  bool lists_hosts_ = false;  // The table has addresses, and columns that describe them.
  bool has_networks_ = false;
  bool lists_every_address_ = false;
};

}  // namespace transfer
