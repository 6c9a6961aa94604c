// Finds tables that are stacked vertically within a group of columns of a sheet. It looks ahead to
// decide whether each row is a title, a header or a row of the current table. This code does no
// I/O.
#pragma once

#include <deque>
#include <optional>
#include <vector>

#include "transfer/tables/address_table.hpp"

namespace transfer {

// The maximum number of rows between a title and its table header.
inline constexpr std::size_t title_rows_max = 50;

class TableStack {
 public:
  explicit TableStack(TableSetting setting) : setting_(std::move(setting)) {}

  void add(CsvRecord record, Findings& findings);
  // Finishes the last table, and returns whether any table was found.
  bool finish(Findings& findings);

 private:
  enum class Shape : std::uint8_t {
    blank,
    comment,
    header,
    // The row has a single text, or labels with their values.
    title,
    data,  // a row with an address
    text,
  };
  struct GridRow {
    CsvRecord record;
    Shape shape = Shape::blank;
    HeaderMatch header = {};
    std::size_t filled = 0;
    std::size_t address = SIZE_MAX;  // The first column that contains an address.
    bool is_prefix = false;          // True if that address is a network prefix.
  };

  static GridRow classify(CsvRecord record, const ReadOptions& options);
  void take_first(Findings& findings);
  // These functions examine the buffered row waiting_[index], or the first buffered row if they
  // take no index.
  bool is_new_header(std::size_t index) const;
  bool has_keys_below(std::size_t index) const;
  bool has_second_header_row() const;
  bool is_header_ahead() const;
  bool is_unknown_header() const;
  bool starts_headerless_table() const;
  bool continues_table(const GridRow& row, bool follows_gap) const;
  std::size_t data_rows_from(std::size_t index) const;
  void open(CsvRecord header, Findings& findings);
  void remember_above(UpperRow row);
  void close(Findings& findings);
  void add_to_title(Findings& findings);
  void add_to_table(Findings& findings);

  TableSetting setting_;
  std::deque<GridRow> waiting_;
  std::vector<TitleLine> title_;
  std::vector<UpperRow> above_;  // the last rows since the previous row of data
  std::optional<AddressTable> table_;
  std::vector<std::string> header_;
  // The index of the current table's column for addresses or VIDs.
  std::size_t key_ = SIZE_MAX;
  // True if ipam wrote the table, so none of its rows is a title or a header.
  bool is_export_ = false;
  bool lists_networks_ = false;
  bool has_rows_ = false;
  bool follows_gap_ = true;  // True if an empty row or a title precedes the first waiting row.
  bool has_table_ = false;
};

}  // namespace transfer
