// Reads Infoblox CSV. The first value of each line is its record type, and each type has its own
// header line. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/syntax/csv_records.hpp"
#include "transfer/tables/table_row.hpp"

namespace transfer {

class InfobloxTable {
 public:
  // "header-network,address*,netmask*,…"
  static bool is_header(const CsvRecord& record);

  void take(const CsvRecord& record, Findings& findings);
  void finish(Findings& findings);

 private:
  // Says what its addresses, which are records of their own, do not: its comment and attributes.
  struct Host {
    std::uint64_t line = 0;
    std::vector<Field> fields = {};
    std::string addresses = {};  // "10.0.0.5,10.0.0.6"
    // The addresses of this family have lines of their own.
    bool has_ipv4_records = false;
    bool has_ipv6_records = false;
  };

  void take_header(const CsvRecord& record);
  void take_host(std::vector<Field> fields, std::uint64_t line);
  // The one that an address is of; nullptr: the file does not have it.
  Host* host_of(const std::vector<Field>& fields);

  std::map<std::string, std::vector<std::string>> columns_;  // by the kind of line
  std::multimap<std::string, Host> hosts_;  // by name, which several views may have
  RowInterpreter rows_;
};

}  // namespace transfer
