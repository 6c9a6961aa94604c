// Formats the rows and the metrics of `ipam dns sync`. The rows never become a JSON tree, because a
// first pass can have hundreds of thousands of them. Pure.
#pragma once

#include <ostream>
#include <string>
#include <vector>

#include "cli/common/output.hpp"
#include "syncer/dns/options.hpp"

namespace syncer::dns {

class Report {
 public:
  // `out` outlives the report.
  Report(std::ostream& out, cli::OutputFormat format) : out_(out), format_(format) {}

  void add(const std::string& zone, const Row& row);
  bool has_rows() const { return !rows_.empty(); }
  // Prints the rows since the last call. JSON is one array. Only the first call prints titles.
  void print();

 private:
  void print_table();

  std::ostream& out_;
  const cli::OutputFormat format_;
  std::string rows_;  // It has the final format, except that a tab ends each cell of a table.
  bool has_titles_ = false;
};

std::string metrics_text(const std::vector<ZoneStatus>& statuses);

}  // namespace syncer::dns
