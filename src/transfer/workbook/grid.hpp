// Assembles the cells of a workbook into rows, for all workbook formats. It resolves merged cells,
// reports cells without a usable value, and limits the size of all rows together. This code does no
// I/O.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/rows/findings.hpp"
#include "transfer/syntax/csv_records.hpp"
#include "transfer/workbook/cell_text.hpp"

namespace transfer::workbook {

// Receives the sheets that are not empty. A record's line is its row number. Empty rows are
// omitted.
class RowSink {
 public:
  virtual ~RowSink() = default;
  virtual void begin_sheet(const std::string& name) = 0;
  virtual void add(CsvRecord record) = 0;
  virtual void end_sheet() = 0;
};

struct Merge {
  CellPlace first, last;
};

class Grid {
 public:
  // `sink` and `findings` must outlive the grid.
  Grid(RowSink& sink, Findings& findings, std::size_t bytes_max)
      : sink_(sink), findings_(findings), bytes_max_(bytes_max) {}

  void begin_sheet(std::string_view name);
  void end_sheet();
  void skip_hidden_sheet(std::string_view name);

  // Adds a range of merged cells. REQUIRES: ranges arrive in the order of their first rows, and
  // before the cells of later rows.
  void merge(const Merge& range);
  // Sets a cell's text. Rows must arrive from top to bottom. White space around the text is kept
  // only if ipam exported the workbook.
  void set(CellPlace place, std::string text);
  // Sets a numeric cell. If the spreadsheet program has turned an IP address into this number, the
  // address is restored.
  void set_number(CellPlace place, double number, const NumberFormat& format, bool is_1904 = false);
  void set_error(CellPlace place, std::string_view error);
  void set_uncalculated(CellPlace place);
  void refuse_long_cell(CellPlace place);

  // Stops the import with an error. It always returns false, so that an XmlHandler callback can
  // return the result to stop the parser.
  bool stop(std::string error);
  bool is_over() const { return findings_.is_over(); }
  Findings& findings() { return findings_; }

 private:
  // Counts the cells with the same problem, so that each sheet gets only one message about them.
  struct Tally {
    std::uint64_t count = 0;
    CellPlace first;
    std::string text;

    void add(CellPlace place, std::string_view value);
    std::string cells() const;
  };
  // The merged range that covers one column, from the current row down to last_row.
  struct Cover {
    std::uint32_t last_row = 0;
    std::string text;
    std::size_t last_column = 0;  // It is set only in the first column of the range.
  };
  struct Sheet {
    std::string name;
    std::uint32_t row = 0;   // The row to which `cells` belong.
    bool has_begun = false;  // True once the sheet has been announced to the sink.
    bool is_export = false;  // True if a row was the header of an ipam export.
    bool has_unreadable_cell = false;  // True if the row has a cell that `cells` lacks.
    std::size_t width = 0;
    std::vector<std::string> cells;
    std::deque<Merge> merges;
    std::vector<Cover> covers;
    Tally errors, uncalculated, addresses, outside;
  };

  void count_sheet();
  void note_unreadable(Tally& tally, CellPlace place, std::string_view text = {});
  void end_row();
  std::vector<CsvRecord::Merge> apply_merges();
  void charge(std::size_t bytes);

  RowSink& sink_;
  Findings& findings_;
  const std::size_t bytes_max_;
  std::size_t bytes_ = 0;
  std::size_t sheet_count_ = 0;
  Sheet sheet_;
};

}  // namespace transfer::workbook
