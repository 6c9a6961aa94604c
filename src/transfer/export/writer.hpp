// Rows as texts for other tools. Each row is written on its own, so that a list of any length can
// be streamed. Pure.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/rows/row.hpp"

namespace transfer {

enum class ExportFormat : std::uint8_t {
  csv,      // what Format::csv reads
  json,     // what Format::json reads: one object a line
  hosts,    // hosts(5)
  zone,     // a master file of RFC 1035 §5, of a forward or a reverse zone
  xlsx,     // an Excel workbook with the columns of csv
  kea,      // the value of subnet4 in Kea's configuration
  kea6,     // the value of subnet6
  dnsmasq,  // a file for dhcp-hostsfile
  dhcpd,    // host declarations for ISC dhcpd
  ansible,  // an inventory in INI format
};
inline constexpr std::string_view export_format_names =
    "csv, json, xlsx, hosts, zone, ansible, kea, kea6, dnsmasq or dhcpd";
inline bool is_kea_format(ExportFormat format) {
  return format == ExportFormat::kea || format == ExportFormat::kea6;
}
// export/dhcp_writer.hpp writes these formats. Each has the addresses of one family.
inline bool is_dhcp_format(ExportFormat format) {
  return is_kea_format(format) || format == ExportFormat::dnsmasq || format == ExportFormat::dhcpd;
}
inline ipam::Family dhcp_family_of(ExportFormat format) {
  return format == ExportFormat::kea6 ? ipam::Family::ipv6 : ipam::Family::ipv4;
}
std::optional<ExportFormat> parse_export_format(std::string_view text);
std::string_view media_type(ExportFormat format);

// The columns of an exported table. They must not change once the header has been written.
class ExportColumns {
 public:
  // Adds the columns of VLAN and label rows. A file without such rows does not have them.
  void add_catalog() { has_catalog_ = true; }
  // Appends the column metadata.KEY, unless the field's values already have a column.
  void add_field(const ipam::CustomField& field);

  std::vector<std::string> header() const;
  // REQUIRES: the object is not a FieldRow.
  std::vector<std::string> cells(const Object& object) const;
  // Returns the index at which the columns of the fields begin.
  std::size_t first_field() const;
  // Returns whether the cell is a valid value of a field of this type, which is date or boolean.
  bool has_type(ipam::FieldType type, const Object& object, std::size_t column,
                std::string_view cell) const;
  bool has_only_dates(std::size_t column) const;

 private:
  bool has_catalog_ = false;
  // The fields of each column. A key can have a different one for each kind of object.
  std::vector<std::vector<ipam::CustomField>> fields_;
};

// Of a CSV: people open it in a spreadsheet, which would calculate some texts
// (formula_escaping.hpp).
enum class ForWhom : std::uint8_t { people, programs };

class Writer {
 public:
  // REQUIRES: the format is csv, json or hosts. The others have their own writers.
  explicit Writer(ExportFormat format, ForWhom readers = ForWhom::people)
      : format_(format), readers_(readers) {}

  ExportColumns& table() { return table_; }  // Only csv has columns.
  // What stands before all rows.
  void begin(std::string& out) const;
  // Nothing where the format has no place for it. Only json has the other members of Row.
  void write(std::string& out, const Object& object,
             const std::vector<std::string>& resets = {},
             const ipam::RowHints& hints = {},
             const ipam::Metadata& column_values = {}) const;

 private:
  ExportFormat format_;
  ForWhom readers_;
  ExportColumns table_;
};

}  // namespace transfer
