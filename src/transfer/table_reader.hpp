// Reads CSV tables exported by spreadsheets, phpIPAM, NetBox, Infoblox and ipam. Pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/csv_records.hpp"
#include "transfer/fields.hpp"
#include "transfer/format_reader.hpp"
#include "transfer/infoblox_table.hpp"

namespace transfer {

// The separator and the line with the names of the columns, which titles may stand above, are found
// by the names that we know (columns.hpp).
class TableReader final : public FormatReader {
 public:
  enum class Dialect : std::uint8_t { general, phpipam, netbox };

  explicit TableReader(Dialect dialect = Dialect::general) : dialect_(dialect) {}

  void feed(std::string_view text, Findings& findings) override;
  void finish(Findings& findings) override;

  // Whether a text of this beginning is a table that we can read.
  static bool is_table(std::string_view head);

 private:
  struct Header {
    std::vector<std::string> columns;
    std::vector<std::string> fields;  // of object_of(), in order
  };

  void take(const CsvRecord& record, Findings& findings);
  void take_header(const CsvRecord& record, Findings& findings);
  void take_row(const CsvRecord& record, Findings& findings);
  // Changes fields to those of object_of(). False: the record holds no object.
  bool adapt(std::vector<Field>& fields, const CsvRecord& record, Findings& findings);

  Dialect dialect_;
  std::optional<CsvRecords> records_;  // none before the first text
  std::uint64_t header_line_ = 0;      // 0: none was found
  Header header_;
  bool has_hosts_ = false;      // and says nothing of their networks: headings do
  bool has_vrfs_ = false;  // a table of nothing else
  bool has_addresses_ = false;  // The table has a column for networks, addresses or ranges.
  std::optional<Row> heading_;  // above the names of the columns
  std::optional<InfobloxTable> infoblox_;
  std::map<std::string, std::string> distinguishers_;  // of NetBox: the RD of each VRF so far
};

}  // namespace transfer
