// Reads Infoblox CSV. The first value of each line is its record type, and each type has its own
// header line. This code does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/syntax/csv_records.hpp"
#include "transfer/tables/table_row.hpp"

namespace transfer {

class InfobloxTable {
 public:
  // Returns whether the record is a header line, such as "header-network,address*,netmask*,…".
  static bool is_header(const CsvRecord& record);

  void take(const CsvRecord& record, Findings& findings);
  void finish(Findings& findings);

 private:
  // An Infoblox host record. Its addresses are separate records, which take their comment and
  // attributes from the host record.
  struct Host {
    std::uint64_t line = 0;
    std::vector<Field> fields = {};
    // The host's network view, if the file names it.
    std::string view = {};
    std::string addresses = {};  // A list such as "10.0.0.5,10.0.0.6".
    // These flags are true if the host's IPv4 or IPv6 addresses have separate records in the file.
    bool has_ipv4_records = false;
    bool has_ipv6_records = false;
  };

  void take_header(const CsvRecord& record);
  void take_host(std::vector<Field> fields, std::uint64_t line);
  void skip(const CsvRecord& record, const std::string& kind, Findings& findings);
  void add_row(std::vector<Field> fields, std::uint64_t line, Findings& findings);
  // Returns the host record of an address, or nullptr if the file does not have it.
  Host* host_of(const std::vector<Field>& fields, std::uint64_t line, Findings& findings);

  // The column names for each record type.
  std::map<std::string, std::vector<std::string>> columns_;
  // The host records by name. Several views may have the same name.
  std::multimap<std::string, Host> hosts_;
  RowInterpreter rows_;
  bool has_networks_ = false;
  bool has_other_views_ = false;  // True if a row is in a network view other than the default view.
  // The line number of the first row that names no network view.
  std::uint64_t viewless_line_ = 0;
  // The line number of the first A, AAAA or PTR record.
  std::uint64_t dns_record_line_ = 0;
  std::set<std::string> viewless_networks_;
};

}  // namespace transfer
