// The column names and notations in the tables that other tools export. This code does no I/O.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "transfer/rows/fields.hpp"
#include "transfer/tables/table_columns.hpp"

namespace transfer {

TableDialect dialect_of_header(const std::vector<std::string>& header);
// Returns whether this is the header that phpIPAM's XLS dump has below the title of each subnet.
bool is_phpipam_dump(const std::vector<std::string>& header);
// Returns whether this is the header of a phpIPAM address list. All addresses in such a list are in
// use.
bool lists_phpipam_addresses(const std::vector<std::string>& header);
// Returns whether this sheet is the list of sections or L2 domains in an export of phpIPAM.
bool lists_phpipam_names(std::string_view sheet, const std::vector<std::string>& header);
// Returns the cell without the leading apostrophe that an export adds to prevent formula evaluation
// in spreadsheet programs.
std::string_view unmarked_cell(TableDialect dialect, std::string_view cell);
// Returns whether a program wrote the table, and its rows do not say when.
bool has_unknown_revisions(TableDialect dialect, const std::vector<std::string>& header);
// Returns whether the table has hosts that NetBox or phpIPAM has exported.
bool lists_hosts_of_other_ipam(TableDialect dialect, const std::vector<std::string>& header);
// Returns whether a person wrote the table, as far as its header shows.
bool is_spreadsheet(TableDialect dialect, const std::vector<std::string>& header);
// Adds the field with the row's ID if NetBox has exported the table.
void add_netbox_id(const std::vector<std::string>& header, std::vector<Field>& fields);
// Sets the fields of the columns that have a special meaning in the dialect.
void name_dialect_columns(TableDialect dialect, TableColumns& columns);

// Converts the rows of another tool's table into the fields and values that object_of() accepts.
class DialectRows {
 public:
  explicit DialectRows(TableDialect dialect) : dialect_(dialect) {}

  // Converts the fields of one row in place. Returns false if the row describes no object.
  bool translate(std::vector<Field>& fields, std::uint64_t line, Findings& findings);

 private:
  bool translate_phpipam(std::vector<Field>& fields, std::uint64_t line, Findings& findings);
  void translate_netbox(std::vector<Field>& fields, std::uint64_t line, Findings& findings);

  TableDialect dialect_;
  // Whether a NetBox export has named the VRFs "Global" and "default".
  bool has_global_table_ = false;
  bool has_default_vrf_ = false;
  // Maps each VRF name in a NetBox export to its route distinguisher.
  std::map<std::string, std::string> distinguishers_;
  // Maps each pair of VRF name and network to its phpIPAM section.
  std::map<std::pair<std::string, ipam::Prefix>, std::string> sections_;
};

}  // namespace transfer
