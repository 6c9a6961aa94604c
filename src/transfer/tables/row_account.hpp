// Evaluates the ledger of a file for its preview: what became of each row, and which of its cells
// may be shown. The server and the CLI share it. This code does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "transfer/rows/omitted_rows.hpp"
#include "transfer/rows/row_ledger.hpp"

namespace transfer {

inline constexpr std::size_t unused_runs_max = 1000;  // Further rows are only counted.

// Its views point into the ledger.
struct RowAccount {
  // One unused row, or consecutive ones that differ only in their numbers.
  struct Run {
    std::string_view source;
    std::uint64_t position = 0;
    std::string text;
    std::uint64_t count = 1;
    std::uint64_t last_position = 0;
    std::string last_text = {};
  };
  // The unused rows of a sheet that differ only in their numbers, or one row that has few alike.
  struct Group {
    std::string_view source;
    std::string text;
    std::uint64_t count = 0;
    // The first and the last position of each range. No other row lies within a range.
    std::vector<std::pair<std::uint64_t, std::uint64_t>> ranges = {};
    std::string last_text = {};
  };
  struct Line {
    std::uint64_t position = 0;
    RowState state = RowState::unused;
    std::vector<std::string_view> cells;
  };
  struct Table {
    std::string_view source;
    RowLedger::Table layout;
    std::vector<Line> rows = {};
  };

  std::uint64_t count(RowState state) const {
    return counts.contains(state) ? counts.at(state) : 0;
  }

  // Headings count as used. A row of several tables is unused if one of them did not use its part.
  std::map<RowState, std::uint64_t> counts;
  std::vector<Run> unused;    // In the order of the file, as the API has released it.
  std::vector<Group> groups;  // The same rows for people, with the smallest groups first.
  std::vector<Table> tables;
  bool has_used_rows = false;  // Headings do not count here.
  bool is_complete = false;   // False if errors ended the reading before the end of the file.
  bool is_truncated = false;  // True if `tables` lacks the rows beyond the ledger's size limit.
};

// How much an account shows. It never shows secret columns.
enum class RowDetail : std::uint8_t {
  log,     // Cells without a recognized heading are reduced to their addresses.
  text,    // Unused rows have their text.
  tables,  // The account also has the cells of all rows.
};

// `refused` has the rows whose objects were refused after the file was read.
RowAccount account_for_rows(const RowLedger& ledger, const RowsBySheet& refused, RowDetail detail);

}  // namespace transfer
