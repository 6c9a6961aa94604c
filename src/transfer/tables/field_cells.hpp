// Reads the cells of one table that hold metadata. It converts a spreadsheet's notations to the
// types of the custom fields, and finds the cells that contradict the JSON in the column
// `metadata`. This code does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/rows/fields.hpp"
#include "transfer/tables/table_columns.hpp"
#include "transfer/text/spreadsheet_values.hpp"

namespace transfer {

class FieldCells {
 public:
  FieldCells() = default;
  // The custom fields of `options` must outlive the object.
  FieldCells(const TableColumns& columns, TableDialect dialect, const ReadOptions& options);

  // Learns from a row which convention each column follows.
  void survey(const CsvRecord& row);
  // If this is true, later rows should be surveyed before the earlier ones are read.
  bool has_ambiguous_cells() const { return has_ambiguous_cells_; }

  // Returns the entries of the row's JSON cell, or nullopt if it is invalid.
  std::optional<std::vector<Field>> json_entries(const CsvRecord& row) const;
  // Adds the field of a cell, or a column_value_field() if it contradicts the row's JSON.
  void add_cell(std::size_t index, const TableColumn& column, const std::string& cell,
                const std::vector<Field>& entries, std::vector<Field>& fields) const;
  // Gives the values of custom fields their stored form. Invalid and ambiguous ones stay as they
  // are, for the server to report.
  void normalize(Reading& reading, std::uint64_t line, Findings& findings);

 private:
  // The cells of a column that speak for one convention.
  struct Evidence {
    bool has_proof = false;        // A cell is valid only in this convention.
    std::size_t json_matches = 0;  // ambiguous cells that then equal their JSON entry
  };
  struct Convention {
    Evidence american;
    Evidence european;
  };
  // A column has one of these for each field of its key, unless that is a text field.
  struct TypedColumn {
    std::size_t index = 0;
    std::string header;
    const ipam::CustomField* field = nullptr;
    bool repeats_json = false;  // An export wrote it, so only its Row::column_values can be edits.
    std::map<char, Convention> conventions = {};  // by CellMeanings::date_separator
    bool has_iso_dates = false;                   // If so, no program has reformatted the column.
    bool has_warned = false;
  };

  // `in_json` is the value that the JSON cell has instead, if any.
  // Returns the meaning that the other cells support, or "" if they leave it open.
  static std::string settled_meaning(TypedColumn& column, const CellMeanings& meanings,
                                     std::string_view in_json);
  static std::string stored_form(TypedColumn& column, const std::string& value,
                                 std::string_view in_json, std::uint64_t line, Findings& findings);

  TableDialect dialect_ = TableDialect::general;
  std::size_t json_index_ = SIZE_MAX;
  std::vector<std::string> entry_names_;  // "metadata.KEY" or "" for each column
  std::vector<TypedColumn> typed_;
  bool has_ambiguous_cells_ = false;
};

}  // namespace transfer
