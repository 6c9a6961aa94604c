// The rows and sheets that the user leaves out of an import with --omit. This code does no I/O.
#pragma once

#include <cstdint>
#include <expected>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace transfer {

// The limit for one import. About this many ranges fit into the URL of a request.
inline constexpr std::size_t omitted_ranges_max = 1000;

// The positions of rows by the name of their sheet, which is empty outside a workbook.
using RowsBySheet = std::map<std::string, std::set<std::uint64_t>>;

class OmittedRows {
 public:
  // Parses values such as "3,7-9,20-", "Hosts:3" and "Hosts". The last colon ends the name of the
  // sheet. An error continues a sentence that begins with the name of the option.
  static std::expected<OmittedRows, std::string> parse(const std::vector<std::string>& values);
  // Returns the value that omits these rows.
  static std::string value_for(const std::string& sheet, const std::set<std::uint64_t>& rows);

  bool empty() const { return ranges_.empty(); }
  // Position 0 stands for the whole sheet. Rows that were given without a sheet match any sheet.
  bool contains(const std::string& sheet, std::uint64_t position) const;
  // Returns the sheets that were named, each with the first row of its last range.
  std::map<std::string, std::uint64_t> last_starts() const;

 private:
  // Maps the first row of each range to the highest row that it or an earlier range includes.
  using Ranges = std::map<std::uint64_t, std::uint64_t>;

  std::map<std::string, Ranges> ranges_;
};

}  // namespace transfer
