// Decides which field each column of a table fills, from its name, a sample of its values and the
// user's corrections. This code does no I/O.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/rows/findings.hpp"
#include "transfer/syntax/csv_records.hpp"
#include "transfer/tables/secret_spans.hpp"

namespace transfer {

// The tool that wrote a table, if its columns or values need special treatment.
enum class TableDialect : std::uint8_t {
  general,
  ipam_export,
  ipam_web_table,
  phpipam,
  netbox,
  nautobot,
  windows_dhcp,
  kea,
};

struct TableColumn {
  // The column name as the file spells it, or a generated name such as "column 3".
  std::string header;
  std::string label;  // The value for Field::label.
  // The field that the column fills. It is a Field::name, or dhcp_range, dhcp_start or dhcp_end.
  std::string field;
  bool is_fixed = false;  // True if the user or the dialect has chosen the field.
  bool is_guessed = false;  // True if the field was chosen by the column's values.
  bool is_secret = false;   // These two are the same as in ColumnUse.
  bool is_left_out = false;
  // What its headings say. The column may still wait for a value that makes it secret.
  Secrecy secrecy = Secrecy::none;
  bool is_ipv6 = false;
  bool reserves = false;  // The user has mapped it to `reserve`, and its cells become metadata.
};
using TableColumns = std::vector<TableColumn>;

// What a table takes over from an earlier one that it continues.
struct InheritedSecret {
  Secrecy secrecy = Secrecy::none;
  std::string heading = {};
};

struct TableSample {
  const CsvRecord& header;
  const std::vector<CsvRecord>& rows;
  TableDialect dialect;
  bool has_network;  // True if a title names the network, so the rows may have only last octets.
  const std::vector<UpperRow>& above;
  const std::vector<InheritedSecret>& inherited;  // It has an element for each column.
};

// Decides which field each column fills. Warns if it has to guess which column has the addresses.
TableColumns judge_columns(const TableSample& sample, std::uint64_t line, Findings& findings);
// Returns true if the cell is the first to show that its column is secret. The column is then left
// out, unless the user has chosen to store it.
bool reveals_secret(TableColumn& column, std::string_view cell, TableDialect dialect,
                    const ReadOptions& options);
// Notes the columns in `findings`, and returns the use of each one.
std::vector<ColumnUse> report_columns(const TableColumns& columns, const TableSample& sample,
                                      Findings& findings);
// Returns TableColumn::header for a heading, which may be empty.
std::string column_header(std::string_view heading, std::size_t index);
bool has_column_for(const TableColumns& columns, std::initializer_list<std::string_view> fields);

// Returns whether the field holds a network, an address or a range.
bool is_address_field(std::string_view field);

// Describes how much a row looks like the header of a table.
struct HeaderMatch {
  std::size_t known = 0;  // the number of known column names
  bool is_clear = false;  // True if the column names describe addresses, VLANs or VRFs.
  // True if there is a column of names. Without other evidence, such a table lists VRFs.
  bool has_name = false;
  // The index of the first address column. If there is none, the index of the first VID column.
  std::size_t key = SIZE_MAX;
  bool is_key_mapped_to_cidr = false;
};
HeaderMatch match_header(const std::vector<std::string>& cells, const ReadOptions& options);

// Stops the import with an error if a --column option names an unknown field.
void check_column_corrections(Findings& findings);

}  // namespace transfer
