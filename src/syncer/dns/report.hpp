// Formats the report rows and the metrics of `ipam dns sync`. Rows are formatted directly as text,
// because a JSON tree for hundreds of thousands of rows would be too large. This code does no I/O.
#pragma once

#include <array>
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
  // Sets the initial column widths to fit typical rows, so that rows which are printed later line
  // up.
  void reserve_widths(const std::vector<std::string>& zones);
  bool has_rows() const { return !rows_.empty(); }
  // Prints the rows that were added since the last call. In the JSON format, they form one array.
  // Column titles are printed only by the first call.
  void print();

 private:
  void print_table();

  std::ostream& out_;
  const cli::OutputFormat format_;
  // The rows that are not printed yet, already formatted. In the table format, a tab ends each cell
  // until print() aligns the columns.
  std::string rows_;
  std::array<std::size_t, 6> widths_ = {};  // The column widths, which only grow.
  bool has_titles_ = false;
};

std::string summary_text(const std::string& zone, const Summary& summary, Mode mode);
std::string metrics_text(const std::vector<ZoneStatus>& statuses);

}  // namespace syncer::dns
