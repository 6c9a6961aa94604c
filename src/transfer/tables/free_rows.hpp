// Detects table rows that list an address that is not in use. This code does no I/O.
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
  free,      // A word in the row says that the address is free.
  boundary,  // The row has the network address or the broadcast address.
};

class FreeRows {
 public:
  FreeRows() = default;
  FreeRows(const TableColumns& columns, const std::vector<CsvRecord>& sample);

  // Decides whether the row's address is in use. `networks` are the networks in the table's title.
  RowUse use_of(const CsvRecord& row, const std::vector<ipam::Prefix>& networks) const;
  // Returns the row's address cells if the row has a name or a MAC address, or else nothing.
  std::vector<std::string_view> addresses_with_name(const CsvRecord& row) const;

 private:
  enum class Role : std::uint8_t {
    address,
    network,
    mask,
    context,  // The column describes the network, or numbers the rows.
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
    // The value that all sampled rows share in this column, if any. Such a value is no evidence
    // that an address is in use.
    std::string constant;
  };
  struct Evidence;

  static Judged judge(const TableColumn& column, std::size_t index,
                      const std::vector<CsvRecord>& sample);
  Evidence evidence_of(const CsvRecord& row) const;
  void survey_boundaries(const std::vector<CsvRecord>& sample);
  bool is_boundary(const Evidence& evidence, const std::vector<ipam::Prefix>& networks) const;

  std::vector<Judged> columns_;
  // The addresses of each network row and broadcast row that together enclose a subnet.
  std::vector<ipam::Address> paired_boundaries_;
  bool has_words_for_hosts_ = false;  // True if a word such as "Network" is a kind of device.
  bool lists_hosts_ = false;  // True if the table has addresses, and columns that describe them.
  bool has_networks_ = false;
  bool lists_every_address_ = false;
};

}  // namespace transfer
